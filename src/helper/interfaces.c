/* interfaces.c: the text of interfaces(5), with some interfaces disabled.
 *
 *     auto lo eth0                 #kar-added# auto lo
 *                                  auto lo
 *                                  #kar-disabled# auto lo eth0
 *     iface eth0 inet dhcp         #kar-disabled# iface eth0 inet dhcp */
#include "helper/interfaces.h"

#include <stdlib.h>
#include <string.h>

#include "base/ifupdown.h"
#include "base/mem.h"

static const char DISABLED[] = "#kar-disabled# ";
static const char ADDED[] = "#kar-added# "; /* a copy of the next line */

void interfaces_notes_done(struct interfaces_notes *n)
{
    strings_done(&n->sources);
    strings_done(&n->links);
    strings_done(&n->warnings);
}

/* An added line that the operator has edited stays. */
static void restore(const char *text, struct buf *ret)
{
    for (size_t n; *text; text += n) {
        n = text_line_bytes(text);
        if (text_starts(text, ADDED)) {
            size_t copy = n - strlen(ADDED);
            n += strncmp(text + strlen(ADDED), text + n, copy) == 0 ? copy : 0;
            continue;
        }
        size_t mark = text_starts(text, DISABLED) ? strlen(DISABLED) : 0;
        buf_add(ret, text + mark, n - mark);
    }
}

struct line { /* with its continuation lines */
    const char *text;
    size_t bytes;
    unsigned number;
    struct strings words; /* none in a comment */
};

static void line_read(const char *text, struct line *ret)
{
    struct buf joined = BUF_INIT;
    bool more = text[strspn(text, " \t")] != '#';
    ret->text = text;
    ret->bytes = more ? 0 : text_line_bytes(text);
    while (more) {
        const char *p = text + ret->bytes;
        size_t n = strcspn(p, "\n");
        more = n > 0 && p[n - 1] == '\\' && p[n] == '\n';
        buf_add(&joined, p, n - more);
        ret->bytes += text_line_bytes(p);
    }
    strings_split(&ret->words, buf_cstr(&joined));
    buf_done(&joined);
}

static bool is_one_of(const char *word, const char *const *list)
{
    for (; *list; list++)
        if (strcmp(word, *list) == 0)
            return true;
    return false;
}
#define IS(word, ...) is_one_of(word, (const char *const[]){__VA_ARGS__, NULL})

struct editor {
    const char *original;
    const struct strings *links;
    struct buf *out;
    struct interfaces_notes *notes;
    bool in_disabled_stanza;
};

/* "eth0", its alias "eth0:1", or "eth0=home". */
static bool names_link(struct editor *ed, const char *word)
{
    char *link = mem_strndup(word, strcspn(word, ":="));
    bool named = strings_has(ed->links, link);
    if (named)
        strings_add(&ed->notes->links, link);
    free(link);
    return named;
}

static void disable(struct editor *ed, const struct line *l)
{
    for (size_t at = 0, n; at < l->bytes; at += n) {
        n = text_line_bytes(l->text + at);
        buf_add_str(ed->out, DISABLED);
        buf_add(ed->out, l->text + at, n);
    }
}

static void warn(struct editor *ed, const struct line *l, const char *effect)
{
    char *text = mem_printf(
        "line %u: \"%s\" %s", l->number, text_quote(l->text, l->bytes).s, effect);
    strings_add(&ed->notes->warnings, text);
    free(text);
}

/* "ip link set [dev] eth0 up mtu 9000", from word `i` on, which follows "set". */
static bool sets_mtu_or_up(const struct editor *ed, const struct strings *w, size_t i)
{
    i += i < w->n && IS(w->v[i], "dev");
    if (i + 1 >= w->n || !strings_has(ed->links, w->v[i]))
        return false;
    for (i++; i < w->n; i++)
        if (!IS(w->v[i], "up") && !(IS(w->v[i], "mtu") && ++i < w->n))
            return false;
    return true;
}

static bool enables_forwarding(const char *program, const struct strings *w)
{
    struct buf b = BUF_INIT;
    for (size_t i = 2; i < w->n; i++)
        buf_add_str(&b, IS(w->v[i], "-w", "-q", "-qw") ? "" : w->v[i]);
    bool does = IS(program, "echo")
                    ? IS(buf_cstr(&b), "1>/proc/sys/net/ipv4/ip_forward",
                          "1>/proc/sys/net/ipv6/conf/all/forwarding")
                    : IS(program, "sysctl") && IS(buf_cstr(&b), "net.ipv4.ip_forward=1",
                                                   "net.ipv6.conf.all.forwarding=1");
    buf_done(&b);
    return does;
}

/* The routes, rules, addresses and settings that such a command made are read from the kernel. */
static bool is_imported(const struct editor *ed, const struct strings *w)
{
    const char *slash = strrchr(w->v[1], '/'), *program = slash ? slash + 1 : w->v[1];
    size_t object = w->n > 2 && IS(w->v[2], "-4", "-6") ? 3 : 2;
    for (size_t i = 0; i < w->n; i++)
        if (strpbrk(w->v[i], ";&`"))
            return false;
    if (IS(program, "ip") && w->n > 3 && IS(w->v[2], "link") && IS(w->v[3], "set"))
        return sets_mtu_or_up(ed, w, 4);
    return IS(program, "route") || enables_forwarding(program, w) ||
           (IS(program, "ip") && w->n > object &&
               IS(w->v[object], "route", "ro", "r", "rule", "ru", "address", "addr", "a"));
}

static void check_option(struct editor *ed, const struct line *l)
{
    static const char *const unmatched[] = {
        "wpa-", "wireless-", "ethtool-", "ethernet-", "offload-", "link-", "ovs", "vrf", "vxlan-"};
    const char *option = l->words.v[0];
    if (IS(option, "pre-up", "up", "post-up") && l->words.n > 1 && !is_imported(ed, &l->words))
        warn(ed, l, "will no longer run at boot");
    for (size_t i = 0; i < ARRAY_LEN(unmatched); i++)
        if (text_starts(option, unmatched[i]))
            warn(ed, l, "will no longer be applied at boot");
}

/* "auto lo eth0". false: it names none of the links. */
static bool edit_list(struct editor *ed, const struct line *l)
{
    struct strings kept = {0};
    struct buf rest = BUF_INIT;
    for (size_t i = 1; i < l->words.n; i++) {
        if (ed->links->n && strchr(l->words.v[i], '/'))
            warn(ed, l, "selects interfaces by a pattern, and may still bring these up");
        if (!names_link(ed, l->words.v[i]))
            strings_add(&kept, l->words.v[i]);
    }
    bool edited = kept.n + 1 < l->words.n;
    strings_join(&kept, " ", &rest);
    if (edited && kept.n) /* before the original, which may lack its newline */
        buf_printf(ed->out, "%s%s%s\n%s%s\n", ADDED, l->words.v[0], buf_cstr(&rest), l->words.v[0],
            buf_cstr(&rest));
    if (edited)
        disable(ed, l);
    strings_done(&kept);
    buf_done(&rest);
    return edited;
}

static void note_sources(struct editor *ed, const struct strings *w)
{
    for (size_t i = 1; i < w->n; i++) {
        char *pattern = mem_printf("%s%s", w->v[i], IS(w->v[0], "source") ? "" : "/*");
        strings_add(&ed->notes->sources, pattern);
        free(pattern);
    }
}

/* Such a stanza configures nothing, and Proxmox VE needs it to list the bridge. */
static bool is_idle_placeholder(const struct editor *ed, const struct line *l)
{
    char starter[IFUPDOWN_STARTER_BYTES];
    return strings_has(ed->links, l->words.v[1]) && ifupdown_is_placeholder(l->text) &&
           !ifupdown_starts(ed->original, l->words.v[1], starter);
}

/* false: the line stays as it is. */
static bool edit_line(struct editor *ed, const struct line *l)
{
    const char *keyword = l->words.v[0];
    if (IS(keyword, "auto", "no-auto-down", "no-scripts") || text_starts(keyword, "allow-")) {
        ed->in_disabled_stanza = false;
        return edit_list(ed, l);
    }
    if (IS(keyword, "source", "source-directory", "source-dir"))
        note_sources(ed, &l->words);
    if (IS(keyword, "source", "source-directory", "source-dir", "mapping", "rename", "vlan"))
        ed->in_disabled_stanza = false;
    else if (IS(keyword, "iface"))
        ed->in_disabled_stanza = l->words.n > 1 && !is_idle_placeholder(ed, l) &&
                                 names_link(ed, l->words.v[1]);
    if (!ed->in_disabled_stanza)
        return false;
    check_option(ed, l);
    disable(ed, l);
    return true;
}

void interfaces_edit(const char *text, const struct strings *links, struct buf *ret,
    struct interfaces_notes *ret_notes)
{
    struct editor ed = {.links = links, .out = ret, .notes = ret_notes};
    struct buf original = BUF_INIT;
    struct line l = {.number = 1};
    restore(text, &original);
    ed.original = buf_cstr(&original);
    for (const char *p = ed.original; *p; p += l.bytes) {
        line_read(p, &l);
        if (l.words.n == 0 || !edit_line(&ed, &l))
            buf_add(ret, p, l.bytes);
        for (size_t i = 0; i < l.bytes; i++)
            l.number += p[i] == '\n';
        strings_done(&l.words);
    }
    buf_done(&original);
}
