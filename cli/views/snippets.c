/* snippets.c: see snippets.h. */
#include "cli/views/snippets.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static const struct snippet {
    const char *name;   /* after --for */
    const char *member; /* of `live` */
    const char *title;  /* in `show`; NULL: it has no section there */
    const char *of;     /* the objects that have it */
} snippets[] = {
    {"libvirt", "libvirt", "libvirt domain XML",
        "switches, overlays, and ports of type tap, existing or vhost-user"},
    {"libvirt-interface", "libvirt_interface", NULL,
        "switches, overlays, and ports of type tap, existing or vhost-user"},
    {"proxmox", "proxmox", "Proxmox VE stanza for /etc/network/interfaces",
        "switches and overlays that kar created"},
    {"qemu", "qemu", NULL, "ports of type tap or vhost-user"},
    {"qemu-9.2", "qemu_9_2", NULL, "ports of type tap or vhost-user"},
};

const char *const *snippet_names(void)
{
    static const char *names[ARRAY_LEN(snippets) + 1];

    for (size_t i = 0; i < ARRAY_LEN(snippets); i++)
        names[i] = snippets[i].name;
    return names;
}

/* Keeps the line ends and the indentation, but no other control character. */
static void print_lines(struct screen *s, const char *indent, const char *text)
{
    while (*text) {
        size_t tabs = strspn(text, "\t"), n = strcspn(text, "\n");
        char *line = mem_strndup(text, n);
        text_make_printable(line + tabs);
        screen_printf(s, "%s%s\n", n ? indent : "", line);
        free(line);
        text += n + (text[n] == '\n');
    }
}

/* The index of the first node with this text. */
static size_t first_with(const struct value *live, const char *member, const char *text)
{
    for (size_t i = 0; i < live->n; i++) {
        const char *other = value_get_text(live->v[i], member);
        if (other && (!text || strcmp(other, text) == 0))
            return i;
    }
    return live->n;
}

static void print_section(struct screen *s, const struct snippet *x, const struct value *live)
{
    size_t first = first_with(live, x->member, NULL);

    for (size_t i = first; i < live->n; i++) {
        const char *text = value_get_text(live->v[i], x->member);
        if (!text || first_with(live, x->member, text) != i)
            continue;
        char *node = mem_strdup(live->keys[i]);
        text_make_printable(node);
        screen_printf(s, "\n");
        screen_style(
            s, STYLE_STRONG, "%s%s%s", x->title, i == first ? "" : " on ", i == first ? "" : node);
        screen_style(s, STYLE_DIM, " (alone: --for %s)\n", x->name);
        print_lines(s, "  ", text);
        free(node);
    }
}

void snippets_print(struct screen *s, const struct value *object)
{
    const struct value *live = value_get(object, "live");

    for (size_t i = 0; value_is(live, VALUE_MAP) && i < ARRAY_LEN(snippets); i++)
        if (snippets[i].title)
            print_section(s, &snippets[i], live);
}

const char *snippet_vhost_net_advice(const struct value *live)
{
    const char *state = value_get_text(live, "vhost_net");

    if (state && strcmp(state, "missing") == 0)
        return "the host has no /dev/vhost-net; load the module vhost_net for faster guests";
    if (state && strcmp(state, "denied") == 0)
        return "the port's user may not open /dev/vhost-net; add the user to its group, usually "
               "kvm, for faster guests";
    return NULL;
}

int snippet_print(struct screen *s, struct screen *notes, const struct value *object,
    const char *name, struct err *e)
{
    const struct value *live = value_get(object, "live");
    const char *kind = value_get_text(object, "kind"), *called = value_get_text(object, "name");
    const struct snippet *x = snippets;

    while (x < snippets + ARRAY_LEN(snippets) - 1 && strcmp(x->name, name) != 0)
        x++;
    size_t i = value_is(live, VALUE_MAP) ? first_with(live, x->member, NULL) : 0;
    if (!value_is(live, VALUE_MAP) || i == live->n)
        return err_set(e, ERR_NOT_FOUND,
            what("%s %s has no configuration for %s", kind ? kind : "object", called ? called : "?",
                name),
            why("only %s have one, once they exist on a node", x->of),
            fix("run the command without --for, and check the type and the state"));
    print_lines(s, "", value_get_text(live->v[i], x->member));
    const char *advice = snippet_vhost_net_advice(live->v[i]);
    if (advice && strncmp(x->name, "qemu", strlen("qemu")) == 0)
        screen_printf(notes, "note: vhost=on is left out: %s\n", advice);
    return 0;
}
