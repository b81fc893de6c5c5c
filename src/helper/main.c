/* main.c: kard-helper, which does the few things for kard that need root.
 *
 * systemd starts one process for each connection, with the socket as its standard input. It checks
 * the peer, reads one request, and answers with one line of JSON. Root can also give the request as
 * arguments, as the package does when it is removed. */
#include <getopt.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/version.h"
#include "helper/request.h"
#include "helper/system.h"

enum { REQUEST_TIMEOUT_S = 30, READ_ONLY_TIMEOUT_S = 30 };

static const char HELP[] =
    "usage: kard-helper [--root DIR] [--read-only] [VERB [KEY=VALUE]...]\n\n"
    "Performs the tasks of kard that require root. Without a verb, it serves one request from the\n"
    "socket on its standard input. See kard-helper(8).\n\n"
    "  --root DIR        use the files and programs below DIR\n"
    "  --read-only       refuse verbs that can change the host\n"
    "  --version         print the version\n"
    "  --help            print this help\n\n"
    "Verbs:";

static int check_peer(struct err *e)
{
    struct ucred peer;
    socklen_t n = sizeof(peer);
    if (getsockopt(STDIN_FILENO, SOL_SOCKET, SO_PEERCRED, &peer, &n) < 0)
        return err_set(e, ERR_USAGE, what("no verb is given, and standard input is not a socket"),
            NULL, fix("kard-helper --help"));
    const struct passwd *kard = getpwnam("kard");
    if (peer.uid == 0 || peer.uid == geteuid() || (kard && peer.uid == kard->pw_uid))
        return 0;
    return err_set(e, ERR_DENIED, what("uid %u may not use kard-helper", peer.uid),
        why("kard-helper serves only root and the user kard"),
        fix("send the request through kard"));
}

/* A request counts only with its newline: one that is cut short could mean something else. */
static int read_request(struct buf *ret, struct err *e)
{
    char block[4096];
    ssize_t n;
    alarm(REQUEST_TIMEOUT_S);
    while (ret->n <= REQUEST_BYTES_MAX && (n = read(STDIN_FILENO, block, sizeof(block))) > 0) {
        const char *end = memchr(block, '\n', (size_t)n);
        buf_add(ret, block, (size_t)(end ? end - block : n));
        if (end) {
            alarm(0);
            return 0;
        }
    }
    return err_set(e, ERR_SYNTAX, what("the request is incomplete or too long"), NULL, NULL);
}

static int run(const char *line, size_t n, bool read_only, struct value *result, struct err *e)
{
    struct request q;
    int r = request_parse(line, n, &q, e);
    if (r == 0 && q.verb->read_only)
        alarm(READ_ONLY_TIMEOUT_S); /* reading the arguments of a hung process hangs too */
    else if (r == 0 && read_only)
        r = err_set(e, ERR_DENIED, what("this instance of kard-helper refuses %s", q.verb->name),
            why("it was started with --read-only"), fix("use /run/kard-helper.sock"));
    else if (r == 0)
        r = system_lock(e);
    if (r == 0)
        r = q.verb->run(&q, result, e);
    request_done(&q);
    return r;
}

static struct value *error_value(struct err *e)
{
    struct value *v = value_map();
    value_set_text(v, "code", err_code_text(e->code));
    value_set_text(v, "what", text_sanitize(e->what));
    value_set_text(v, "why", text_sanitize(e->why));
    value_set_text(v, "fix", text_sanitize(e->fix.text));
    return v;
}

static int serve(char **words, bool read_only)
{
    struct buf line = BUF_INIT, out = BUF_INIT;
    struct value *answer = value_map(), *result = value_set(answer, "result", value_map());
    struct err e = {0};
    int r = 0;
    for (size_t i = 0; words[i]; i++)
        buf_printf(&line, "%s%s", i ? " " : "", words[i]);
    if (!words[0] && (r = check_peer(&e)) == 0)
        r = read_request(&line, &e);
    if (r == 0)
        r = run(buf_cstr(&line), line.n, read_only, result, &e);
    if (r < 0) {
        value_set(answer, "result", NULL);
        value_set(answer, "error", error_value(&e));
        fprintf(stderr, "kard-helper: %s\n  why: %s\n  fix: %s\n", e.what, e.why, e.fix.text);
    }
    value_to_json(answer, 0, &out);
    puts(buf_cstr(&out));
    value_free(answer);
    buf_done(&line);
    buf_done(&out);
    return r < 0 ? (int)err_exit_code(e.code) : EXIT_DONE;
}

int main(int argc, char **argv)
{
    static const struct option longs[] = {
        {"root", required_argument, NULL, 'r'},
        {"read-only", no_argument, NULL, 'o'},
        {"version", no_argument, NULL, 'v'},
        {"help", no_argument, NULL, 'h'},
        {NULL, 0, NULL, 0},
    };
    bool read_only = false;
    for (int c; (c = getopt_long(argc, argv, "+h", longs, NULL)) != -1;) {
        switch (c) {
        case 'r':
            system_set_root(optarg);
            break;
        case 'o':
            read_only = true;
            break;
        case 'v':
            fprintf(stdout, "kard-helper %s\n", kar_version);
            return EXIT_DONE;
        case 'h':
            fputs(HELP, stdout);
            for (const struct verb *v = helper_verbs; v->name; v++)
                fprintf(stdout, " %s", v->name);
            puts("");
            return EXIT_DONE;
        default:
            return EXIT_USAGE;
        }
    }
    umask(0022);
    return serve(argv + optind, read_only);
}
