/* words.c: see words.h. */
#include <stdio.h>
#include <string.h>

#include "intent/words.h"

const struct object *words_target(
    const struct intent *in, const struct object *o, struct words_target *ret)
{
    o = o ? intent_get(in, &o->id) : NULL;
    if (!o)
        return NULL;
    const char *node = nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL;
    if (intent_find(in, o->kind, o->name, node, NULL) == o)
        return o;
    hex_encode(o->id.b, sizeof(o->id.b), ret->id);
    ret->by_id = (struct object){.kind = o->kind, .name = ret->id};
    return &ret->by_id;
}

const char *words_since(const struct intent *in, const struct object *o, char ret[WORDS_SINCE])
{
    const struct entry *e = intent_entry(in, &o->id);
    *ret = 0;
    if (e && e->created) {
        char t[TIME_TEXT];
        time_wall_format(hlc_wall(e->created), t);
        snprintf(ret, WORDS_SINCE, " (created %.10s %.5s UTC)", t, t + 11);
    }
    return ret;
}

void words_add(struct words *l, const char *name)
{
    size_t used = strlen(l->text), room = sizeof(l->text) - used;
    /* " and 4294967295 more" must still fit behind it. */
    if (l->hidden || strlen(name) + 24 > room) {
        l->hidden++;
        return;
    }
    snprintf(l->text + used, room, "%s%s", l->n++ ? ", " : "", name);
}

const char *words_text(struct words *l)
{
    if (l->hidden) {
        size_t used = strlen(l->text);
        snprintf(l->text + used, sizeof(l->text) - used, " and %u more", (unsigned)l->hidden);
        l->hidden = 0;
    }
    return l->text;
}
