/* ping.c: see ping.h. */
#include "cli/commands/ping.h"

#include <string.h>

void build_ping(const struct invocation *in, struct request *r)
{
    const char *from = given_text(in, O_FROM), *slash = from ? strchr(from, '/') : NULL;

    value_set_text(r->params, "node", given_text(in, O_OF_NODE));
    if (slash && !given(in, O_OF_NODE)) {
        value_set(r->params, "node", value_text_n(from, (size_t)(slash - from)));
        from = slash + 1;
    }
    value_set_text(r->params, "from", from);
    value_set_text(r->params, "to", argument(in, 0));
    if (given(in, O_PING_COUNT))
        value_set_int(r->params, "count", given_number(in, O_PING_COUNT, 0));
    if (given(in, O_PING_INTERVAL))
        value_set_int(r->params, "interval_ms", given_number(in, O_PING_INTERVAL, 0));
    if (given(in, O_PING_SIZE))
        value_set_int(r->params, "size", given_number(in, O_PING_SIZE, 0));
}

static double ms_of(const struct value *v, const char *key)
{
    return (double)value_get_int(v, key, 0) / 1000;
}

/* Nothing where the member is absent. */
static void add_text(struct buf *b, const char *before, const struct value *v, const char *key)
{
    if (value_get_text(v, key))
        buf_printf(b, "%s%s", b->n ? before : "", value_get_text(v, key));
}

static void print_ping(struct screen *s, const struct value *result)
{
    const struct value *replies = value_get(result, "replies");
    long long lost = value_get_int(result, "lost", 0);
    struct buf head = BUF_INIT;

    buf_add_str(&head, value_get_bool(result, "gateway", false) ? "ping gateway" : "ping");
    add_text(&head, " ", result, "to");
    add_text(&head, " from ", result, "source");
    add_text(&head, " through ", result, "interface");
    add_text(&head, " on ", result, "node");
    if (value_get(result, "size"))
        buf_printf(&head, ", %lld bytes", (long long)value_get_int(result, "size", 0));
    screen_style(s, STYLE_STRONG, "%s\n", buf_cstr(&head));
    buf_done(&head);
    for (size_t i = 0; value_is(replies, VALUE_LIST) && i < replies->n; i++) {
        const char *error = value_get_text(replies->v[i], "error");
        if (error)
            screen_printf(s, "%3zu  %s\n", i + 1, error);
        else
            screen_printf(s, "%3zu  %.3f ms\n", i + 1, ms_of(replies->v[i], "rtt_us"));
    }
    screen_style(s, lost ? STYLE_WARN : STYLE_PLAIN, "%lld sent, %lld lost (%lld %%)",
        (long long)value_get_int(result, "sent", 0), lost,
        (long long)value_get_int(result, "loss_percent", 0));
    if (value_get(result, "avg_us"))
        screen_printf(s, "; min %.3f, avg %.3f, max %.3f ms", ms_of(result, "min_us"),
            ms_of(result, "avg_us"), ms_of(result, "max_us"));
    screen_printf(s, "\n");
}

static int exit_of_ping(const struct value *result)
{
    return value_get_int(result, "received", 0) > 0 ? EXIT_DONE : EXIT_DIFFERS;
}

const struct view view_ping = {.print = print_ping, .exit = exit_of_ping};

static void lines_of_list(struct table *t, const char *label, const struct value *list)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        const struct value *v = list->v[i];
        struct buf b = BUF_INIT;
        add_text(&b, "", v, "node");
        add_text(&b, " ", v, "address");
        add_text(&b, " ", v, "state");
        if (value_get(v, "rtt_us"))
            buf_printf(&b, ", %.3f ms", ms_of(v, "rtt_us"));
        if (value_get_int(v, "lost", 0))
            buf_printf(&b, ", %lld of %lld checks failed", (long long)value_get_int(v, "lost", 0),
                (long long)value_get_int(v, "sent", 0));
        add_text(&b, "; ARP or neighbor discovery:", v, "neighbor");
        if (value_get_int(v, "loss_percent", 0))
            buf_printf(&b, ", %lld %% loss", (long long)value_get_int(v, "loss_percent", 0));
        if (value_get(v, "path_mtu"))
            buf_printf(&b, ", path MTU %lld", (long long)value_get_int(v, "path_mtu", 0));
        if (value_get(v, "handshake_s"))
            buf_printf(&b, ", encrypted (handshake %lld s ago)",
                (long long)value_get_int(v, "handshake_s", 0));
        else if (value_get_bool(v, "encrypted", false)) /* the agent polls the handshakes */
            buf_add_str(&b, ", encrypted (no handshake seen yet)");
        line_add(t, label, STYLE_PLAIN, buf_cstr(&b));
        buf_done(&b);
        lines_of_list(t, "probe target", value_get(v, "targets"));
    }
}

void lines_of_probes(struct table *t, const struct value *live)
{
    lines_of_list(t, "gateway", value_get(live, "gateways"));
    lines_of_list(t, "remote endpoint", value_get(live, "ends"));
}
