/* cabling.c: see cabling.h. */
#include "agent/host/cabling.h"

#include <string.h>

#include "base/map.h"
#include "base/utf8.h"
#include "schema/action.h"

void cabling_text(const char *text, char *ret, size_t bytes)
{
    size_t n = text ? strnlen(text, bytes + UTF8_BYTES_MAX) : 0, out = 0;
    for (size_t i = 0; i < n;) {
        size_t width = utf8_char_bytes(text + i, n - i);
        bool is_plain = width && utf8_printable(text + i, width) &&
                        !utf8_is_unseen(utf8_decode(text + i, width));
        size_t written = is_plain ? width : 1;
        if (out + written >= bytes)
            break;
        memcpy(ret + out, is_plain ? text + i : "?", written);
        out += written;
        i += width ? width : 1;
    }
    ret[out] = '\0';
}

void cabling_add(struct cabled_host *h, const struct cable_end *end)
{
    const char *key = end->role[0] ? end->role : end->nic;
    if (h->n < CABLES_MAX)
        h->v[h->n++] = (struct cable){*end, map_hash(0, key, strlen(key)),
            map_hash(end->is_segment, end->device, strlen(end->device))};
}

struct pair { /* corresponding NICs of two hosts */
    const struct cable *x, *y;
};

static bool in_one_bond(const struct cable *p, const struct cable *q)
{
    return p->end.bond[0] && strcmp(p->end.bond, q->end.bond) == 0;
}

static bool is_exact(const struct pair *p)
{
    return !p->x->end.is_segment && !p->y->end.is_segment;
}

static bool is_management(const struct pair *p)
{
    return p->x->end.is_management || p->y->end.is_management;
}

/* The NICs of `p` lead to different devices. Whether those of `q` show that this is a mistake. */
static bool is_mistake(const struct pair *p, const struct pair *q)
{
    if (p->x->device == q->y->device && p->y->device == q->x->device)
        return true; /* swapped */
    if (q->x->device != q->y->device || !is_exact(p) || !is_exact(q))
        return false;
    if (in_one_bond(p->x, q->x) && in_one_bond(p->y, q->y))
        return true; /* the bonds share only some of their switches */
    /* One host has both cables in one switch. Racks often share their management switch. */
    return (p->x->device == q->x->device || p->y->device == q->y->device) && !is_management(p) &&
           !is_management(q);
}

static bool conflict(const struct cabled_host *x, const struct cabled_host *y, struct pair ret[2])
{
    struct pair pairs[CABLES_MAX];
    size_t n = 0;
    if (x->rack && y->rack && strcmp(x->rack, y->rack) != 0)
        return false;
    for (size_t i = 0; i < x->n; i++) {
        size_t k = 0;
        while (k < y->n && y->v[k].key != x->v[i].key)
            k++;
        if (k < y->n)
            pairs[n++] = (struct pair){&x->v[i], &y->v[k]};
    }
    for (size_t p = 0; p < n; p++) {
        for (size_t q = 0; q < n && pairs[p].x->device != pairs[p].y->device; q++) {
            if (q == p || !is_mistake(&pairs[p], &pairs[q]))
                continue;
            ret[0] = pairs[p < q ? p : q];
            ret[1] = pairs[p < q ? q : p];
            return true;
        }
    }
    return false;
}

static size_t conflicts_of(struct cabled_host *hosts, size_t n, size_t i)
{
    struct pair unused[2];
    for (size_t k = 0; !hosts[i].is_counted && k < n; k++)
        hosts[i].conflicts += k != i && conflict(&hosts[i], &hosts[k], unused);
    hosts[i].is_counted = true;
    return hosts[i].conflicts;
}

static void describe(const struct cabled_host *x, const struct cabled_host *y,
    const struct pair pairs[2], struct err *ret)
{
    const struct cable_end *xp = &pairs[0].x->end, *xq = &pairs[1].x->end;
    const struct cable_end *yp = &pairs[0].y->end, *yq = &pairs[1].y->end;
    bool swapped = pairs[0].x->device != pairs[0].y->device &&
                   pairs[1].x->device != pairs[1].y->device;
    struct fix *advice = x->conflicts == y->conflicts
                             ? fix("check the cables of %s and %s against the cabling plan",
                                   x->name, y->name)
                         : swapped
                             ? fix("swap the cables of %s and %s on %s", xp->nic, xq->nic, x->name)
                             : fix("check the cables of %s and %s on %s", xp->nic, xq->nic,
                                   x->name);
    err_fill(ret, ERR_FIELD_CONFLICT, what("%s and %s are cabled differently", x->name, y->name),
        why("%s has %s on %.48s and %s on %.48s, but %s has %s on %.48s and %s on %.48s", x->name,
            xp->nic, xp->name, xq->nic, xq->name, y->name, yp->nic, yp->name, yq->nic, yq->name),
        offer(advice, action_call(NULL, "topology", NULL, NULL)));
    err_detail(ret, swapped ? "cables-swapped" : "cables-differ");
    err_node(ret, x->name);
    err_peer(ret, y->name);
}

bool cabling_differs(struct cabled_host *hosts, size_t n, size_t i, bool both, struct err *ret)
{
    struct pair pairs[2];
    size_t own = conflicts_of(hosts, n, i);
    for (size_t k = 0; own && k < n; k++) {
        if (k == i || !conflict(&hosts[i], &hosts[k], pairs))
            continue;
        size_t other = conflicts_of(hosts, n, k);
        if (other < own ||
            (other == own && (both || strverscmp(hosts[k].name, hosts[i].name) < 0))) {
            describe(&hosts[i], &hosts[k], pairs, ret);
            return true;
        }
    }
    return false;
}
