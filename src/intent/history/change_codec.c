/* change_codec.c: the bytes of a change.
 *
 *   change    = array 3: header (binary), signature (binary 64), operations (array of binary)
 *   header    = array 11: format, cluster (binary 16), origin (binary 16), stream, seq,
 *               prev (binary 32), hlc, author, message, operation count, root (binary 32)
 *   operation = map: "bases": [revision…] (left out when there is none), "claims": 1 | 2 (left out
 *               when the change claims nothing), "object": {…}, "op": 1 | 2
 *   object    = map: "id" (left out when this creates it), "kind", "name", and for a put "nodes",
 *               "spec", "source" (left out when there is none); other members are kept, unread
 *
 * Identifiers are binary in the header, and hexadecimal text in an operation, which is a tree of
 * value.h. Header and change have one form only (pack.h); an operation has its canonical form
 * (sorted keys, shortest numbers), so that no two nodes ever read the same bytes differently. */
#include "intent/history/change_codec.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "base/yield.h"
#include "schema/codec/pack.h"

/* --- writing --- */

void change_header_encode(const struct change *c, struct buf *ret)
{
    buf_reserve(ret, CHANGE_HEADER_FIXED + strlen(c->author) + strlen(c->message));
    pack_array(ret, 11);
    pack_uint(ret, CHANGE_FORMAT);
    pack_bin(ret, c->cluster.b, sizeof(c->cluster.b));
    pack_bin(ret, c->origin.b, sizeof(c->origin.b));
    pack_uint(ret, c->stream);
    pack_uint(ret, c->seq);
    pack_bin(ret, c->prev.b, sizeof(c->prev.b));
    pack_uint(ret, c->hlc);
    pack_text(ret, c->author);
    pack_text(ret, c->message);
    pack_uint(ret, c->notes ? c->ops_signed : c->ops_n);
    pack_bin(ret, c->root, sizeof(c->root));
}

/* As pack_bin and pack_array write them. */
static size_t bin_length(size_t n)
{
    return n + (n <= UINT8_MAX ? 2 : n <= UINT16_MAX ? 3 : 5);
}

static size_t array_length(size_t n)
{
    return n < 16 ? 1 : n <= UINT16_MAX ? 3 : 5;
}

static size_t length_with(const struct change *c, size_t header_n)
{
    size_t n = array_length(3) + bin_length(header_n) + bin_length(sizeof(c->signature)) +
               array_length(c->ops_n);
    for (size_t i = 0; i < c->ops_n; i++)
        n += bin_length(c->ops[i].raw_n);
    return n;
}

size_t change_length(const struct change *c)
{
    struct buf header = BUF_INIT;
    change_header_encode(c, &header);
    size_t n = length_with(c, header.n);
    buf_done(&header);
    return n;
}

void change_encode(const struct change *c, struct buf *ret)
{
    struct buf header = BUF_INIT;
    change_header_encode(c, &header);
    buf_reserve(ret, length_with(c, header.n));
    pack_array(ret, 3);
    pack_bin(ret, header.p, header.n);
    pack_bin(ret, c->signature, sizeof(c->signature));
    pack_array(ret, c->ops_n);
    for (size_t i = 0; i < c->ops_n; i++) {
        assert(c->ops[i].raw); /* sealed or decoded */
        pack_bin(ret, c->ops[i].raw, c->ops[i].raw_n);
    }
    buf_done(&header);
}

void remnant_encode(const struct change *c, struct buf *ret)
{
    change_encode(c, ret);
    for (size_t i = 0; i < c->ops_n; i++) {
        pack_uint(ret, c->notes[i].index);
        pack_bool(ret, c->notes[i].live);
        pack_uint(ret, c->notes[i].created);
        pack_bin(ret, c->notes[i].created_by.b, ID_BYTES);
    }
}

static struct value *op_to_value(const struct op *op)
{
    const struct object *o = op->object;
    struct value *object;
    if (op->type == OP_PUT) {
        object = object_to_value(o);
        value_set_text(object, "source", o->source);
    } else {
        object = value_map();
        value_set_text(object, "kind", schema_kinds[o->kind].name);
        value_set_text(object, "name", o->name);
    }
    value_set(object, "id", NULL);
    if (!ID_IS_ZERO(&o->id))
        value_set_text(object, "id", ID_TEXT(&o->id));
    struct value *map = value_map();
    value_set_int(map, "op", op->type);
    if (op->claims != OP_CLAIMS_NOTHING)
        value_set_int(map, "claims", op->claims);
    if (op->confirm)
        value_set(map, "confirm", value_clone(op->confirm));
    if (op->api_token)
        value_set(map, "api_token", value_clone(op->api_token));
    if (op->reserve)
        value_set(map, "reserve", value_clone(op->reserve));
    if (op->request)
        value_set(map, "request", value_clone(op->request));
    if (op->forced)
        value_set_bool(map, "forced", true);
    if (op->lineage.created)
        value_set_int(map, "created", op->lineage.created);
    if (op->lineage.network)
        value_set_int(map, "network", op->lineage.network);
    value_set(map, "object", object);
    if (op->bases_n) {
        struct value *bases = value_set(map, "bases", value_list());
        for (size_t i = 0; i < op->bases_n; i++)
            value_add(bases, value_text(ID_TEXT(&op->bases[i])));
    }
    return map;
}

static int op_limit(struct err *e, const char *noun, size_t max)
{
    return err_set(e, ERR_LIMIT, what("an operation of the change has too many %s", noun),
        why("the limit is %zu", max), NULL);
}

/* --- reading: everything is hostile --- */

static int change_syntax(struct err *e, const char *reason)
{
    return err_set(e, ERR_SYNTAX, what("malformed change"), reason, NULL);
}

static int header_decode(
    const uint8_t *p, size_t n, struct change *c, size_t *ret_ops_n, struct err *e)
{
    struct unpack u = {p, n, false};
    if (!unpack_array_of(&u, 11))
        return change_syntax(e, "the header is not a list of 11 elements");
    uint64_t format = unpack_uint(&u);
    if (!u.bad && format != CHANGE_FORMAT)
        return err_set(e, ERR_SYNTAX,
            what("the change has format %llu", (unsigned long long)format),
            why("this version of kar supports format %d", CHANGE_FORMAT),
            fix("install the version of kar that the other nodes run"));
    unpack_id(&u, c->cluster.b, sizeof(c->cluster.b));
    unpack_id(&u, c->origin.b, sizeof(c->origin.b));
    c->stream = unpack_uint(&u);
    c->seq = unpack_uint(&u);
    unpack_id(&u, c->prev.b, sizeof(c->prev.b));
    c->hlc = unpack_uint(&u);
    c->author = unpack_text(&u, CHANGE_AUTHOR_MAX);
    c->message = unpack_text(&u, CHANGE_MESSAGE_MAX);
    uint64_t ops_n = unpack_uint(&u);
    unpack_id(&u, c->root, sizeof(c->root));
    if (!unpack_end(&u))
        return change_syntax(e, "a header field has the wrong type");
    if (c->seq == 0)
        return change_syntax(e, "the sequence number is 0");
    if (ops_n > CHANGE_OPS_MAX)
        return err_set(e, ERR_LIMIT, what("a change has too many operations"),
            why("the limit is %d", CHANGE_OPS_MAX), NULL);
    *ret_ops_n = (size_t)ops_n;
    return 0;
}

static int bases_decode(const struct value *v, struct op *op, struct err *e)
{
    if (!v)
        return 0;
    if (!value_is(v, VALUE_LIST) || v->n == 0)
        return change_syntax(e, "the bases of an operation are not a list");
    if (v->n > CHANGE_BASES_MAX)
        return op_limit(e, "bases", CHANGE_BASES_MAX);
    op->bases = mem_alloc(v->n * sizeof(*op->bases));
    op->bases_n = v->n;
    for (size_t i = 0; i < v->n; i++)
        if (!value_is(v->v[i], VALUE_TEXT) || hex_decode(v->v[i]->s, op->bases[i].b, ID_BYTES) < 0)
            return change_syntax(e, "a base of an operation is not a revision");
    return 0;
}

static int claims_decode(const struct value *v, struct op *op, struct err *e)
{
    if (!v)
        return 0;
    if (!value_is(v, VALUE_INT) || (v->i != OP_CLAIMS_WAITS && v->i != OP_CLAIMS_PROVISIONAL))
        return change_syntax(e, "an operation has an invalid claim mode");
    op->claims = (enum op_claims)v->i;
    return 0;
}

/* A delete names its object by id, kind and name. */
static int deleted_decode(const struct value *v, struct object **ret_object, struct err *e)
{
    const char *kind_name = value_get_text(v, "kind"), *name = value_get_text(v, "name");
    const char *id = value_get_text(v, "id");
    object_id object;
    size_t name_n = name ? strlen(name) : 0;
    if (!kind_name || name_n == 0 || name_n > OBJECT_NAME_MAX || !utf8_printable(name, name_n) ||
        !id || hex_decode(id, object.b, ID_BYTES) < 0 || ID_IS_ZERO(&object))
        return change_syntax(e, "a delete does not identify its object by id, kind and name");
    const struct kind_info *kind = schema_kind(kind_name);
    if (!kind)
        return err_set(e, ERR_KIND_UNKNOWN, what("there is no kind %.32s", kind_name),
            why("the change comes from a newer version of kar"),
            fix("install the version of kar that the other nodes run"));
    struct object *o = MEM_NEW(struct object);
    o->id = object;
    o->kind = kind->kind;
    o->name = mem_strdup(name);
    *ret_object = o;
    return 0;
}

static int op_from_value(const struct value *v, struct op *op, struct err *e)
{
    const struct value *object = value_get(v, "object");
    int64_t type = value_get_int(v, "op", 0);
    if (!value_is(object, VALUE_MAP) || (type != OP_PUT && type != OP_DELETE))
        return change_syntax(e, "an operation is neither a put nor a delete of an object");
    op->type = (enum op_type)type;
    int r = bases_decode(value_get(v, "bases"), op, e);
    if (r == 0)
        r = claims_decode(value_get(v, "claims"), op, e);
    if (r < 0)
        return r;
    if (value_is(value_get(v, "confirm"), VALUE_MAP))
        op->confirm = value_clone(value_get(v, "confirm"));
    if (value_is(value_get(v, "reserve"), VALUE_MAP))
        op->reserve = value_clone(value_get(v, "reserve"));
    if (value_is(value_get(v, "request"), VALUE_MAP))
        op->request = value_clone(value_get(v, "request"));
    op->forced = value_get_bool(v, "forced", false);
    if (op->type == OP_DELETE) {
        r = deleted_decode(object, &op->object, e);
        if (r == 0 && op->object->kind == KIND_PORT &&
            value_is(value_get(v, "api_token"), VALUE_MAP))
            op->api_token = value_clone(value_get(v, "api_token"));
        return r;
    }
    op->lineage = (struct lineage){
        .created = value_get_int(v, "created", 0), .network = value_get_int(v, "network", 0)};
    const struct value *id = value_get(object, "id");
    r = object_from_value(object, &op->object, e);
    if (r == 0 && id && ID_IS_ZERO(&op->object->id))
        r = change_syntax(e, "an object has a zero id");
    return r;
}

/* Only the canonical form is taken: whoever encodes it again has the same bytes. */
static int op_decode(const uint8_t *p, size_t n, struct op *op, size_t *values, struct err *e)
{
    struct value_view v;
    int r = value_view_msgpack(p, n, &v, e);
    if (r < 0)
        return r;
    *values += v.values;
    if (*values > CHANGE_VALUES_MAX)
        r = op_limit(e, "values, including those of earlier operations", CHANGE_VALUES_MAX);
    else
        r = op_from_value(v.root, op, e);
    value_view_done(&v);
    return r;
}

/* What every other node would refuse is refused here: it is read back as they would. */
int change_op_encode(const struct op *op, struct buf *ret, size_t *values, struct err *e)
{
    assert(op->object && (op->type == OP_PUT || op->type == OP_DELETE));
    if (op->bases_n > CHANGE_BASES_MAX)
        return op_limit(e, "bases", CHANGE_BASES_MAX);
    size_t before = ret->n;
    struct value *v = op_to_value(op);
    value_to_msgpack(v, ret);
    value_free(v);
    if (ret->n - before > CHANGE_OP_BYTES_MAX)
        return op_limit(e, "bytes", CHANGE_OP_BYTES_MAX);
    struct op back = {0};
    int r = op_decode(ret->p + before, ret->n - before, &back, values, e);
    object_free(back.object);
    free(back.bases);
    value_free(back.confirm);
    value_free(back.api_token);
    value_free(back.reserve);
    value_free(back.request);
    return r;
}

static int ops_decode(struct unpack *u, struct change *c, size_t ops_n, struct err *e)
{
    size_t values = 0;
    const uint8_t *first = u->p;
    c->raws = mem_dup(u->p, u->n);
    c->ops = mem_alloc(ops_n * sizeof(*c->ops));
    c->ops_cap = ops_n;
    for (size_t i = 0; i < ops_n; i++) {
        yield();
        size_t n = 0;
        const uint8_t *p = unpack_bin(u, CHANGE_OP_BYTES_MAX, &n);
        if (!p)
            return change_syntax(e, "an operation is missing or too long");
        int r = op_decode(p, n, change_add(c), &values, e);
        if (r < 0)
            return r;
        c->ops[i].raw = c->raws + (p - first);
        c->ops[i].raw_n = n;
        if (c->ops[i].claims != c->ops[0].claims)
            return change_syntax(e, "only some of the operations wait for the ledger");
    }
    return 0;
}

/* One note behind the change for each of its operations. */
static int notes_decode(struct unpack *u, struct change *c, size_t ops_signed, struct err *e)
{
    c->notes = mem_alloc(c->ops_n * sizeof(*c->notes));
    c->ops_signed = ops_signed;
    for (size_t i = 0; i < c->ops_n; i++) {
        struct op_note *note = &c->notes[i];
        uint64_t index = unpack_uint(u);
        u->bad |= index >= ops_signed || (i && index <= c->notes[i - 1].index);
        note->index = (uint32_t)index;
        note->live = unpack_bool(u);
        note->created = unpack_uint(u);
        unpack_id(u, note->created_by.b, ID_BYTES);
        c->ops[i].note = note;
        value_free(c->ops[i].confirm);
        value_free(c->ops[i].reserve);
        c->ops[i].confirm = c->ops[i].reserve = NULL;
    }
    return unpack_end(u) ? 0 : change_syntax(e, "the notes of the operations are malformed");
}

static int whole_check(const struct unpack *u, const struct change *c, struct err *e)
{
    uint8_t root[HASH_BYTES];
    if (!unpack_end(u))
        return change_syntax(e, "there is data after the last operation");
    change_root(c, root);
    if (memcmp(root, c->root, HASH_BYTES) != 0)
        return change_syntax(e, "the operations do not match the hash in the header");
    return 0;
}

static int change_decode_into(struct change *c, struct unpack *u, bool remnant, struct err *e)
{
    size_t header_n = 0, ops_n = 0;
    unpack_array_of(u, 3);
    const uint8_t *header = unpack_bin(u, CHANGE_HEADER_MAX, &header_n);
    unpack_id(u, c->signature, sizeof(c->signature));
    size_t listed = unpack_array(u, CHANGE_OPS_MAX);
    if (u->bad)
        return change_syntax(e, "the frame is malformed or has too many operations");
    int r = header_decode(header, header_n, c, &ops_n, e);
    if (r < 0)
        return r;
    if ((ops_n != listed && !remnant) || listed == 0)
        return change_syntax(e, "the number of operations does not match the header");
    r = ops_decode(u, c, listed, e);
    if (r == 0)
        r = remnant ? notes_decode(u, c, ops_n, e) : whole_check(u, c, e);
    if (r == 0)
        change_derive(c);
    return r;
}

static int decode(const uint8_t *p, size_t n, bool remnant, struct change **ret, struct err *e)
{
    if (n > (remnant ? REMNANT_BYTES_MAX : CHANGE_BYTES_MAX))
        return err_set(e, ERR_LIMIT, what("a change of %zu bytes is too large", n),
            why("the limit is %d", CHANGE_BYTES_MAX), NULL);
    struct change *c = MEM_NEW(struct change);
    int r = change_decode_into(c, &(struct unpack){p, n, false}, remnant, e);
    if (r < 0)
        change_free(c);
    else
        *ret = c;
    return r;
}

int change_decode(const uint8_t *p, size_t n, struct change **ret_change, struct err *e)
{
    return decode(p, n, false, ret_change, e);
}

int remnant_decode(const uint8_t *p, size_t n, struct change **ret_change, struct err *e)
{
    return decode(p, n, true, ret_change, e);
}

int change_ids(const uint8_t *p, size_t n, change_id *ret_id, change_id *ret_prev)
{
    struct unpack u = {p, n, false};
    size_t header_n = 0, ops_n;
    struct change *c = MEM_NEW(struct change);
    unpack_array_of(&u, 3);
    const uint8_t *header = unpack_bin(&u, CHANGE_HEADER_MAX, &header_n);
    int r = u.bad ? -ERR_SYNTAX : header_decode(header, header_n, c, &ops_n, NULL);
    if (r == 0) {
        crypto_digest(ret_id->b, sizeof(ret_id->b), header, header_n);
        *ret_prev = c->prev;
    }
    change_free(c);
    return r;
}

int change_peek(
    const uint8_t *p, size_t n, size_t index, const object_id *object, struct change **ret_change)
{
    static const char of_node[] = "\xa4kind\xa4node"; /* msgpack has one form only */
    struct unpack u = {p, n, false};
    size_t header_n = 0, ops_n, values = 0;
    struct change *c = MEM_NEW(struct change);
    unpack_array_of(&u, 3);
    const uint8_t *header = unpack_bin(&u, CHANGE_HEADER_MAX, &header_n);
    unpack_id(&u, c->signature, sizeof(c->signature));
    size_t listed = unpack_array(&u, CHANGE_OPS_MAX);
    int r = index < listed ? header_decode(header, header_n, c, &ops_n, NULL) : -ERR_SYNTAX;
    for (size_t i = 0; r == 0 && i < listed; i++) {
        size_t op_n = 0;
        const uint8_t *op = unpack_bin(&u, CHANGE_OP_BYTES_MAX, &op_n);
        if (!op)
            r = -ERR_SYNTAX;
        else if (i == 0 || i == index || memmem(op, op_n, of_node, sizeof(of_node) - 1))
            r = op_decode(op, op_n, change_add(c), &values, NULL);
        if (r == 0 && i == index)
            c->ops[c->ops_n - 1].object->id = *object;
    }
    if (r < 0) {
        change_free(c);
        return r;
    }
    crypto_digest(c->id.b, sizeof(c->id.b), header, header_n);
    *ret_change = c;
    return 0;
}
