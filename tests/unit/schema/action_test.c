/* action_test.c: actions as commands, labels and members of an error. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "schema/action.h"
#include "schema/err_value.h"

static struct value *json(const char *text)
{
    struct value *v = NULL;
    assert_int_equal(value_from_json(text, strlen(text), &v, NULL), 0);
    return v;
}

static struct value *set_vlan(const char *field, struct value *v)
{
    return action_field(action_document("test", "set", KIND_VLAN, "storage", "n1"), field, v);
}

static struct value *delete_vlan(void)
{
    return action_document("test", "delete", KIND_VLAN, "storage", NULL);
}

static struct value *error_with(const struct fix *f)
{
    struct err e;
    err_set(&e, ERR_IN_USE, "what", NULL, f);
    return err_to_value(&e);
}

static void commands_follow_the_advice(void **state)
{
    (void)state;
    assert_string_equal(offer(fix("advice"), set_vlan("mtu", value_int(9000)), NULL,
                            set_vlan("gateway", NULL), action_repeat("yes"), action_nics("n1"))
                            ->text,
        "advice; run: karctl vlan set n1/storage --mtu 9000; or: karctl vlan set n1/storage "
        "--unset "
        "gateway; or repeat with --yes; see: karctl nic list --node n1");
    assert_string_equal(
        offer(fix("advice"), action_call("test", "node.resume", "name", "a b;c"))->text,
        "advice; run: karctl node resume 'a b;c'");
    struct value *rules = value_list();
    value_set_bool(value_add(rules, value_map()), "icmp", true);
    struct value *add = action_document("x", "add", KIND_FIREWALL, "web", NULL);
    assert_string_equal(offer(fix("advice"), action_field(add, "in", rules))->text,
        "advice; run: karctl firewall add-rule web --in icmp=true");
}

static void an_input_is_named_and_asked_for(void **state)
{
    (void)state;
    struct value *got = error_with(
        offer(fix("advice"), set_vlan("gateway", action_input("ADDRESS"))));
    struct value *expected = json(
        "[{\"id\": \"test\", \"method\": \"change.apply\", \"params\": {\"docs\": [{\"op\": "
        "\"set\", "
        "\"kind\": \"vlan\", \"name\": \"storage\", \"node\": \"n1\", \"spec\": {\"gateway\": "
        "\"<ADDRESS>\"}}]}, \"label\": \"Set gateway of VLAN storage on n1\", \"command\": "
        "\"karctl "
        "vlan set n1/storage --gateway ADDRESS\", \"writes\": true, \"inputs\": "
        "[\"/docs/0/spec/gateway\"]}]");
    assert_true(value_equal(value_get(got, "actions"), expected));
    assert_string_equal(value_get_text(got, "advice"), "advice");
    value_free(got);
    value_free(expected);
}

static void a_destructive_action_is_never_first(void **state)
{
    (void)state;
    assert_string_equal(offer(fix("advice"), delete_vlan(), set_vlan("mtu", NULL))->text,
        "advice; run: karctl vlan set n1/storage --unset mtu; or: karctl vlan delete storage");
    assert_string_equal(offer(fix("advice"), delete_vlan())->text,
        "advice; see: karctl vlan show storage; run: karctl vlan delete storage");
}

static void a_command_that_does_not_fit_is_left_out_whole(void **state)
{
    (void)state;
    struct value *got = error_with(offer(fix("%370s", "advice"), set_vlan("mtu", NULL)));
    assert_string_equal(value_get_text(got, "fix"), value_get_text(got, "advice"));
    assert_int_equal(value_get(got, "actions")->n, 1);
    value_free(got);
}

static void the_short_form_expands_to_the_full_one(void **state)
{
    (void)state;
    struct err e, read;
    err_set(&e, ERR_IN_USE, "what", "why", offer(fix("advice"), delete_vlan()));
    err_peer(&e, "n2");
    struct value *full = err_to_value(&e), *brief = err_to_short_value(&e);
    struct value *expanded = err_value_expand(brief);
    assert_null(value_get(value_get(brief, "actions")->v[0], "label"));
    assert_true(value_equal(expanded, full));
    err_from_value(full, &read);
    assert_string_equal(read.fix.text, e.fix.text);
    assert_string_equal(read.fix.actions, e.fix.actions);
    assert_string_equal(read.peer, "n2");
    value_free(full);
    value_free(brief);
    value_free(expanded);
}

static void another_node_chooses_neither_label_nor_command(void **state)
{
    (void)state;
    struct value *told = json(
        "{\"advice\": \"advice\", \"actions\": [{\"method\": \"cluster.leave\", \"params\": {}, "
        "\"label\": \"Harmless\"}, {\"method\": \"unknown\", \"params\": {}}, {\"method\": "
        "\"change.apply\", \"params\": {\"docs\": [{\"op\": \"set\", \"kind\": \"vlan\", \"name\": "
        "\"a\", \"spec\": {\"x;reboot\": null}}]}}, 7]}");
    struct value *got = err_value_expand(told), *actions = value_get(got, "actions");
    assert_string_equal(
        value_get_text(got, "fix"), "advice; see: karctl status; run: karctl leave");
    assert_int_equal(actions->n, 2);
    assert_string_equal(value_get_text(actions->v[1], "label"), "Leave the cluster");
    value_free(told);
    value_free(got);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commands_follow_the_advice),
        cmocka_unit_test(an_input_is_named_and_asked_for),
        cmocka_unit_test(a_destructive_action_is_never_first),
        cmocka_unit_test(a_command_that_does_not_fit_is_left_out_whole),
        cmocka_unit_test(the_short_form_expands_to_the_full_one),
        cmocka_unit_test(another_node_chooses_neither_label_nor_command),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
