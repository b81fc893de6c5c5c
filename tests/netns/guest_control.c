/* guest_control.c: configures kard-guest for plain bridges, through kard's own wire. kard does that
 * only for routers, which need a kernel with VRFs.
 *
 *     guest_control ROOT <MESSAGES     one of guest/config.h per line; prints the answer to a poll
 *     guest_control ROOT save <MESSAGES     saves them for its next start instead
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/map.h"
#include "base/mem.h"
#include "kard/guest_service_linux.h"

static struct guest_service_wire *wire;

static void fail(const char *text)
{
    fprintf(stderr, "guest_control: %s\n", text);
    exit(1);
}

/* Returns the message. */
static struct value *send_line(const char *line)
{
    struct value *message;
    struct err e;
    int r;
    if (value_from_json(line, strlen(line), &message, &e) < 0)
        fail(e.what);
    while ((r = wire->send(wire->ctx, message)) == -EAGAIN)
        poll(NULL, 0, 10);
    if (r < 0)
        fail(strerror(-r));
    return message;
}

static struct value *ask(void)
{
    struct value *answer = NULL;
    value_free(send_line("{\"op\":\"poll\"}"));
    poll(&(struct pollfd){guest_service_linux_fd(wire), POLLIN}, 1, 120000);
    if (wire->receive(wire->ctx, &answer) != 1)
        fail("no answer");
    return answer;
}

static int save(void)
{
    struct buf lines = BUF_INIT;
    struct err e;
    for (int c; (c = getchar()) != EOF;)
        buf_add_byte(&lines, (uint8_t)c);
    if (wire->save(wire->ctx, &lines, false, &e) < 0)
        fail(e.why);
    buf_done(&lines);
    guest_service_linux_free(wire);
    return 0;
}

int main(int argc, char **argv)
{
    struct map segments = MAP_INIT;
    struct guest_segment s;
    struct buf text = BUF_INIT;
    char *line = NULL;
    size_t size = 0;
    if (argc != 2 && (argc != 3 || strcmp(argv[2], "save") != 0))
        fail("usage: guest_control ROOT [save] <MESSAGES");
    wire = guest_service_linux_new(argv[1], argv[1]);
    if (argc == 3)
        return save();
    for (int tries = 0; wire->connect(wire->ctx) < 0; tries++)
        if (tries == 6000 || poll(NULL, 0, 20) < 0)
            fail("kard-guest does not listen");
    value_free(send_line("{\"op\":\"begin\",\"protocol\":1}"));
    while (getline(&line, &size, stdin) > 1) {
        struct value *message = send_line(line);
        if (guest_segment_from_value(message, &s))
            free(map_set_str(&segments, ID_TEXT(&s.id), mem_dup(&s, sizeof(s))));
        value_free(message);
    }
    struct value *answer = ask(), *needs = value_get(answer, "needs");
    for (size_t i = 0; i < needs->n; i++) {
        const struct guest_segment *x = map_get_str(&segments, needs->v[i]->s);
        struct err e = {0};
        const unsigned held = (unsigned)value_get(answer, "held")->v[i]->i;
        if (x && (wire->send_sockets(wire->ctx, x, held, x->router_name, &e) < 0 || e.code))
            fprintf(stderr, "%s: %s\n", e.what, e.why);
    }
    value_free(ask()); /* it has the sockets */
    value_to_json(answer, 0, &text);
    puts(buf_cstr(&text));
    buf_done(&text);
    value_free(answer);
    free(line);
    map_done_with(&segments, free);
    guest_service_linux_free(wire);
    return 0;
}
