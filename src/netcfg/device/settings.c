/* settings.c: see settings.h. */
#include "netcfg/device/settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"
#include "schema/schema.h"

#define SETTING_INFO(ID, name, field, class, form) {name, field, SC_##class, FORM_##form},
const struct setting_info setting_infos[SETTING_IDS] = {SETTINGS(SETTING_INFO)};

enum setting_id setting_named(const char *name)
{
    enum setting_id id = 0;
    while (id < SETTING_IDS && strcmp(setting_infos[id].name, name) != 0)
        id++;
    return id;
}

const struct netsetting *setting_find(
    const struct netstate *s, const char *link, enum setting_id id, unsigned index)
{
    struct netsetting key = {.id = (uint16_t)id, .index = (uint16_t)index};
    memcpy(key.link, link, strnlen(link, IFNAME_MAX));
    return rows_find(s, ROW_SETTING, &key);
}

bool setting_has(const struct netsetting *have, const struct setting_value *value)
{
    return memcmp(&have->value, value, sizeof(*value)) == 0 ||
           (have->rounded && memcmp(&have->asked, value, sizeof(*value)) == 0);
}

struct offload offload_of(const struct netstate *s, const char *link, const char *field)
{
    struct offload o = {0};
    ROWS_OF_LINK(s->settings, i, link)
    {
        const struct netsetting *x = &s->settings.v[i];
        if (strcmp(setting_infos[x->id].field, field) != 0)
            continue;
        o.exists = true;
        o.changeable |= !x->fixed;
        o.on |= x->active;
        o.requested |= x->value.w[0] != 0;
        o.stuck |= x->fixed && x->active;
    }
    return o;
}

/* --- CPUs ------------------------------------------------------------------------------------- */

unsigned cpus_count(const struct setting_value *v)
{
    unsigned n = 0;
    for (size_t i = 0; i < ARRAY_LEN(v->w); i++)
        n += (unsigned)__builtin_popcount(v->w[i]);
    return n;
}

bool cpus_add_range(struct setting_value *v, const char *text)
{
    struct uint_range r;
    if (schema_range_parse(text, 0, SETTING_CPUS_MAX - 1, &r) < 0)
        return false;
    for (uint64_t cpu = r.first; cpu <= r.last; cpu++)
        cpus_add(v, (unsigned)cpu);
    return true;
}

static void cpus_format(const struct setting_value *v, char text[SETTING_TEXT])
{
    int n = 0;
    snprintf(text, SETTING_TEXT, "off");
    for (unsigned first = 0; first < SETTING_CPUS_MAX && n < SETTING_TEXT - 16; first++) {
        unsigned last = first;
        if (!cpus_has(v, first))
            continue;
        while (cpus_has(v, last + 1))
            last++;
        n += snprintf(text + n, (size_t)(SETTING_TEXT - n), "%s%u", n ? "," : "", first);
        if (last > first)
            n += snprintf(text + n, (size_t)(SETTING_TEXT - n), "-%u", last);
        first = last;
    }
}

/* --- texts ------------------------------------------------------------------------------------ */

char *setting_to_hex(const struct setting_value *v, char ret_text[SETTING_TEXT])
{
    size_t i = ARRAY_LEN(v->w) - 1;
    while (i > 0 && v->w[i] == 0)
        i--;
    int n = snprintf(ret_text, SETTING_TEXT, "%x", v->w[i]);
    while (i-- > 0)
        n += snprintf(ret_text + n, (size_t)(SETTING_TEXT - n), ",%08x", v->w[i]);
    return ret_text;
}

bool setting_from_hex(const char *text, struct setting_value *ret)
{
    struct setting_value v = {{0}};
    for (;; text++) {
        size_t digits = strspn(text, "0123456789abcdef");
        if (digits == 0 || digits > 8 || v.w[ARRAY_LEN(v.w) - 1] != 0 ||
            (text[digits] != ',' && text[digits] != '\0'))
            return false;
        memmove(v.w + 1, v.w, sizeof(v.w) - sizeof(v.w[0]));
        v.w[0] = (uint32_t)strtoul(text, NULL, 16);
        text += digits;
        if (*text == '\0')
            break;
    }
    *ret = v;
    return true;
}

char *setting_format(enum setting_id id, const struct setting_value *v, char ret_text[SETTING_TEXT])
{
    struct mac mac;
    switch (setting_infos[id].form) {
    case FORM_SWITCH:
        snprintf(ret_text, SETTING_TEXT, "%s", v->w[0] ? "on" : "off");
        break;
    case FORM_NUMBER:
        snprintf(ret_text, SETTING_TEXT, "%u", v->w[0]);
        break;
    case FORM_CPUS:
        cpus_format(v, ret_text);
        break;
    case FORM_MAC:
        memcpy(&mac, v->w, sizeof(mac));
        mac_format(&mac, ret_text);
        break;
    }
    return ret_text;
}

void setting_to_value(const void *row, struct value *ret_map)
{
    const struct netsetting *x = row;
    char text[SETTING_TEXT];
    value_set_text(ret_map, "setting", setting_infos[x->id].name);
    value_set_int(ret_map, "index", x->index);
    value_set_text(ret_map, "value", setting_to_hex(&x->value, text));
}

int setting_from_value(const struct value *map, void *ret_row, struct err *e)
{
    struct netsetting *x = ret_row;
    const char *name = value_get_text(map, "setting"), *value = value_get_text(map, "value");
    enum setting_id id = name != NULL ? setting_named(name) : SETTING_IDS;
    uint64_t index = 0;
    if (id == SETTING_IDS || setting_infos[id].class == SC_FACT || value == NULL ||
        !setting_from_hex(value, &x->value))
        return netvalue_bad(e, "setting");
    int code = netvalue_uint(map, "index", SETTING_INDEX_MAX, &index, e);
    x->id = (uint16_t)id;
    x->index = (uint16_t)index;
    return code;
}
