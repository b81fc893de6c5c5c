/* confirm_mark.c: see confirm_mark.h. */
#include "intent/history/confirm_mark.h"

static const char *const texts[CONFIRM_ACTIONS] = {
    [CONFIRM_REQUEST] = "request",
    [CONFIRM_KEEP] = "keep",
    [CONFIRM_PROLONG] = "prolong",
    [CONFIRM_BACK] = "put-back",
    [CONFIRM_MERGE] = "merge",
};

const char *confirm_action_text(enum confirm_action action)
{
    return texts[action];
}

enum confirm_action confirm_action_parse(const char *text)
{
    for (int i = CONFIRM_REQUEST; text && i < CONFIRM_ACTIONS; i++)
        if (strcmp(text, texts[i]) == 0)
            return (enum confirm_action)i;
    return CONFIRM_NONE;
}

enum confirm_action confirm_action_of(const struct change *c, change_id *ret_of)
{
    const struct value *mark = c->ops_n ? c->ops[0].confirm : NULL;
    enum confirm_action action = confirm_action_parse(value_get_text(mark, "action"));
    const char *of = value_get_text(mark, "change");
    if (action == CONFIRM_REQUEST)
        *ret_of = c->id;
    else if (!of || hex_decode(of, ret_of->b, sizeof(ret_of->b)) < 0)
        return CONFIRM_NONE;
    return action;
}

struct value *confirm_mark(struct change *c, enum confirm_action action, const change_id *of)
{
    /* Unlike a put of a real object, this can be in conflict with no other edit. */
    if (c->ops_n == 0) {
        object_id id;
        memcpy(id.b, of->b, ID_BYTES);
        change_add_delete(c, &id, KIND_PORT, "(confirmation)", NULL, 0);
    }
    struct value *mark = c->ops[0].confirm = value_map();
    value_set_text(mark, "action", texts[action]);
    value_set_text(mark, "change", ID_TEXT(of));
    return mark;
}

bool op_is_placeholder(const struct op *op)
{
    return (op->confirm || op->reserve) && op->type == OP_DELETE && op->object->kind == KIND_PORT &&
           op->bases_n == 0;
}
