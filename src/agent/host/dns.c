/* dns.c: has the root helper set this node's name servers.
 *
 * When converge is idle and the desired list differs from the last request, the whole list is sent.
 * It is sent again when the resolver's files change, so another program's write or a restart of
 * systemd-resolved is repaired. The first request after a start is sent even if it is empty: it
 * removes what a crash left behind.
 *
 * A request that fails is repeated with a growing delay, and the objects are degraded meanwhile.
 * Nothing is sent while the node is paused or converge is inactive. */
#include "agent/host/dns.h"

#include <string.h>

#include "agent/converge/converge.h"
#include "agent/host/dhcp.h"
#include "agent/host/dns_wanted.h"
#include "agent/host/root_helper.h"
#include "agent/state.h"
#include "agent/status/health.h"

enum { LOOK_GAP_MS = 200, RETRY_MS_MIN = 1000, RETRY_MS_MAX = 60000 };

struct agent_dns {
    struct dns_links wanted;
    struct buf sent;      /* the last request, and the indexes of its links */
    struct value *result; /* of the last one that was answered */
    struct err error;     /* of the last one */
    uint64_t stamp;
    bool has_resolved;
    bool look_due, repeat, asking;
    time_ms look_at, retry_at, retry_ms;
};

static void dns_init(struct agent *a)
{
    a->dns->retry_at = TIME_NEVER;
}

static void dns_done(struct agent *a)
{
    dns_links_done(&a->dns->wanted);
    buf_done(&a->dns->sent);
    value_free(a->dns->result);
}

static void on_change(struct agent *a, const struct delta *d)
{
    (void)d;
    a->dns->look_due = true;
}

bool dns_is_in_use(const struct agent *a)
{
    return a->founded && a->dns->wanted.n > 0;
}

bool dns_has_resolved(const struct agent *a)
{
    return a->dns->has_resolved;
}

void dns_resolver_is(struct agent *a, uint64_t stamp, bool has_resolved)
{
    struct agent_dns *d = a->dns;
    if (d->stamp == stamp && d->has_resolved == has_resolved)
        return;
    d->stamp = stamp;
    d->has_resolved = has_resolved;
    d->look_due = true;
    d->repeat = true;
}

/* Only systemd-resolved ties name servers to an interface. */
static bool is_needed(const struct agent_dns *d, const struct dns_link *x)
{
    return x->settings.n || (x->inherited.n && d->has_resolved);
}

static const struct value *result_of(const struct agent_dns *d, const struct dns_link *x)
{
    return value_get(value_get(d->result, "links"), x->link);
}

/* Without a helper a lease's name servers are ignored, as by versions that had none. */
static bool failure_of(const struct agent_dns *d, const struct dns_link *x, struct err *ret)
{
    const char *said = value_get_text(result_of(d, x), "error");
    bool optional = d->error.code == ERR_UNREACHABLE && !x->has_field && !x->inherited.n;
    if (!is_needed(d, x) || optional || (!d->error.code && !said))
        return false;
    err_set(ret, ERR_IO, what("the name servers of %s are not set", x->link),
        d->error.code ? why("%s: %s", d->error.what, d->error.why) : said,
        d->error.fix.text[0] ? &d->error.fix
                             : fix("check the host's resolver; kar retries automatically"));
    return true;
}

static void on_answer(struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    struct agent_dns *d = a->dns;
    struct err failure;
    bool failed = e && e->code != ERR_UNREACHABLE;
    (void)ctx;
    d->asking = false;
    health_changed(a);
    d->error = e ? *e : (struct err){0};
    if (result) {
        value_free(d->result);
        d->result = value_clone(result);
    }
    for (size_t i = 0; i < d->wanted.n; i++)
        failed |= (e && is_needed(d, &d->wanted.v[i])) || failure_of(d, &d->wanted.v[i], &failure);
    d->retry_ms = !failed ? 0 : d->retry_ms ? 2 * d->retry_ms : RETRY_MS_MIN;
    d->retry_ms = d->retry_ms < RETRY_MS_MAX ? d->retry_ms : RETRY_MS_MAX;
    d->retry_at = failed ? agent_now(a) + d->retry_ms : TIME_NEVER;
}

static void look(struct agent *a)
{
    struct agent_dns *d = a->dns;
    struct buf request = BUF_INIT, key = BUF_INIT;
    dns_links_done(&d->wanted);
    dns_wanted(
        intent_in_effect(a), converge_node(a), converge_last_actual(a), &a->dhcp->held, &d->wanted);
    buf_add_str(&request, "dns");
    for (size_t i = 0, needed = 0; i < d->wanted.n; i++) {
        struct dns_link *x = &d->wanted.v[i];
        if (!is_needed(d, x))
            continue;
        buf_printf(&key, "%u ", x->index); /* a recreated link has lost its settings */
        x->is_left_out = ++needed > DNS_LINKS_MAX;
        if (!x->is_left_out)
            buf_printf(
                &request, " link=%s%s%s", x->link, buf_cstr(&x->settings), buf_cstr(&x->inherited));
    }
    bool repeat = d->repeat && (key.n || d->error.code);
    buf_add(&key, request.p, request.n);
    if (repeat || strcmp(buf_cstr(&key), buf_cstr(&d->sent)) != 0) {
        struct err e;
        d->asking = true;
        if (helper_ask(a, buf_cstr(&request), on_answer, NULL, &e) < 0)
            on_answer(a, NULL, NULL, &e);
    }
    d->repeat = false;
    buf_done(&d->sent);
    d->sent = key;
    buf_done(&request);
}

static bool may_work(const struct agent *a)
{
    return helper_is_attached(a) && converge_is_active(a) && !a->dns->asking && converge_at_rest(a);
}

static time_ms dns_deadline(const struct agent *a)
{
    return !may_work(a) ? TIME_NEVER : a->dns->look_due ? a->dns->look_at : a->dns->retry_at;
}

static bool dns_work(struct agent *a)
{
    struct agent_dns *d = a->dns;
    time_ms due = dns_deadline(a);
    if (due == TIME_NEVER || due > agent_now(a))
        return false;
    if (d->retry_at <= agent_now(a)) {
        d->repeat = true;
        d->retry_at = TIME_NEVER;
    }
    d->look_due = false;
    d->look_at = agent_now(a) + LOOK_GAP_MS;
    look(a);
    return true;
}

static bool left_out_of(const struct dns_link *x, struct err *ret)
{
    if (x->is_left_out)
        err_set(ret, ERR_LIMIT, what("the name servers of %s are not set", x->link),
            why("kar sets the name servers of at most %d interfaces of a node", DNS_LINKS_MAX),
            fix("unset dns and dns_search, or dhcp, on interfaces that do not need them"));
    return x->is_left_out;
}

static void dns_judge(struct agent *a)
{
    struct err e;
    for (size_t i = 0; a->founded && i < a->dns->wanted.n; i++) {
        const struct dns_link *x = &a->dns->wanted.v[i];
        if (left_out_of(x, &e) || failure_of(a->dns, x, &e))
            health_note(a, &x->object, OBJ_DEGRADED, &e);
    }
}

/* [{link, servers, search, resolver}]; NULL if kar has set none. */
static struct value *dns_value(const struct agent *a)
{
    const struct value *links = value_get(a->dns->result, "links");
    struct value *list = NULL;
    for (size_t i = 0; a->founded && value_is(links, VALUE_MAP) && i < links->n; i++) {
        const struct value *servers = value_get(links->v[i], "servers");
        const struct value *search = value_get(links->v[i], "search");
        if (!value_is(servers, VALUE_LIST) || !value_is(search, VALUE_LIST) ||
            servers->n + search->n == 0 || value_get(links->v[i], "error"))
            continue;
        list = list ? list : value_list();
        struct value *v = value_add(list, value_map());
        value_set_text(v, "link", links->keys[i]);
        value_set(v, "servers", value_clone(servers));
        value_set(v, "search", value_clone(search));
        value_set_text(v, "resolver", value_get_text(a->dns->result, "resolver"));
    }
    return list;
}

static void dns_checks(const struct agent *a, struct checks *l)
{
    const struct agent_dns *d = a->dns;
    bool needed = false;
    for (size_t i = 0; i < d->wanted.n; i++) {
        const struct dns_link *x = &d->wanted.v[i];
        needed |= is_needed(d, x);
        if (x->values_ignored > 0 && !x->is_left_out)
            checks_add(l, "name-servers", CHECK_WARN,
                what("kar ignores %zu of the name servers and search domains of %s",
                    x->values_ignored, x->link),
                why("only the first %d values of dns and of dns_search are used", DNS_VALUES_MAX),
                fix("shorten these fields"));
    }
    if (d->error.code && (needed || d->error.code != ERR_UNREACHABLE))
        checks_add(l, "name-servers", CHECK_WARN, what("name servers are not updated"),
            why("%s: %s", d->error.what, d->error.why), &d->error.fix);
    else if (needed && value_get_text(d->result, "resolver"))
        checks_add(l, "name-servers", CHECK_OK,
            what("name servers are set in %s", value_get_text(d->result, "resolver")), NULL, NULL);
}

const struct component dns_component = {
    .state_bytes = sizeof(struct agent_dns),
    .init = dns_init,
    .done = dns_done,
    .survives_leave = true,
    .runs = RUNS_REMOVED | RUNS_WITHOUT_CLUSTER,
    .work = dns_work,
    .deadline = dns_deadline,
    .inputs = INPUT_IDLE,
    .changed = on_change,
    .faults = dns_judge,
    .fault_rank = RANK_ADDRESS,
    .status = {"name_servers", dns_value},
    .doctor = dns_checks,
};
