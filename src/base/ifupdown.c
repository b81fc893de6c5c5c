/* ifupdown.c: see ifupdown.h. The formats are those of ifupdown 0.8, ifupdown2 3.0 and Proxmox VE's
 * parser (pve-common 9.2, PVE/Network/Interfaces.pm). */
#include "base/ifupdown.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

/* Proxmox VE takes any value of bridge-vlan-aware for "yes", so the line is omitted instead of
 * "no". Debian's ifupdown2 accepts "yes" in one stanza only, and ignores every later bridge that
 * has it; it does not count "on". The GUI shows a comment that follows the options. */
void ifupdown_placeholder(const char *bridge, bool vlan_aware, unsigned mtu, struct buf *ret)
{
    buf_printf(ret, "iface %s inet manual\n\tbridge-ports none\n", bridge);
    if (vlan_aware)
        buf_add_str(ret, "\tbridge-vlan-aware on\n\tbridge-vids 2-4094\n");
    buf_printf(ret, "\tmtu %u\n#Managed by kar. Leave Autostart off.\n", mtu);
}

/* --- lines and words -------------------------------------------------------------------------- */

enum { WORD_BYTES = 48 }; /* longer words are cut; names and keywords are much shorter */

static bool is_continuation(const char *p)
{
    return p[0] == '\\' && p[1] == '\n';
}

/* false at the end of the line, where `*cursor` then stays. */
static bool word_next(const char **cursor, char ret[static WORD_BYTES])
{
    const char *p = *cursor;
    size_t n = 0;
    while (is_continuation(p += strspn(p, " \t\r")))
        p += 2;
    for (; *p && !strchr(" \t\r\n", *p) && !is_continuation(p); p++)
        if (n < WORD_BYTES - 1)
            ret[n++] = *p;
    ret[n] = '\0';
    *cursor = p;
    return n > 0;
}

struct line {
    const char *start, *words; /* words: those after the keyword */
    char keyword[WORD_BYTES];  /* with '-' for '_', which both programs accept */
};

/* Skips comments and empty lines. */
static bool line_next(const char **cursor, struct line *ret)
{
    char word[WORD_BYTES];
    for (const char *p = *cursor; *p; p += *p == '\n') {
        ret->start = p;
        if (!word_next(&p, ret->keyword) || ret->keyword[0] == '#') {
            p += strcspn(p, "\n");
            continue;
        }
        for (char *c = ret->keyword; (c = strchr(c, '_'));)
            *c = '-';
        ret->words = p;
        while (word_next(&p, word))
            continue;
        *cursor = p;
        return true;
    }
    return false;
}

static bool is(const char *word, const char *wanted)
{
    return strcmp(word, wanted) == 0;
}

static bool has_prefix(const char *word, const char *prefix)
{
    return strncmp(word, prefix, strlen(prefix)) == 0;
}

static bool is_start_list(const char *keyword)
{
    return is(keyword, "auto") || has_prefix(keyword, "allow-");
}

/* --- stanzas ---------------------------------------------------------------------------------- */

static bool ends_stanza(const char *keyword)
{
    return is_start_list(keyword) || has_prefix(keyword, "source") || is(keyword, "iface") ||
           is(keyword, "mapping") || is(keyword, "rename") || is(keyword, "no-auto-down") ||
           is(keyword, "no-scripts");
}

/* When it rewrites the file, Proxmox VE adds bridge-stp and bridge-fd. */
bool ifupdown_is_placeholder(const char *stanza)
{
    char word[WORD_BYTES];
    struct line l;
    bool is_bridge = false;
    if (!line_next(&stanza, &l))
        return false;
    for (int i = 0; word_next(&l.words, word); i++)
        if (i == 2 && !is(word, "manual")) /* NAME FAMILY METHOD */
            return false;
    while (line_next(&stanza, &l) && !ends_stanza(l.keyword)) {
        if (!has_prefix(l.keyword, "bridge-") && !is(l.keyword, "mtu"))
            return false;
        while (is(l.keyword, "bridge-ports") && word_next(&l.words, word))
            if (!(is_bridge = is(word, "none")))
                return false;
    }
    return is_bridge;
}

const char *ifupdown_next_stanza(const char **text, const char *name)
{
    char word[WORD_BYTES];
    for (struct line l; line_next(text, &l);)
        if (is(l.keyword, "iface") && word_next(&l.words, word) && is(word, name))
            return l.start;
    return NULL;
}

bool ifupdown_stanza_has(const char *stanza, const char *value)
{
    char word[WORD_BYTES];
    struct line l;
    for (bool first = true; line_next(&stanza, &l) && (first || !ends_stanza(l.keyword));
         first = false)
        while (word_next(&l.words, word))
            if (has_prefix(word, value) && strchr("/", word[strlen(value)])) /* or NUL */
                return true;
    return false;
}

bool ifupdown_stanza_stops_forwarding(const char *stanza)
{
    char word[WORD_BYTES];
    struct line l;
    for (bool first = true; line_next(&stanza, &l) && (first || !ends_stanza(l.keyword));
         first = false) {
        if (memmem(l.words, (size_t)(stanza - l.words), "forwarding", strlen("forwarding")))
            return true;
        if (is(l.keyword, "ip-forward") && word_next(&l.words, word) && !is(word, "on") &&
            !is(word, "yes") && !is(word, "1"))
            return true;
    }
    return false;
}

/* --- what starts an interface ----------------------------------------------------------------- */

/* "br0", its VLAN "br0.10" or its alias "br0:1". */
static bool depends_on(const char *word, const char *name)
{
    return has_prefix(word, name) && strchr(".:=", word[strlen(name)]); /* which finds NUL too */
}

/* ifupdown has the pattern "/br*"; ifupdown2 has "all" and the range "br[1-12]", of which only the
 * prefix is compared. */
static bool selects(const char *word, const char *name)
{
    char pattern[WORD_BYTES];
    size_t prefix = strcspn(word, "[");
    if (word[0] != '/')
        return is(word, "all") || (word[prefix] && strncmp(word, name, prefix) == 0);
    snprintf(pattern, sizeof(pattern), "%.*s", (int)strcspn(word + 1, "/="), word + 1);
    return fnmatch(pattern, name, 0) == 0;
}

/* ifupdown2 starts the lower interfaces of one that it starts. */
static bool names_lower_interfaces(const char *keyword)
{
    return is(keyword, "vlan-raw-device") || is(keyword, "bridge-ports") ||
           is(keyword, "bond-slaves") || is(keyword, "ovs-ports") || is(keyword, "vxlan-physdev");
}

bool ifupdown_starts(
    const char *text, const char *name, char ret_starter[static IFUPDOWN_STARTER_BYTES])
{
    char word[WORD_BYTES];
    for (struct line l; line_next(&text, &l);) {
        bool list = is_start_list(l.keyword);
        while ((list || names_lower_interfaces(l.keyword)) && word_next(&l.words, word)) {
            if (!depends_on(word, name) && !(list && selects(word, name)))
                continue;
            snprintf(ret_starter, IFUPDOWN_STARTER_BYTES, "%.24s %.32s", l.keyword, word);
            return true;
        }
    }
    return false;
}
