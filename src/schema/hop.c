/* hop.c: next routers and tables of routes, from text and back. */
#include "schema/hop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/name.h"

/* " weight 2": the digits alone, within the range. */
static bool weight_parse(const char *text, uint16_t *ret)
{
    static const char word[] = "weight ";
    char *end;
    text += strspn(text, " ");
    if (strncmp(text, word, sizeof(word) - 1) != 0)
        return false;
    text += sizeof(word) - 1;
    text += strspn(text, " ");
    unsigned long n = strtoul(text, &end, 10);
    if (*text < '0' || *text > '9' || *end || n < 1 || n > HOP_WEIGHT_MAX)
        return false;
    *ret = (uint16_t)n;
    return true;
}

int hop_parse(const char *text, struct hop *ret)
{
    char ip[IP_TEXT];
    struct hop h = {.weight = 1};
    size_t n = strcspn(text, "% ");
    if (name_valid(text)) {
        memcpy(h.link, text, n);
        *ret = h;
        return 0;
    }
    if (n >= sizeof(ip))
        return -ERR_SYNTAX;
    memcpy(ip, text, n);
    ip[n] = '\0';
    if (ip_parse(ip, &h.ip) < 0)
        return -ERR_SYNTAX;
    text += n;
    if (*text == '%') {
        n = strcspn(++text, " ");
        if (n > LONG_NAME_MAX)
            return -ERR_SYNTAX;
        memcpy(h.link, text, n);
        text += n;
        if (!name_valid(h.link))
            return -ERR_SYNTAX;
    }
    if (*text && !weight_parse(text, &h.weight))
        return -ERR_SYNTAX;
    *ret = h;
    return 0;
}

char *hop_format(const struct hop *h, char ret_text[HOP_TEXT])
{
    char ip[IP_TEXT], weight[16] = "";
    if (h->ip.family == 0) {
        snprintf(ret_text, HOP_TEXT, "%s", h->link);
        return ret_text;
    }
    if (h->weight > 1)
        snprintf(weight, sizeof(weight), " weight %u", h->weight);
    snprintf(ret_text, HOP_TEXT, "%s%s%s%s", ip_format(&h->ip, ip), h->link[0] ? "%" : "", h->link,
        weight);
    return ret_text;
}

size_t hops_of(const struct value *list, struct hop ret[HOPS_MAX])
{
    size_t n = 0;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && n < HOPS_MAX; i++)
        n += value_is(list->v[i], VALUE_TEXT) && hop_parse(list->v[i]->s, &ret[n]) == 0;
    return n;
}

uint32_t table_number(const struct value *v)
{
    if (value_is(v, VALUE_INT))
        return v->i > 0 && v->i <= UINT32_MAX ? (uint32_t)v->i : 0;
    const char *name = value_is(v, VALUE_TEXT) ? v->s : "";
    return strcmp(name, "main") == 0      ? TABLE_MAIN
           : strcmp(name, "default") == 0 ? TABLE_DEFAULT
                                          : 0;
}
