/* project_names_test.c: the names of a project's objects decide nothing about its replies. They are
 * renamed to the words of kar's messages: with --long to all of them, and otherwise to a sample. */
#include <ctype.h>

#include "intent/project/project.h"
#include "project_world.h"
#include "rules/table.h"

enum { ROLES = 4, WORD_MAX = 32, SAMPLE = 12 };

static const char *const kinds[ROLES] = {"router", "overlay", "firewall", "port"};
static const char *const neutral[ROLES] = {"qqr", "qqo", "qqf", "qqp"};
static bool is_long;

/* clang-format off */
#define PLAN(docs) {"change.plan", IN("acme", docs)}
#define SHOW(kind, name) {"object.show", "{'project':'acme','kind':'" kind "','name':'" name "'}"}
#define TRACE(from, to) {"trace", "{'project':'acme','port':'443','from':'" from "','to':'" to "'}"}
static const char *const requests[][2] = {
    PLAN(SET("port", "qqp", "'routes':'172.16.0.0/24','shared':'10.1.0.77'")),
    PLAN(SET("port", "qqp", "'address':'10.1.0.99','multi_queue':true")),
    PLAN("{'op':'set','kind':'port','name':'qqp','nodes':'n2'}"),
    PLAN(SET("overlay", "qqo", "'subnet':'10.5.0.0/24','ntp':'10.5.0.9'")),
    PLAN(SET("firewall", "qqf", "'in':[{'tcp':22,'from':['qqo','203.0.113.0/24']}]")),
    PLAN(SET("router", "qqr", "'forwards':[{'tcp':80,'to':'qqp'},{'address':'10.1.0.50','tcp':81,'targets':'qqp'}]")),
    PLAN(SET("router", "qqr", "'exit':'none'")),
    PLAN(DOC("overlay", "new-1", "'router':'qqr','subnet':'10.7.0.0/24','firewall':'qqf'")),
    PLAN(DELETE("port", "qqp") "," DELETE("firewall", "qqf") "," DELETE("overlay", "qqo") "," DELETE("router", "qqr")),
    /* refused */
    PLAN(DOC("overlay", "new-1", "'router':'qqr','subnet':'10.1.0.128/25'")),
    PLAN(SET("overlay", "qqo", "'subnet':'198.51.100.0/24'")),
    PLAN(SET("overlay", "qqo", "'subnet':'10.1.0.5/24'")),
    PLAN(SET("port", "qqp", "'address':'10.9.0.9'")),
    PLAN(SET("port", "qqp", "'routes':'10.1.0.0/25'")),
    PLAN(SET("port", "qqp", "'firewall':['qqf','qqf']")),
    PLAN(SET("port", "qqp", "'mtu':1400")),
    PLAN(SET("router", "qqr", "'address':'198.51.100.5/24'")),
    PLAN(SET("router", "qqr", "'address':'198.51.100.100/24'")),
    PLAN(DELETE("firewall", "qqf")),
    SHOW("router", "qqr"), SHOW("overlay", "qqo"), SHOW("firewall", "qqf"), SHOW("port", "qqp"),
    TRACE("qqp", "203.0.113.9"), TRACE("203.0.113.9", "qqp"), TRACE("qqp", "10.1.0.1"),
};

static const char others[] = BY_OPERATOR(
    DOC("router", "edge", "'exit':'public','exit_nodes':'n1','address':'198.51.100.100/24'"));
static const char renames[] = IN("acme",
    RENAME("router", "main", "qqr") "," RENAME("overlay", "web", "qqo") ","
    RENAME("firewall", "https", "qqf") "," RENAME("port", "www", "qqp"));
/* clang-format on */

/* The text with `names` in place of the neutral ones. The caller's. */
static char *with_names(const char *text, const char *const names[ROLES])
{
    struct buf out = BUF_INIT;
    while (*text) {
        size_t i = 0;
        while (i < ROLES && strncmp(text, neutral[i], strlen(neutral[i])) != 0)
            i++;
        if (i < ROLES)
            buf_add_str(&out, names[i]);
        else
            buf_add_byte(&out, (uint8_t)*text);
        text += i < ROLES ? strlen(neutral[i]) : 1;
    }
    return buf_take(&out);
}

/* A rename is a change, and a long name has a derived interface name. */
static void drop_volatile(struct value *v)
{
    static const char *const members[] = {
        "plan", "id", "rev", "changed", "history", "since", "interface"};
    for (size_t i = 0; value_is(v, VALUE_MAP) && i < ARRAY_LEN(members); i++)
        value_set(v, members[i], NULL);
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        drop_volatile(v->v[i]);
}

static char *reply_to(size_t request, const char *const names[ROLES])
{
    char *params = with_names(requests[request][1], names);
    struct test_call call = {0};
    struct buf json = BUF_INIT;
    test_begin(&c.node[0].t, &call, requests[request][0], params);
    for (settle(); !call.answer;)
        pass(1);
    drop_volatile(call.answer);
    value_to_json(call.answer, 0, &json);
    call.call = NULL;
    test_end(&call);
    free(params);
    return buf_take(&json);
}

static void rename_all(const char *const from[ROLES], const char *const to[ROLES])
{
    struct buf docs = BUF_INIT;
    for (size_t i = 0; i < ROLES; i++)
        buf_printf(&docs, "%s" RENAME("%s", "%s", "%s"), i ? "," : "", kinds[i], from[i], to[i]);
    char *params = mem_printf(IN("acme", "%s"), buf_cstr(&docs));
    apply(params);
    free(params);
    buf_done(&docs);
}

static void expect_same_replies(char *const *neutral_replies, const char *const names[ROLES])
{
    rename_all(neutral, names);
    for (size_t i = 0; i < ARRAY_LEN(requests); i++) {
        char *expected = with_names(neutral_replies[i], names), *reply = reply_to(i, names);
        size_t n = 0;
        while (reply[n] && reply[n] == expected[n])
            n++;
        if (reply[n] != expected[n])
            fail_msg("as %s, %s, %s and %s: %s\nexpected …%.300s\nbut got  …%.300s", names[0],
                names[1], names[2], names[3], requests[i][1], expected + (n > 80 ? n - 80 : 0),
                reply + (n > 80 ? n - 80 : 0));
        free(expected);
        free(reply);
    }
    rename_all(names, neutral);
}

/* A keyword of a field, such as `any`, cannot refer to an object. */
static bool is_keyword(const struct field *fields, const char *word)
{
    for (const struct field *f = fields; f->name; f++)
        if ((f->refs & K_IN_PROJECT && !(f->flags & FIELD_CONSENT) &&
                !schema_is_reference(f, word)) ||
            (f->fields && is_keyword(f->fields, word)))
            return true;
    return false;
}

static void add_words(struct map *seen, struct value *words, const char *text)
{
    for (size_t n; text && *text; text += n ? n : 1) {
        char word[WORD_MAX + 1] = "";
        for (n = 0; isalpha((unsigned char)text[n]) || (n > 0 && text[n] && strchr("_-", text[n]));
             n++)
            if (n < WORD_MAX)
                word[n] = (char)tolower((unsigned char)text[n]);
        bool is_usable = n > 0 && !strstr(word, "qq") && !map_set_str(seen, word, seen);
        for (enum kind k = 0; is_usable && k < KIND_COUNT; k++)
            is_usable = !(K_IN_PROJECT & 1u << k) || !is_keyword(schema_kinds[k].fields, word);
        if (is_usable)
            value_add(words, value_text(word));
    }
}

/* Those of the replies and of all rules. */
static struct value *words_of(char *const *replies)
{
    struct value *words = value_list();
    struct map seen = MAP_INIT;
    const struct rule *rule;
    for (size_t i = 0; i < ARRAY_LEN(requests); i++)
        add_words(&seen, words, replies[i]);
    for (struct rule_cursor at = {0}; (rule = rules_each(&at));) {
        add_words(&seen, words, rule->refuses);
        add_words(&seen, words, rule->warns);
        add_words(&seen, words, rule->why);
    }
    map_done(&seen);
    return words;
}

static void test_a_rename_changes_only_the_names_in_replies(void **state)
{
    /* The filter for messages of unknown origin looks for these. Each takes every role. */
    static const char *const suspects[] = {
        "tunnel", "vpn-tunnel", "underlay", "switch", "tunnel", "vpn-tunnel", "underlay"};
    char *replies[ARRAY_LEN(requests)];
    (void)state;
    apply(BY_OPERATOR(SET("project", "acme", "'changes_per_minute':1000000")));
    apply(others);
    apply(renames);
    pass(5000);
    for (size_t i = 0; i < ARRAY_LEN(requests); i++)
        replies[i] = reply_to(i, neutral);
    for (size_t i = 0; i + ROLES <= ARRAY_LEN(suspects); i++)
        expect_same_replies(replies, suspects + i);

    struct value *words = words_of(replies);
    const size_t stride = is_long ? ROLES : words->n / SAMPLE * ROLES;
    assert_true(words->n > 500);
    for (size_t i = 0; i < words->n; i += stride) {
        const char *names[ROLES];
        for (size_t k = 0; k < ROLES; k++)
            names[k] = words->v[(i + k) % words->n]->s;
        expect_same_replies(replies, names);
    }
    for (size_t i = 0; i < ARRAY_LEN(requests); i++)
        free(replies[i]);
    value_free(words);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_a_rename_changes_only_the_names_in_replies),
    };
    is_long = argc > 1 && strcmp(argv[1], "--long") == 0;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
