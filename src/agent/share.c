/* share.c: members that made more changes than one may bring, and being one. */
#include "agent/share.h"

#include <stdio.h>
#include <string.h>

#include "agent/change_log.h"
#include "agent/members.h"
#include "agent/state.h"

enum { FIX_BYTES = 128 };

uint64_t agent_share(const struct agent *a)
{
    struct store_stats s = {0};
    a->store->ops->stats(a->store, &s);
    return s.bytes_max ? s.bytes_max / STORE_SHARES : UINT64_MAX;
}

static unsigned long long kib(uint64_t bytes)
{
    return (unsigned long long)((bytes + 1023) >> 10);
}

int agent_share_left(const struct agent *a, struct err *e)
{
    uint64_t bytes = history_bytes(a->history, &a->identity.self);
    if (bytes < agent_share(a))
        return 0;
    return err_set(e, ERR_LIMIT,
        what("%s has made all the changes that one node may make", a->node),
        why("they are %llu KiB, and no other node takes more of it", kib(bytes)),
        fix("make this change on another node; so that this one can make changes again: "
            "there karctl node remove %s, here karctl leave, and join again with a new "
            "token",
            a->node));
}

/* What an operator does about it.  */
static const char *fix_of(const struct cluster_member *m, char ret[FIX_BYTES])
{

    snprintf(ret, FIX_BYTES, "karctl node remove %s", m->name);
    return ret;
}

struct value *agent_share_value(const struct agent *a, const struct cluster_member *m)
{
    uint64_t bytes = history_bytes(a->history, &m->is.id);
    if (m->is.removed || bytes < agent_share(a))
        return NULL;
    char text[FIX_BYTES];
    struct value *v = value_map();
    value_set_int(v, "bytes", (int64_t)bytes);
    value_set_text(v, "fix", fix_of(m, text));
    return v;
}

const char *agent_share_most(const struct agent *a, uint64_t *ret_bytes)
{
    const char *name = "?";
    *ret_bytes = 0;
    for (size_t i = 0; i < a->members->n; i++) {
        uint64_t bytes = history_bytes(a->history, &a->members->v[i]->is.id);
        if (bytes <= *ret_bytes)
            continue;
        name = a->members->v[i]->name;
        *ret_bytes = bytes;
    }
    return name;
}

void agent_share_checks(const struct agent *a, struct checks *l)
{
    uint64_t share = agent_share(a);
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        uint64_t bytes = history_bytes(a->history, &m->is.id);
        if (m->is.removed || bytes < share / 100 * SHARE_WARN_PERCENT)
            continue;
        bool used = bytes >= share;
        char text[FIX_BYTES];
        checks_add(l, "cluster: share", used ? CHECK_FAIL : CHECK_WARN,
            what("%s has made %llu KiB of changes", m->name, kib(bytes)),
            used ? why("no more are taken of one node; those of the others are")
                 : why("of one node no more than %llu KiB are taken", kib(share)),
            fix("%s", fix_of(m, text)));
    }
}
