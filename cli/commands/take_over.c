/* take_over.c: the steps of a take-over and of a release. Each can be repeated, so after any
 * failure the same command completes the rest.
 *
 *   take-over  host.import ──► host.take_over (dry run) ──► change.apply ──► host.take_over
 *   release    host.release ──► change.apply (delete) ──► host.hand_back */
#include "cli/commands/take_over.h"

#include <poll.h>
#include <signal.h>
#include <string.h>

#include "cli/change.h"
#include "cli/commands/take_over_documents.h"
#include "cli/views/view_change.h"
#include "intent/words.h"

enum { HELPER_WAIT_MS = 600000, BUSY_RETRY_MS = 500 };

struct session {
    struct cli *c;
    const struct invocation *in;
    struct request request; /* of change.apply */
    struct client client;
    struct value *result; /* what is printed at the end */
};

/* --- steps ------------------------------------------------------------------------------------ */

/* Prints an error and returns its exit code; else ret_result is the caller's. `busy_ms`: for how
 * long the error busy means to try again. */
static int call(struct session *s, const char *method, const struct value *params, time_ms busy_ms,
    struct value **ret_result)
{
    for (time_ms waited = 0;; waited += BUSY_RETRY_MS) {
        struct answer a = {0};
        struct err e;
        if (client_call(&s->client, method, params, HELPER_WAIT_MS, &a, &e) < 0)
            return cli_fail(s->c, &e);
        const char *error = value_get_text(a.error, "code");
        bool again = error && err_code_from_text(error) == ERR_BUSY && waited < busy_ms;
        int code = a.error && !again ? cli_fail_answer(s->c, NULL, a.error) : EXIT_DONE;
        if (!a.error)
            *ret_result = value_clone(a.result);
        answer_done(&a);
        if (!again)
            return code;
        poll(NULL, 0, BUSY_RETRY_MS);
    }
}

static int call_with_links(
    struct session *s, const struct value *links, bool dry_run, struct value **ret_result)
{
    struct value *params = value_map();
    value_set(params, "links", links ? value_clone(links) : NULL);
    value_set_bool(params, "dry_run", dry_run);
    int code = call(s, "host.take_over", params,
        value_get_int(s->request.params, "timeout_ms", CLIENT_WAIT_MS), ret_result);
    value_free(params);
    return code;
}

static size_t count(const struct value *map, const char *key)
{
    const struct value *list = value_get(map, key);
    return value_is(list, VALUE_LIST) ? list->n : 0;
}

static void copy(struct value *to, const struct value *from, const char *key)
{
    value_set(to, key, count(from, key) ? value_clone(value_get(from, key)) : value_list());
}

/* Applies the documents of the request, or with --dry-run plans them. */
static int change(struct session *s)
{
    struct value *answer = NULL;
    bool dry = given(s->in, O_DRY_RUN), for_people = s->c->output->is_for_people;
    if (count(s->request.params, "docs") == 0)
        return EXIT_DONE;
    if (for_people && !dry)
        return change_make(s->c, &s->client, &s->request, SHOWN_NOTHING);
    int code = dry ? change_plan(s->c, &s->client, &s->request, &answer)
                   : call(s, s->request.method, s->request.params, 0, &answer);
    if (code == EXIT_DONE && for_people)
        cli_print(s->c, &view_plan_untimed, answer);
    else if (code == EXIT_DONE && !dry)
        code = view_apply.exit(answer);
    value_set(s->result, dry ? "plan" : "change", answer);
    return code;
}

static void print_list(struct session *s, const char *title, const char *key, bool one_a_line)
{
    struct buf words = BUF_INIT;
    if (!s->c->output->is_for_people || count(s->result, key) == 0)
        return;
    struct value *list = value_clone(value_get(s->result, key));
    value_make_printable(list);
    value_to_words(list, one_a_line ? "\n  " : ", ", &words);
    screen_printf(&s->c->out, "%s:%s%s\n", title, one_a_line ? "\n  " : " ", buf_cstr(&words));
    buf_done(&words);
    value_free(list);
}

static void say(struct session *s, const char *text)
{
    if (s->c->output->is_for_people)
        screen_printf(&s->c->out, "%s\n", text);
}

/* Without a terminal the command goes ahead, like any other change. */
static int ask(struct session *s, const char *question)
{
    if (given(s->in, O_DRY_RUN) || given(s->in, O_YES) || !cli_is_asked(s->c))
        return EXIT_DONE;
    if (!cli_ask(s->c, question)) {
        screen_printf(&s->c->err, "nothing was changed\n");
        return EXIT_REJECTED;
    }
    return EXIT_DONE;
}

static int run_session(struct cli *c, const struct invocation *in, int (*steps)(struct session *s))
{
    static const struct view whole = {0};
    struct session s = {.c = c, .in = in};
    int code = cli_build(c, in, &s.request);
    s.request.method = "change.apply";
    value_set(s.request.params, "docs", value_list());
    request_set_consent(in, &s.request);
    if (code == EXIT_DONE)
        code = cli_connect(c, &s.request, &s.client);
    if (code == EXIT_DONE) {
        s.result = value_map();
        code = steps(&s);
        if (code == EXIT_DONE && !c->output->is_for_people)
            c->output->print(&c->out, &whole, s.result);
        value_free(s.result);
        client_close(&s.client);
    }
    request_done(&s.request);
    return code;
}

/* --- take-over -------------------------------------------------------------------------------- */

/* The first import finds the interfaces. The second one knows which addresses their managers give
 * them, from files that only the helper can read. */
static int survey(struct session *s)
{
    struct value *import = NULL, *check = NULL, *links = NULL, *params = value_map();
    int code = call(s, "host.import", NULL, 0, &import);
    if (code == EXIT_DONE) {
        links = take_over_links(value_get(import, "docs"));
        code = call_with_links(s, links, true, &check);
    }
    if (code == EXIT_DONE && count(check, "managers") && value_get(check, "addresses")) {
        value_free(import);
        import = NULL;
        value_set(params, "static_addresses", value_clone(value_get(check, "addresses")));
        code = call(s, "host.import", params, 0, &import);
    }
    copy(s->request.params, import, "docs");
    copy(s->result, check, "links");
    copy(s->result, check, "managers");
    copy(s->result, check, "files");
    copy(s->result, check, "warnings");
    copy(s->result, import, "notes");
    struct value *warnings = value_get(s->result, "warnings");
    take_over_add_omitted(value_get(import, "omitted"), value_get(s->result, "links"), warnings,
        value_get(s->result, "notes"));
    take_over_add_dns(value_get(s->request.params, "docs"), value_get(check, "dns"), warnings);
    value_free(import);
    value_free(check);
    value_free(links);
    value_free(params);
    return code;
}

/* The command itself is the consent to change the management interface, but not to interrupt it. */
static int check_plan(struct session *s)
{
    struct value *plan = NULL;
    value_set_bool(s->request.params, "yes", true);
    s->request.yes = true;
    if (count(s->request.params, "docs") == 0)
        return EXIT_DONE;
    int code = change_plan(s->c, &s->client, &s->request, &plan);
    for (size_t i = 0; i < count(plan, "nodes"); i++)
        if (value_get_bool(value_get(plan, "nodes")->v[i], "disruptive", false))
            value_add(value_get(s->result, "warnings"),
                value_text("traffic is interrupted for a moment; --dry-run shows why"));
    s->request.warned = true;
    for (size_t i = 0; i < count(plan, "warnings"); i++) {
        const char *name = value_get_text(value_get(plan, "warnings")->v[i], "code");
        s->request.warned &= name && err_code_from_text(name) == ERR_MANAGEMENT;
    }
    value_free(plan);
    return code;
}

static int refuse_losses(struct session *s)
{
    const struct value *warnings = value_get(s->result, "warnings");
    struct err e;
    if (warnings->n == 0 || given(s->in, O_FORCE) || given(s->in, O_DRY_RUN))
        return EXIT_DONE;
    err_set(&e, ERR_CONFIRM_NEEDED, "the take-over would lose settings; nothing was changed",
        why("%s%s", value_is(warnings->v[0], VALUE_TEXT) ? warnings->v[0]->s : "",
            warnings->n > 1 ? what(" (and %zu more, which --dry-run lists)", warnings->n - 1) : ""),
        fix("configure them by other means, then add --force"));
    return cli_fail(s->c, &e);
}

/* An object is degraded until its DHCP server answers. If the documents are stored, the agent
 * decides whether the take-over can go on, and waits for the lease. */
static bool is_stored(struct session *s)
{
    struct value *plan = NULL;
    value_set(s->request.params, "progress", NULL);
    bool stored = change_plan(s->c, &s->client, &s->request, &plan) == EXIT_DONE &&
                  documents_differing(value_get(plan, "docs")) == 0;
    value_free(plan);
    return stored;
}

/* The reason in the history, unless the operator has given one. */
static void set_message(struct session *s, const char *action, const char *links)
{
    const struct value *list = value_get(s->result, links);
    struct words names = {0};
    for (size_t i = 0; i < count(s->result, links); i++)
        if (value_is(list->v[i], VALUE_TEXT))
            words_add(&names, list->v[i]->s);
    if (!given(s->in, O_MESSAGE))
        value_set_text(s->request.params, "message", what("%s of %s", action, words_text(&names)));
}

static int take_over(struct session *s)
{
    struct value *done = NULL;
    int code = survey(s);
    if (code == EXIT_DONE)
        code = check_plan(s);
    if (code != EXIT_DONE)
        return code;
    if (count(s->result, "links") == 0) {
        say(s, "nothing to take over");
        return EXIT_DONE;
    }
    print_list(s, "interfaces", "links", false);
    print_list(s, "configured by", "managers", false);
    print_list(s, "files to write", "files", true);
    print_list(s, "notes", "notes", true);
    print_list(s, "lost in the take-over", "warnings", true);
    set_message(s, "take-over", "links");
    s->request.awaits_leases = true;
    code = refuse_losses(s);
    if (code == EXIT_DONE)
        code = ask(s, "take them over?");
    if (code == EXIT_DONE)
        code = change(s);
    if (given(s->in, O_DRY_RUN))
        return code;
    if (code != EXIT_DONE && !(code == EXIT_DIFFERS && is_stored(s)))
        return code;
    code = call_with_links(s, value_get(s->result, "links"), false, &done);
    copy(s->result, done, "taken");
    print_list(s, "taken over", "taken", false);
    say(s, code == EXIT_DONE
               ? "to undo: karctl release"
               : "the objects are applied, but the take-over is not complete: run it again");
    value_free(done);
    return code;
}

static int read_kept(struct session *s, struct value **ret)
{
    struct value *params = value_map();
    value_set_bool(params, "kept", true);
    int code = call(s, "host.import", params, 0, ret);
    value_free(params);
    return code;
}

/* The objects run already, so the command itself is the consent. */
static int import_kept(struct session *s)
{
    struct value *kept = NULL;
    int code = read_kept(s, &kept);
    copy(s->request.params, kept, "docs");
    copy(s->result, kept, "docs");
    copy(s->result, NULL, "warnings");
    value_free(kept);
    if (code == EXIT_DONE && count(s->result, "docs") == 0)
        say(s, "nothing to import: this host keeps no network of a former cluster");
    if (code == EXIT_DONE)
        code = check_plan(s);
    return code == EXIT_DONE ? change(s) : code;
}

int run_import(struct cli *c, const struct invocation *in)
{
    static const enum option_id needs_take_over[] = {
        O_DRY_RUN, O_YES, O_FORCE, O_MESSAGE, O_TIMEOUT};
    struct err e;
    if (given(in, O_TAKE_OVER) && given(in, O_OF_NODE)) {
        err_set(&e, ERR_USAGE, "--take-over cannot be combined with --node",
            "a take-over edits the files of the host on which it runs", fix("run it on that node"));
        return cli_fail(c, &e);
    }
    if (given(in, O_IMPORT_KEPT) && (given(in, O_TAKE_OVER) || given(in, O_OF_NODE))) {
        err_set(&e, ERR_USAGE, "--kept cannot be combined with --take-over or --node", NULL,
            fix("run karctl import --kept alone, on the node that keeps the network"));
        return cli_fail(c, &e);
    }
    if (given(in, O_IMPORT_KEPT))
        return run_session(c, in, import_kept);
    if (given(in, O_TAKE_OVER))
        return run_session(c, in, take_over);
    for (size_t i = 0; i < sizeof(needs_take_over) / sizeof(*needs_take_over); i++) {
        if (!given(in, needs_take_over[i]))
            continue;
        err_set(&e, ERR_USAGE, what("--%s needs --take-over", options[needs_take_over[i]].name),
            "karctl import alone only prints documents",
            fix("add --take-over, or leave the option out"));
        return cli_fail(c, &e);
    }
    return run_read(c, in);
}

/* --- release ---------------------------------------------------------------------------------- */

/* A network manager cannot be relied on to configure a port of a running switch or bond. */
static void note_moved_address(struct session *s, const struct value *doc)
{
    const struct value *spec = value_get(doc, "spec");
    const char *name = value_get_text(doc, "name");
    struct answer a = {0};
    struct err e;
    if (!value_get(spec, "address") && !value_get_bool(spec, "dhcp", false))
        return;
    struct value *params = value_map();
    value_set_text(params, "name", name);
    if (client_call(&s->client, "nic.show", params, CLIENT_WAIT_MS, &a, &e) == 0 &&
        value_get_text(a.result, "master"))
        value_set_text(s->result, "objects_kept_for", name);
    answer_done(&a);
    value_free(params);
}

static int add_deletions(struct session *s, const struct kind_info *kind, const char *node)
{
    struct value *params = value_map(), *list = NULL;
    value_set_text(params, "kind", kind->name);
    value_set_text(params, "node", node);
    int code = call(s, "object.list", params, 0, &list);
    for (size_t i = 0; i < count(list, "objects"); i++) {
        const struct value *o = value_get(list, "objects")->v[i];
        if (!release_deletes(o, node, value_get(s->result, "released")))
            continue;
        note_moved_address(s, o);
        struct value *doc = value_add(value_get(s->request.params, "docs"), value_map());
        value_set_text(doc, "op", "delete");
        value_set_text(doc, "kind", kind->name);
        value_set_text(doc, "name", value_get_text(o, "name"));
        value_set_text(doc, "node", node);
    }
    value_free(params);
    value_free(list);
    return code;
}

static int find_kept_deletions(struct session *s)
{
    struct value *kept = NULL, *names = value_set(s->result, "kept_deleted", value_list());
    int code = read_kept(s, &kept);
    const char *node = value_get_text(kept, "node");
    for (size_t i = 0; node && i < count(kept, "docs"); i++) {
        const struct value *doc = value_get(kept, "docs")->v[i];
        if (!release_deletes(doc, node, value_get(s->result, "released")))
            continue;
        note_moved_address(s, doc);
        value_add(
            names, value_printf("%s/%s", value_get_text(doc, "kind"), value_get_text(doc, "name")));
    }
    value_free(kept);
    return code;
}

static int find_deletions(struct session *s)
{
    struct value *status = NULL;
    int code = call(s, "status", NULL, 0, &status);
    const char *node = value_get(status, "removed")
                           ? NULL
                           : value_get_text(value_get(status, "node"), "name");
    for (int k = 0; node && code == EXIT_DONE && k < KIND_COUNT; k++)
        if ((K(ROUTE) | K(RULE) | K_WITH_GATEWAY) & 1u << k)
            code = add_deletions(s, &schema_kinds[k], node);
    if (code == EXIT_DONE && value_get(status, "kept"))
        code = find_kept_deletions(s);
    const char *port = value_get_text(s->result, "objects_kept_for");
    if (port) {
        say(s, what("kar's objects are not deleted, because the address of %.15s has moved to a "
                    "switch or bond; they can be deleted after the next reboot",
                   port));
        value_set(s->request.params, "docs", value_list());
        value_set(s->result, "kept_deleted", NULL);
    }
    print_list(s, "kept objects to delete", "kept_deleted", false);
    value_free(status);
    return code;
}

/* objects NULL: all of them. */
static int call_release_kept(struct session *s, const struct value *objects)
{
    struct value *params = value_map(), *done = NULL;
    value_set(params, "objects", objects ? value_clone(objects) : NULL);
    int code = call(s, "host.release_kept", params, 0, &done);
    value_free(params);
    value_free(done);
    return code;
}

/* The host may lose its address between the deletion and the hand-back. That is expected, so it is
 * forced, and the end of the operator's SSH session must not stop the command. */
static int hand_over(struct session *s)
{
    struct value *released = NULL, *back = NULL;
    signal(SIGHUP, SIG_IGN);
    int code = call(s, "host.release", NULL, 0, &released);
    if (code != EXIT_DONE)
        return code;
    int deleted = change(s);
    if (deleted == EXIT_DONE && count(s->result, "kept_deleted"))
        deleted = call_release_kept(s, value_get(s->result, "kept_deleted"));
    code = call(s, "host.hand_back", NULL, 0, &back);
    if (code == EXIT_DONE)
        print_list(s, "released", "released", false);
    if (deleted != EXIT_DONE)
        say(s, "kar's objects for them were not deleted, so both programs configure them now");
    value_free(released);
    value_free(back);
    return code != EXIT_DONE ? code : deleted;
}

static int release(struct session *s)
{
    struct value *check = NULL, *plan = NULL;
    int code = call_with_links(s, NULL, true, &check);
    if (code != EXIT_DONE)
        return code;
    copy(s->result, check, "taken");
    value_set(s->result, "released", value_clone(value_get(s->result, "taken")));
    value_set(s->result, "taken", NULL);
    value_free(check);
    if (count(s->result, "released") == 0) {
        say(s, "no interface was taken over; to release an adopted one: karctl release --help");
        return EXIT_DONE;
    }
    print_list(s, "interfaces", "released", false);
    set_message(s, "release", "released");
    say(s, "edits made with karctl are not carried over to the network manager's files");
    value_set_bool(s->request.params, "yes", true);
    value_set_bool(s->request.params, "force", true);
    s->request.yes = s->request.warned = true;
    if (!given(s->in, O_KEEP_OBJECTS))
        code = find_deletions(s);
    if (code != EXIT_DONE || given(s->in, O_DRY_RUN))
        return code != EXIT_DONE ? code : change(s);
    if (count(s->request.params, "docs"))
        code = change_plan(s->c, &s->client, &s->request, &plan);
    if (code != EXIT_DONE)
        say(s, "to release the interfaces without deleting their objects, add --keep-objects");
    else if (plan && s->c->output->is_for_people)
        documents_print(&s->c->out, value_get(plan, "docs"));
    value_free(plan);
    if (code == EXIT_DONE)
        code = ask(s, "release them? Traffic may stop for a few seconds.");
    return code == EXIT_DONE ? hand_over(s) : code;
}

static int release_kept(struct session *s)
{
    struct value *kept = NULL, *names = value_set(s->result, "released", value_list());
    int code = read_kept(s, &kept);
    for (size_t i = 0; i < count(kept, "docs"); i++) {
        const struct value *doc = value_get(kept, "docs")->v[i];
        if (!value_get(doc, "op") && value_get_text(doc, "kind") && value_get_text(doc, "name"))
            value_add(names,
                value_printf("%s/%s", value_get_text(doc, "kind"), value_get_text(doc, "name")));
    }
    value_free(kept);
    if (code == EXIT_DONE && names->n == 0)
        say(s, "nothing to release: this host keeps no network of a former cluster");
    print_list(s, "kept objects", "released", false);
    if (code != EXIT_DONE || names->n == 0 || given(s->in, O_DRY_RUN))
        return code;
    code = ask(s, "release them? They will be missing after the next reboot.");
    if (code == EXIT_DONE && (code = call_release_kept(s, NULL)) == EXIT_DONE)
        say(s, "they run until the next reboot, and are not restored after it");
    return code;
}

int run_release_host(struct cli *c, const struct invocation *in)
{
    return run_session(c, in, given(in, O_RELEASE_KEPT) ? release_kept : release);
}
