/* member_address.c: where a member is reached: at the addresses of its node object, where its last
 * packet came from, or where others say that it is. An unanswered probe turns to the next one. */
#include "gossip/bytes.h"
#include "gossip/member/member_inner.h"

enum { TURN_HEARD = MEMBER_ENDPOINTS_MAX, TURN_HINT, TURNS };

static struct endpoint endpoint_of(const struct members *m, uint16_t number)
{
    struct endpoint at = {0};
    if (number != 0)
        memcpy(&at, numbering_key(&m->opt.names->endpoints, number), sizeof(at));
    return at;
}

/* Makes *number refer to `at`; NULL: to nothing. */
static void refer(struct members *m, uint16_t *number, const struct endpoint *at)
{
    struct numbering *all = &m->opt.names->endpoints;
    struct endpoint key;
    uint16_t before = *number;
    *number = 0;
    if (at != NULL) {
        memset(&key, 0, sizeof(key)); /* the padding too */
        key.ip = at->ip;
        key.port = at->port;
        *number = numbering_take(all, &key, sizeof(key), before);
    }
    numbering_release(all, before, sizeof(key));
}

static void record_of(
    const struct members *m, const struct swim_member *x, struct member_record *ret)
{
    if (!m->opt.view->member_get(m->opt.view->ctx, member_id(m, x), ret))
        ret->at_n = 0;
}

struct endpoint member_address(const struct members *m, const struct swim_member *x)
{
    struct member_record r;
    if (x->at != 0)
        return endpoint_of(m, x->at);
    record_of(m, x, &r);
    if (r.at_n > 0)
        return r.at[0];
    const struct member_contact *c = member_contact(m, x);
    return endpoint_of(m, c->heard_at ? c->heard_at : c->hint);
}

bool members_endpoint(const struct members *m, const node_id *id, struct endpoint *ret)
{
    const struct swim_member *x = member_of(m, id);
    struct endpoint at = x ? member_address(m, x) : (struct endpoint){0};
    if (at.ip.family != 0)
        *ret = at;
    return at.ip.family != 0;
}

void member_turn(struct members *m, struct swim_member *x)
{
    struct endpoint all[TURNS] = {0}, in_use = member_address(m, x);
    struct member_record r;
    record_of(m, x, &r);
    memcpy(all, r.at, r.at_n * sizeof(r.at[0]));
    all[TURN_HEARD] = endpoint_of(m, member_contact(m, x)->heard_at);
    all[TURN_HINT] = endpoint_of(m, member_contact(m, x)->hint);
    for (unsigned i = 1; i <= TURNS; i++) {
        unsigned turn = (x->turn + i) % TURNS;
        if (all[turn].ip.family == 0 || endpoint_eq(&all[turn], &in_use))
            continue;
        x->turn = turn & 15;
        refer(m, &x->at, &all[turn]);
        return;
    }
}

void member_address_heard(struct members *m, struct swim_member *x, const struct endpoint *at)
{
    refer(m, &member_contact_make(m, x)->heard_at, at);
    refer(m, &x->at, at);
    x->turn = TURN_HEARD;
}

void member_address_hint(struct members *m, struct swim_member *x, const struct endpoint *at)
{
    struct endpoint in_use = member_address(m, x);
    if (!endpoint_eq(at, &in_use))
        refer(m, &member_contact_make(m, x)->hint, at);
}

/* The address in use stays if the member was heard there: a packet is better evidence than what
 * somebody wrote. */
void member_address_check(struct members *m, struct swim_member *x, const struct member_record *r)
{
    if (x->at == 0 || x->at == member_contact(m, x)->heard_at)
        return;
    struct endpoint in_use = endpoint_of(m, x->at);
    for (unsigned i = 0; i < r->at_n; i++) {
        if (endpoint_eq(&in_use, &r->at[i])) {
            x->turn = i & 15;
            return;
        }
    }
    x->turn = 0;
    refer(m, &x->at, NULL);
}

void member_address_forget(struct members *m, struct swim_member *x)
{
    refer(m, &x->at, NULL);
    if (x->contact == 0)
        return;
    refer(m, &member_contact_make(m, x)->heard_at, NULL);
    refer(m, &member_contact_make(m, x)->hint, NULL);
}
