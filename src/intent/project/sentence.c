/* sentence.c: see intent/project/sentence.h. */
#include "intent/project/sentence.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_exit.h"
#include "intent/project/settings.h"
#include "intent/project/spec.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"

enum { WORD_BYTES = 2 * QUALIFIED_BYTES };

/* --- words ------------------------------------------------------------------------------------ */

static bool is_word_byte(char c)
{
    return c != '\0' && strchr(LETTERS DIGITS "._:/-", c) != NULL;
}

static bool is_address(const char *word)
{
    return ip_parse(word, &(struct ip){0}) == 0 || prefix_parse(word, &(struct prefix){0}) == 0 ||
           (strchr(word, ':') && mac_parse(word, &(struct mac){0}) == 0);
}

/* The length of the word at the start of `text`: an address, or else text up to a separator. */
static size_t word_at(const char *text, char ret[WORD_BYTES])
{
    size_t n = 0;
    while (n < WORD_BYTES - 1 && is_word_byte(text[n]))
        n++;
    memcpy(ret, text, n);
    ret[n] = '\0';
    while (n > 0 && !is_address(ret) && strchr(".:/-", ret[n - 1]))
        ret[--n] = '\0';
    if (!is_address(ret))
        ret[n = strcspn(ret, ":/")] = '\0';
    return n;
}

static void add_gateway(struct map *words, const struct prefix *gateway)
{
    map_set_str(words, prefix_format(gateway, (char[PREFIX_TEXT]){0}), words);
    map_set_str(words, ip_format(&gateway->ip, (char[IP_TEXT]){0}), words);
}

/* A subnet implies the gateway that it would get. */
static void add_word(struct map *words, const char *word)
{
    struct prefix p;
    if (words->n >= PROJECT_WORDS_MAX)
        return;
    map_set_str(words, word, words);
    bool is_prefix = prefix_parse(word, &p) == 0;
    if (is_prefix || ip_parse(word, &p.ip) == 0)
        map_set_str(words, ip_format(&p.ip, (char[IP_TEXT]){0}), words);
    if (is_prefix && p.len < ip_bits(&p.ip)) {
        p = prefix_network(&p);
        p.ip.b[ip_bits(&p.ip) / 8 - 1] |= 1;
        add_gateway(words, &p);
    }
}

static void add_text(struct map *words, const char *text)
{
    char word[WORD_BYTES];
    while (*text) {
        size_t n = word_at(text, word);
        if (n > 0)
            add_word(words, word);
        text += n ? n : 1;
    }
}

void project_words_add(struct map *words, const struct value *v)
{
    if (value_is(v, VALUE_TEXT))
        add_text(words, v->s);
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++) {
        if (v->type == VALUE_MAP)
            add_text(words, v->keys[i]);
        project_words_add(words, v->v[i]);
    }
}

static void learn_object(struct project_reader *r, const struct object *o)
{
    yield();
    struct value *shown = project_spec_shown(r->project.name, o->kind, o->spec);
    project_words_add(r->known, shown);
    struct prefix gateway;
    if (o->kind == KIND_OVERLAY && overlay_gateway(o, 4, &gateway))
        add_gateway(r->known, &gateway);
    add_word(r->known, o->name);
    add_word(r->known, IFNAME_OF(o->name));
    value_free(shown);
}

static bool is_known(struct project_reader *r, const char *word)
{
    if (map_get_str(r->known, word) || r->knows_members)
        return map_get_str(r->known, word) != NULL;
    const struct members_of_project *members = project_members(&r->project);
    r->knows_members = true;
    learn_object(r, r->project.object);
    for (size_t i = 0; i < members->n; i++)
        learn_object(r, members->v[i]);
    return map_get_str(r->known, word) != NULL;
}

/* --- harmless words --------------------------------------------------------------------------- */

static bool is_own_address(struct project_reader *r, const char *word)
{
    const struct members_of_project *members = project_members(&r->project);
    struct prefix p, subnet;
    if (prefix_parse(word, &p) < 0) {
        if (ip_parse(word, &p.ip) < 0)
            return false;
        p.len = (uint8_t)ip_bits(&p.ip);
    }
    if (hex_is_zero(p.ip.b, sizeof(p.ip.b)) || project_has_addresses(r->project.object, &p))
        return true;
    for (size_t i = 0; i < members->n; i++)
        if (members->v[i]->kind == KIND_OVERLAY &&
            overlay_subnet(members->v[i], p.ip.family, &subnet) && prefix_contains(&subnet, &p.ip))
            return !exit_blocks(r->project.in, &p.ip, NULL); /* it may overlap an underlay */
    return false;
}

static bool has_field(const struct field *fields, const char *word)
{
    for (const struct field *f = fields; f->name; f++)
        if (strcmp(f->name, word) == 0 || (f->fields && has_field(f->fields, word)))
            return true;
    return false;
}

static bool is_change(const char *word)
{
    return strlen(word) == 8 && strspn(word, DIGITS "abcdef") == 8;
}

/* Numbers, dates, IDs of changes, field names, and terms such as IPv6. */
static bool is_term(const char *word)
{
    size_t n = strlen(word), letters = strspn(word, LETTERS);
    const char *dot = strchr(word, '.');
    if (word[0] >= '0' && word[0] <= '9' && strspn(word, DIGITS LETTERS ".-") == n)
        return !dot || strspn(dot + 1, ".") > 0 || !strchr(dot + 1, '.');
    if (is_change(word))
        return true;
    if (letters > 1 && letters + 1 == n && word[letters - 1] == 'v' && strchr("46", word[letters]))
        return true;
    for (enum kind k = 0; k < KIND_COUNT; k++)
        if (has_field(schema_kinds[k].fields, word))
            return true;
    return false;
}

/* An ordinary word can be a name. That of another project's object is never shown. The operator's
 * objects may be called "guests" or "public", so their names count only after that of their kind.
 */
static bool names_other_object(const struct project_reader *r, const char *before, const char *word)
{
    const struct kind_info *kind = schema_kind(strcmp(before, "VLAN") == 0 ? "vlan" : before);
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        bool several = false, is_title = kind && kind->kind == k && !kind->is_managed;
        const struct object *o = is_title || K_IN_PROJECT & 1u << k
                                     ? intent_find(r->project.in, k, word, NULL, &several)
                                     : NULL;
        if ((o || several) && (is_title || several || object_project(o)))
            return true;
    }
    return false;
}

static bool is_other_id(const struct project_reader *r, const char *word)
{
    object_id id;
    const struct object *o = strlen(word) == ID_HEX && hex_decode(word, id.b, sizeof(id.b)) == 0
                                 ? intent_get(r->project.in, &id)
                                 : NULL;
    return o && o != r->project.object && !object_is_in(o, r->project.name);
}

static bool is_harmless(struct project_reader *r, const char *before, const char *word)
{
    if (map_get_str(r->known, word) || intent_node(r->project.in, word))
        return true;
    if (is_address(word))
        return is_known(r, word) || is_own_address(r, word);
    if (strspn(word, LETTERS "-") == strlen(word) || is_term(word))
        return !is_other_id(r, word) && (!names_other_object(r, before, word) || is_known(r, word));
    return is_known(r, word);
}

/* The author of a change: token:NAME, or token:PROJECT/NAME. */
static bool is_other_token(const struct project_reader *r, const char *text)
{
    static const char head[] = "token:";
    const char *rest = text + strlen(head);
    size_t n = strlen(r->project.name);
    return strncmp(text, head, strlen(head)) == 0 && is_word_byte(*rest) &&
           (strncmp(rest, r->project.name, n) != 0 || rest[n] != '/');
}

/* The length of the author in " by AUTHOR" after a change, unless it is a token of the project. */
static size_t other_author(const struct project_reader *r, const char *text)
{
    static const char by[] = " by ";
    if (strncmp(text, by, strlen(by)) != 0 || project_is_author(r->project.name, text + strlen(by)))
        return 0;
    const char *ends[] = {strstr(text, " at "), strstr(text, " waits "), text + strlen(text)};
    return (size_t)((ends[0] ? ends[0] : ends[1] ? ends[1] : ends[2]) - text);
}

/* --- sentences -------------------------------------------------------------------------------- */

/* The word without the project's prefix, or the word itself. */
static const char *short_word(const struct project_reader *r, const char *word)
{
    const size_t n = strlen(r->project.name);
    bool is_qualified = strncasecmp(word, r->project.name, n) == 0 && word[n] == '.' && word[n + 1];
    return is_qualified ? word + n + 1 : word;
}

struct value *project_shorten(const struct project_reader *r, const char *text)
{
    char word[WORD_BYTES];
    struct buf out = BUF_INIT;
    while (*text) {
        size_t n = word_at(text, word);
        if (n == 0)
            buf_add_byte(&out, (uint8_t)*text++);
        buf_add_str(&out, short_word(r, word));
        text += n;
    }
    struct value *v = value_text(buf_cstr(&out));
    buf_done(&out);
    return v;
}

/* Whole words, so that a name such as acme.tunnel or vpn-tunnel does not count. */
static bool is_about_hosts(const char *text)
{
    static const char *const topics[] = {"tunnel", "tunnels", "underlay", "underlays"};
    char word[WORD_BYTES];
    while (*text) {
        size_t n = word_at(text, word);
        for (size_t i = 0; i < ARRAY_LEN(topics); i++)
            if (strcmp(word, topics[i]) == 0)
                return true;
        text += n ? n : 1;
    }
    return false;
}

struct value *project_sentence(struct project_reader *r, const char *text)
{
    char word[WORD_BYTES], before[WORD_BYTES] = "";
    struct buf out = BUF_INIT;
    const char *examples = strstr(text, " such as ");
    const bool has_hosts = is_about_hosts(text);
    bool is_shown = true;
    while (*text && is_shown) {
        size_t n = word_at(text, word);
        if (n == 0) {
            buf_add_byte(&out, (uint8_t)*text++);
            continue;
        }
        if (is_address(word) && (has_hosts || (examples && text > examples)))
            is_shown = !has_hosts;
        else
            is_shown = short_word(r, word) != word ||
                       (!is_other_token(r, text) && is_harmless(r, before, word));
        buf_add_str(&out, short_word(r, word));
        if (text[n] != '/') /* a title can have a node: port n1/www */
            snprintf(before, sizeof(before), "%s", word);
        text += n;
        if (is_change(word) && (n = other_author(r, text)) > 0) {
            buf_add_str(&out, " by the operator");
            text += n;
        }
    }
    struct value *v = is_shown ? value_text(buf_cstr(&out)) : NULL;
    buf_done(&out);
    return v;
}
