/* gossip_kard.c: kard in the rig. A node reports a change once it is verified, synced and applied.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/mem.h"
#include "gossip_rig.h"
#include "schema/value.h"

/* The next line, as a value. */
static struct value *read_line(int fd, struct buf *b)
{
    struct value *v = NULL;
    char *end;
    while (!(end = b->n ? memchr(b->p, '\n', b->n) : NULL)) {
        char piece[4096];
        struct pollfd p = {.fd = fd, .events = POLLIN};
        if (poll(&p, 1, RIG_WAIT_MS) != 1) {
            errno = ETIMEDOUT;
            die("kard");
        }
        ssize_t n = read(fd, piece, sizeof(piece));
        if (n <= 0)
            die("kard closed its socket");
        buf_add(b, piece, (size_t)n);
    }
    size_t n = (size_t)(end - (char *)b->p);
    if (value_from_json((char *)b->p, n, &v, NULL) < 0)
        die("kard's answer is no JSON");
    buf_drop(b, n + 1);
    return v;
}

/* Sends a line and returns its answer; events that come before it are passed over. */
static struct value *ask(int fd, const char *line)
{
    struct buf b = BUF_INIT;
    send_all(fd, line, strlen(line));
    struct value *v = read_line(fd, &b);
    while (value_get(v, "event")) {
        value_free(v);
        v = read_line(fd, &b);
    }
    if (!value_get(v, "result")) {
        buf_clear(&b);
        value_to_json(v, 0, &b);
        fprintf(stderr, "bench_gossip: %s answers %s\n", line, buf_cstr(&b));
        exit(2);
    }
    buf_done(&b);
    return v;
}

static int connect_unix(const char *path)
{
    struct sockaddr_un a = {.sun_family = AF_UNIX};
    snprintf(a.sun_path, sizeof(a.sun_path), "%s", path);
    return connect_soon((struct sockaddr *)&a, sizeof(a), path);
}

static void configure(const char *root, size_t i)
{
    char *etc = mem_printf("%s/etc", root), *dir = mem_printf("%s/kard", etc);
    char *config = mem_printf("%s/kard.yaml", dir);
    char *text = mem_printf("node: n%zu\nlisten: [127.0.0.%zu]\n", i, i + 10);
    if (mkdir(root, 0755) < 0 || mkdir(etc, 0755) < 0 || mkdir(dir, 0755) < 0)
        die(dir);
    write_text(config, text);
    free(text);
    free(config);
    free(dir);
    free(etc);
}

static void join(struct rig *r, size_t i)
{
    struct value *v = ask(r->node[0].ask, "{\"id\":1,\"method\":\"token.create\",\"params\":{}}\n");
    char *line = mem_printf(
        "{\"id\":1,\"method\":\"cluster.join\",\"params\":{\"token\":\"%s\",\"name\":\"n%zu\"}}\n",
        value_get_text(value_get(v, "result"), "token"), i);
    int64_t began = clock_monotonic_ns();
    value_free(ask(r->node[i].ask, line));
    int64_t took = clock_monotonic_ns() - began;
    r->join_ns = took > r->join_ns ? took : r->join_ns;
    value_free(v);
    free(line);
}

static void start(struct rig *r, size_t i, bool first)
{
    static const char init[] =
        "{\"id\":1,\"method\":\"cluster.init\",\"params\":{\"cluster\":\"kar\",\"node\":\"n0\"}}\n";
    static const char watch[] =
        "{\"id\":1,\"method\":\"watch\",\"params\":{\"types\":[\"change\",\"member\"]}}\n";
    struct rig_node *x = &r->node[i];
    char *root = mem_printf("%s/n%zu", r->dir, i);
    char *path = mem_printf("%s/run/kard/kard.sock", root);
    if (first)
        configure(root, i);
    x->pid = spawn((const char *const[]){r->program, "--root", root, NULL});
    x->ask = connect_unix(path);
    x->watch = connect_unix(path);
    if (first && i == 0)
        value_free(ask(x->ask, init));
    else if (first)
        join(r, i);
    send_all(x->watch, watch, strlen(watch));
    free(path);
    free(root);
}

static void change(struct rig *r, size_t i, size_t number)
{
    char answers[65536];
    char *line = mem_printf(
        "{\"id\":1,\"method\":\"change.apply\",\"params\":{\"wait\":false,"
        "\"message\":\"bench-%zu.\",\"docs\":[{\"op\":\"set\",\"kind\":\"cluster\","
        "\"name\":\"kar\",\"spec\":{\"switches_per_node_max\":%zu}}]}}\n",
        number, 101 + number % 3000);
    send_all(r->node[i].ask, line, strlen(line));
    recv(r->node[i].ask, answers, sizeof(answers), MSG_DONTWAIT); /* discards earlier ones */
    free(line);
}

const struct product kard_product = {"kard", start, change,
    {{"bench-", "."}, {"\"name\":\"n", "\",\"state\":\"unreachable\""},
        {"\"name\":\"n", "\",\"state\":\"alive\""}}};
