/* api_token.c: the text of an API token, its records, and the table that they add up to. */
#include "intent/history/api_token.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

enum { PREFIX_BYTES = sizeof(API_TOKEN_PREFIX) - 1 };

void api_token_format(const uint8_t random[API_TOKEN_RANDOM_BYTES], char ret[API_TOKEN_TEXT])
{
    snprintf(ret, API_TOKEN_TEXT, "%s", API_TOKEN_PREFIX);
    hex_encode(random, API_TOKEN_RANDOM_BYTES, ret + PREFIX_BYTES);
}

bool api_token_has_prefix(const char *text)
{
    return strncmp(text, API_TOKEN_PREFIX, PREFIX_BYTES) == 0;
}

/* The secret is random and long, so a slow password hash would add nothing. */
api_token_hash api_token_hash_of(const char *secret)
{
    api_token_hash hash;
    crypto_digest(hash.b, sizeof(hash.b), secret, strlen(secret));
    return hash;
}

char *api_token_id(const api_token_hash *hash, char ret[API_TOKEN_ID_TEXT])
{
    return hex_encode(hash->b, API_TOKEN_ID_BYTES, ret);
}

bool api_token_name_is_valid(const char *name)
{
    return name && strlen(name) <= API_TOKEN_NAME_MAX && schema_node_name_valid(name);
}

enum api_token_state api_token_state(const struct api_token *t, time_ms wall)
{
    if (t->revoked.author)
        return API_TOKEN_REVOKED;
    return t->expires_wall && t->expires_wall <= wall ? API_TOKEN_EXPIRED : API_TOKEN_ACTIVE;
}

const char *api_token_state_text(enum api_token_state state)
{
    static const char *const texts[API_TOKEN_STATES] = {"active", "expired", "revoked"};
    return texts[state];
}

/* --- records ---------------------------------------------------------------------------------- */

/* With `confirm`, even an empty one, every version knows the operation as a placeholder. */
static struct value *record_add(
    struct change *c, const object_id *placeholder, const char *action, const api_token_hash *hash)
{
    struct op *op = change_add_delete(c, placeholder, KIND_PORT, "(API token)", NULL, 0);
    op->confirm = value_map();
    op->api_token = value_map();
    value_set_text(op->api_token, "action", action);
    value_set_text(op->api_token, "hash", ID_TEXT(hash));
    return op->api_token;
}

void api_token_add_creation(
    struct change *c, const object_id *placeholder, const struct api_token *t)
{
    struct value *record = record_add(c, placeholder, "create", &t->hash);
    value_set_text(record, "name", t->name);
    value_set_bool(record, "write", t->may_write);
    if (t->expires_wall)
        value_set_int(record, "expires", t->expires_wall);
}

void api_token_add_revocation(
    struct change *c, const object_id *placeholder, const api_token_hash *hash)
{
    record_add(c, placeholder, "revoke", hash);
}

/* --- the table -------------------------------------------------------------------------------- */

static struct api_token *entry_of(struct api_tokens *l, const api_token_hash *hash)
{
    struct api_token *t = map_get(&l->by_hash, hash->b, sizeof(hash->b));
    if (!t) {
        t = MEM_NEW(struct api_token);
        t->hash = *hash;
        map_set(&l->by_hash, hash->b, sizeof(hash->b), t);
    }
    return t;
}

/* Of two changes with the same record the earlier one counts, so that all nodes agree. */
static bool event_update(struct api_token_event *event, const struct change *c)
{
    if (event->author &&
        (event->hlc != c->hlc ? event->hlc < c->hlc : ID_CMP(&event->origin, &c->origin) <= 0))
        return false;
    free(event->author);
    *event = (struct api_token_event){mem_strdup(c->author), c->hlc, c->origin, c->stream, c->seq};
    return true;
}

static void note_creation(struct api_tokens *l, const api_token_hash *hash, const struct change *c,
    const struct value *record)
{
    const char *name = value_get_text(record, "name");
    time_ms expires = value_get_int(record, "expires", 0);
    if (!api_token_name_is_valid(name) || (value_get(record, "expires") && expires <= 0))
        return;
    struct api_token *t = entry_of(l, hash);
    if (!event_update(&t->created, c))
        return;
    snprintf(t->name, sizeof(t->name), "%s", name);
    t->may_write = value_get_bool(record, "write", false);
    t->expires_wall = expires;
}

void api_tokens_note(struct api_tokens *l, const struct change *c)
{
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct value *record = c->ops[i].api_token;
        if (!record)
            continue;
        const char *action = value_get_text(record, "action");
        const char *hex = value_get_text(record, "hash");
        api_token_hash hash;
        if (!action || !hex || hex_decode(hex, hash.b, sizeof(hash.b)) < 0)
            continue;
        if (strcmp(action, "create") == 0)
            note_creation(l, &hash, c, record);
        else if (strcmp(action, "revoke") == 0)
            event_update(&entry_of(l, &hash)->revoked, c);
    }
}

static void token_free(void *p)
{
    struct api_token *t = p;
    free(t->created.author);
    free(t->revoked.author);
    free(t);
}

void api_tokens_clear(struct api_tokens *l)
{
    map_done_with(&l->by_hash, token_free);
    *l = (struct api_tokens){0};
}
