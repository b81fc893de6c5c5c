/* bindings_hosts.c: see bindings_hosts.h. */
#include "bindings_hosts.h"

#include <stdio.h>

#include "gossip/bindings/bindings.h"

enum { TURN_MS = 100, PUBLISH_MS = 1000 };

static object_id net_id(int net)
{
    return (object_id){{(uint8_t)(net * BINDINGS_VERSION_BUCKETS), 1}}; /* they share a version */
}

static struct mac mac_of(int g)
{
    return (struct mac){{2, 0, 0, 0, (uint8_t)(g >> 8), (uint8_t)g}};
}

static struct ip ip_of(int i)
{
    return (struct ip){i % 2 ? 6 : 4, {10, 1, (uint8_t)(i >> 8), (uint8_t)i}};
}

static void tables_clear(struct tables *t)
{
    memset(t, 0xff, sizeof(*t));
}

/* NULL: its agent does not run. */
static struct bindings *bindings_of(const struct host *h)
{
    return h->node->g ? gossip_bindings(h->node->g) : NULL;
}

static bool views(const struct host *h, int net)
{
    return h->view[net] >> h->node->index & 1;
}

/* --- the agent -------------------------------------------------------------------------------- */

static void program(struct hosts *s, struct host *h, const struct binding *x)
{
    struct tables *k = &h->kernel[x->overlay.b[0] / BINDINGS_VERSION_BUCKETS];
    int g = x->mac.b[4] << 8 | x->mac.b[5];
    if (x->ip.family)
        k->ip[x->ip.b[2] << 8 | x->ip.b[3]] = x->gone ? NONE : g;
    else if (!x->frozen_here)
        k->mac[g] = x->gone ? NONE : (int)crowd_find(s->crowd, &x->node)->index;
}

static void work(struct hosts *s, struct host *h)
{
    struct bindings *b = bindings_of(h);
    time_ms now = crowd_now(s->crowd);
    struct binding x;
    if (!b)
        return;
    while (bindings_next_change(b, &x))
        program(s, h, &x);
    if (bindings_counter(b) != h->published && now >= h->publish_at) {
        struct buf fact = BUF_INIT;
        bindings_version(b, &fact);
        h->published = bindings_counter(b);
        h->publish_at = now + PUBLISH_MS;
        crowd_step(
            h->node, &(struct gossip_event){.type = GE_FACT, .bytes = fact.p, .bytes_n = fact.n});
        buf_done(&fact);
    }
    if (gossip_deadline(h->node->g) < h->node->timer_us / 1000)
        crowd_step(h->node, &(struct gossip_event){.type = GE_TIMER});
}

static void on_action(struct crowd_node *x, const struct gossip_action *a)
{
    if (a->type == GA_FACT)
        bindings_version_heard(
            gossip_bindings(x->g), &a->member, a->bytes.p, a->bytes.n, crowd_now(x->crowd));
}

static void restore(struct hosts *s, struct host *h, int net)
{
    struct tables *k = &h->kernel[net];
    struct binding x = {.overlay = net_id(net)};
    for (int g = 0; g < s->guests; g++) {
        if (k->mac[g] == NONE)
            continue;
        x.mac = mac_of(g);
        x.node = s->crowd->node[k->mac[g]].member.id;
        x.local = k->mac[g] == (int)h->node->index;
        x.port = (uint32_t)g;
        if (!bindings_restore(bindings_of(h), &x, crowd_now(s->crowd)))
            k->mac[g] = NONE;
    }
    for (int i = 0; i < FLOATING + s->guests; i++) {
        x.mac = mac_of(k->ip[i]);
        x.ip = ip_of(i);
        if (k->ip[i] != NONE && !bindings_restore(bindings_of(h), &x, crowd_now(s->crowd)))
            k->ip[i] = NONE;
    }
}

static void overlay_apply(struct hosts *s, struct host *h, int net)
{
    struct bindings *b = bindings_of(h);
    object_id id = net_id(net);
    node_id nodes[HOSTS];
    size_t n = 0;
    if (!views(h, net)) {
        bindings_overlay_drop(b, &id);
        tables_clear(&h->kernel[net]);
        return;
    }
    for (int i = 0; i < HOSTS; i++)
        if (h->view[net] >> i & 1)
            nodes[n++] = s->crowd->node[i].member.id;
    bool is_new = !bindings_status(b, &id, &(struct bindings_status){0});
    bindings_overlay_set(b, &id, nodes, n, crowd_now(s->crowd));
    if (is_new)
        restore(s, h, net);
    bindings_overlay_ready(b, &id);
}

void host_update(struct hosts *s, int i)
{
    struct host *h = &s->host[i];
    for (int net = 0; h->node->g && net < NETS; net++) {
        bool same = h->view[net] == s->members[net];
        h->view[net] = s->members[net];
        if (!same)
            overlay_apply(s, h, net);
    }
    work(s, h);
}

/* --- hosts ------------------------------------------------------------------------------------ */

void hosts_open(struct hosts *s, uint64_t seed, int guests)
{
    s->crowd = crowd_new(HOSTS, seed);
    s->crowd->on_action = on_action;
    s->guests = guests;
    s->failure[0] = '\0';
    for (int net = 0; net < NETS; net++) {
        s->members[net] = (1u << (HOSTS - net)) - 1;
        tables_clear(&s->truth[net]);
    }
    for (int i = 0; i < HOSTS; i++) {
        s->host[i].node = &s->crowd->node[i];
        memcpy(s->host[i].view, s->members, sizeof(s->members));
        host_crash(s, i);
        host_start(s, i);
    }
}

void hosts_run(struct hosts *s, time_ms ms)
{
    for (; ms > 0; ms -= TURN_MS) {
        crowd_run_ms(s->crowd, ms < TURN_MS ? ms : TURN_MS);
        for (int i = 0; i < HOSTS; i++)
            work(s, &s->host[i]);
    }
}

void host_start(struct hosts *s, int i)
{
    struct host *h = &s->host[i];
    if (h->node->g || h->node->member.removed)
        return;
    crowd_start(h->node);
    h->published = 0;
    h->publish_at = 0;
    for (int net = 0; net < NETS; net++)
        overlay_apply(s, h, net);
    work(s, h);
}

void host_crash(struct hosts *s, int h)
{
    crowd_kill(s->host[h].node);
    for (int net = 0; net < NETS; net++) {
        tables_clear(&s->host[h].kernel[net]);
        for (int g = 0; g < s->guests; g++)
            if (s->truth[net].mac[g] == h)
                guest_place(s, net, g, NONE, false);
    }
}

void host_remove(struct hosts *s, int h)
{
    host_crash(s, h);
    s->host[h].node->member.removed = true;
    for (int i = 0; i < HOSTS; i++)
        if (s->host[i].node->g)
            crowd_step(s->host[i].node, &(struct gossip_event){.type = GE_MEMBERS});
}

bool host_is_in(const struct hosts *s, int h, int net)
{
    return (s->members[net] >> h & 1) && views(&s->host[h], net) &&
           !s->host[h].node->member.removed;
}

/* --- guests ----------------------------------------------------------------------------------- */

static void unplug(struct hosts *s, int i, int net, int g)
{
    struct host *h = &s->host[i];
    object_id id = net_id(net);
    struct mac mac = mac_of(g);
    if (h->kernel[net].mac[g] != i)
        return;
    h->kernel[net].mac[g] = NONE;
    if (h->node->g && g < FLOATING)
        bindings_withdraw_port(bindings_of(h), &id, (uint32_t)g, crowd_now(s->crowd));
    else if (h->node->g)
        bindings_withdraw(bindings_of(h), &id, &mac, NULL, crowd_now(s->crowd));
}

void guest_place(struct hosts *s, int net, int g, int h, bool unplugged)
{
    struct tables *t = &s->truth[net];
    if (t->mac[g] != NONE && unplugged)
        unplug(s, t->mac[g], net, g);
    if (h != NONE && h == t->mac[g]) /* the kernel loses its IP addresses before it returns */
        work(s, &s->host[h]);
    t->mac[g] = h;
    t->ip[FLOATING + g] = h == NONE ? NONE : g;
    for (int i = 0; h == NONE && i < FLOATING; i++)
        t->ip[i] = t->ip[i] == g ? NONE : t->ip[i];
}

void guest_speaks(struct hosts *s, int net, int g)
{
    int at = s->truth[net].mac[g];
    if (at == NONE)
        return;
    struct host *h = &s->host[at];
    struct bindings *b = bindings_of(h);
    object_id id = net_id(net);
    struct mac mac = mac_of(g);
    time_ms now = crowd_now(s->crowd);
    if (b && h->kernel[net].mac[g] != at)
        bindings_learn(b, &id, &mac, NULL, (uint32_t)g, now);
    h->kernel[net].mac[g] = at;
    for (int k = 0; b && k <= FLOATING; k++) {
        int i = k < FLOATING ? k : FLOATING + g;
        struct ip ip = ip_of(i);
        if (s->truth[net].ip[i] == g && h->kernel[net].ip[i] != g)
            bindings_learn(b, &id, &mac, &ip, (uint32_t)g, now);
    }
}

static void age(struct hosts *s, int at, int net)
{
    struct host *h = &s->host[at];
    struct tables *k = &h->kernel[net];
    object_id id = net_id(net);
    for (int g = 0; g < s->guests; g++)
        if (s->truth[net].mac[g] != at)
            unplug(s, at, net, g);
    for (int i = 0; i < FLOATING; i++) {
        struct mac mac = mac_of(k->ip[i]);
        struct ip ip = ip_of(i);
        if (k->ip[i] != s->truth[net].ip[i])
            bindings_withdraw(bindings_of(h), &id, &mac, &ip, crowd_now(s->crowd));
    }
}

void hosts_age(struct hosts *s)
{
    for (int i = 0; i < HOSTS; i++)
        for (int net = 0; s->host[i].node->g && net < NETS; net++)
            age(s, i, net);
}

void hosts_thaw(struct hosts *s)
{
    for (int i = 0; i < HOSTS; i++)
        for (int net = 0; s->host[i].node->g && net < NETS; net++) {
            object_id id = net_id(net);
            bindings_thaw(bindings_of(&s->host[i]), &id, crowd_now(s->crowd));
        }
}

/* --- checks ----------------------------------------------------------------------------------- */

static int differs(const int *has, const int *right, int n, enum expectation level)
{
    for (int i = 0; i < n; i++)
        if (has[i] != right[i] && (level != EXPECT_PRESENT || right[i] != NONE))
            return i;
    return NONE;
}

bool hosts_check(struct hosts *s, enum expectation level, const char *when)
{
    for (int net = 0; net < NETS; net++) {
        const struct tables *right = level == EXPECT_SAME ? NULL : &s->truth[net];
        for (int h = 0; h < HOSTS; h++) {
            const struct tables *k = &s->host[h].kernel[net];
            if (!s->host[h].node->g || !host_is_in(s, h, net))
                continue;
            right = right ? right : k;
            int g = differs(k->mac, right->mac, s->guests, level);
            int i = differs(k->ip, right->ip, FLOATING + s->guests, level);
            if (g != NONE)
                snprintf(s->failure, sizeof(s->failure),
                    "%s: overlay %d on host %d has MAC address %d at host %d instead of %d", when,
                    net, h, g, k->mac[g], right->mac[g]);
            else if (i != NONE)
                snprintf(s->failure, sizeof(s->failure),
                    "%s: overlay %d on host %d has IP address %d at guest %d instead of %d", when,
                    net, h, i, k->ip[i], right->ip[i]);
            if (g != NONE || i != NONE)
                return false;
        }
    }
    return true;
}
