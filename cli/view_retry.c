/* view_retry.c: the answer to `node retry`. */
#include "cli/view_change.h"

static void print_retried(struct screen *s, const struct value *result)
{
    const struct value *objects = value_get(result, "objects");
    const char *node = value_get_text(result, "node");

    node = node ? node : "?";
    if (!value_is(objects, VALUE_LIST) || objects->n == 0) {
        screen_printf(s, "nothing to retry: %s has no rolled-back change\n", node);
        return;
    }
    screen_printf(s, "%s is reapplying:\n", node);
    for (size_t i = 0; i < objects->n; i++) {
        struct buf title = BUF_INIT;
        thing_to_title(objects->v[i], &title);
        screen_printf(s, "  %s\n", buf_cstr(&title));
        buf_done(&title);
    }
    screen_printf(s, "to see the result: karctl status\n");
}

const struct view view_retried = {.print = print_retried};
