/* config.c: see vale/config.h. */
#include "vale/config.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"

static const struct setting {
    const char *name;
    size_t offset;
    uint32_t min, otherwise, max;
} settings[] = {
#define SETTING(member) #member, offsetof(struct vale_switch_config, member)
    {SETTING(batch), 1, VALE_BATCH_DEFAULT, VALE_BATCH_MAX},
    {SETTING(ring), VALE_RING_MIN, VALE_RING_DEFAULT, VALE_RING_MAX},
    {SETTING(spin_us), 0, VALE_SPIN_US_DEFAULT, VALE_SPIN_US_MAX},
    {SETTING(ageing_s), 1, VALE_AGEING_S_DEFAULT, VALE_AGEING_S_MAX},
    {SETTING(flood_pps), 1, VALE_FLOOD_PPS_DEFAULT, VALE_FLOOD_PPS_MAX},
};

static const char *const type_texts[VALE_PORT_TYPES] = {"netdev", "vhost-user", "memif"};
static const char *const state_texts[VALE_PORT_STATES] = {"waiting", "connected", "disabled"};

static uint32_t *member(const struct vale_switch_config *c, const struct setting *s)
{
    return (uint32_t *)((const char *)c + s->offset);
}

struct vale_switch_config vale_switch_defaults(const char *name)
{
    struct vale_switch_config c = {.cpu = VALE_CPU_ANY};
    snprintf(c.name, sizeof(c.name), "%s", name);
    for (size_t i = 0; i < ARRAY_LEN(settings); i++)
        *member(&c, &settings[i]) = settings[i].otherwise;
    return c;
}

int vale_switch_cpu(const struct vale_switch_config *c, unsigned i)
{
    return i == 0 ? c->cpu : c->other_cpus[i - 1];
}

bool vale_switch_add_cpu(struct vale_switch_config *c, unsigned cpu)
{
    for (unsigned i = 0; i <= c->other_cpus_n; i++)
        if (vale_switch_cpu(c, i) == (int)cpu)
            return false;
    if (c->other_cpus_n == ARRAY_LEN(c->other_cpus))
        return false;
    if (c->cpu == VALE_CPU_ANY)
        c->cpu = (int)cpu;
    else
        c->other_cpus[c->other_cpus_n++] = (uint16_t)cpu;
    return true;
}

bool vale_switch_equal(const struct vale_switch_config *a, const struct vale_switch_config *b)
{
    for (size_t i = 0; i < ARRAY_LEN(settings); i++)
        if (*member(a, &settings[i]) != *member(b, &settings[i]))
            return false;
    return a->cpu == b->cpu && a->other_cpus_n == b->other_cpus_n &&
           memcmp(a->other_cpus, b->other_cpus, a->other_cpus_n * sizeof(*a->other_cpus)) == 0 &&
           strcmp(a->name, b->name) == 0;
}

bool vale_port_equal(const struct vale_port_config *a, const struct vale_port_config *b)
{
    return strcmp(a->name, b->name) == 0 && strcmp(a->vale, b->vale) == 0 && a->type == b->type &&
           a->ifindex == b->ifindex && a->uid == b->uid && a->direct == b->direct &&
           a->guest_server == b->guest_server;
}

const char *vale_port_state_text(enum vale_port_state state)
{
    return state_texts[state];
}

/* A port's name becomes that of a file. */
static bool read_name(const struct value *v, const char *key, char ret[VALE_NAME], struct err *e)
{
    const char *s = value_get_text(v, key);
    if (!s || !*s || strlen(s) >= VALE_NAME || strchr(s, '/')) {
        err_fill(e, ERR_NAME_INVALID, what("%s is missing or is not a valid name", key),
            why("a name has 1 to %d characters and no slash", VALE_NAME - 1), NULL);
        return false;
    }
    memcpy(ret, s, strlen(s) + 1);
    return true;
}

static bool read_number(const struct value *v, const char *key, uint32_t min, uint32_t max,
    uint32_t *ret, struct err *e)
{
    const struct value *x = value_get(v, key);
    if (x && (x->type != VALUE_INT || x->i < min || x->i > max)) {
        err_fill(e, ERR_FIELD_RANGE, what("%s is not a number from %u to %u", key, min, max), NULL,
            NULL);
        return false;
    }
    if (x)
        *ret = (uint32_t)x->i;
    return true;
}

static int read_word(
    const struct value *v, const char *key, const char *const *words, int n, struct err *e)
{
    const char *s = value_get_text(v, key);
    for (int i = 0; s && i < n; i++)
        if (strcmp(s, words[i]) == 0)
            return i;
    return err_set(e, ERR_FIELD_RANGE, what("the %s of a port is unknown: %s", key, s ? s : "none"),
        why("kard and kard-vale may have different versions"),
        fix("systemctl restart kard-vale kard"));
}

struct value *vale_switch_to_value(const struct vale_switch_config *c)
{
    struct value *v = value_map();
    value_set_text(v, "name", c->name);
    if (c->cpu != VALE_CPU_ANY)
        value_set_int(v, "cpu", c->cpu);
    struct value *others = c->other_cpus_n ? value_set(v, "other_cpus", value_list()) : NULL;
    for (unsigned i = 0; i < c->other_cpus_n; i++)
        value_add(others, value_int(c->other_cpus[i]));
    for (size_t i = 0; i < ARRAY_LEN(settings); i++)
        value_set_int(v, settings[i].name, *member(c, &settings[i]));
    return v;
}

static bool read_other_cpus(const struct value *list, struct vale_switch_config *c)
{
    bool valid = list->type == VALUE_LIST && c->cpu != VALE_CPU_ANY;
    for (size_t i = 0; valid && i < list->n; i++) {
        const struct value *x = list->v[i];
        valid = x->type == VALUE_INT && x->i >= 0 && x->i <= VALE_CPU_MAX &&
                vale_switch_add_cpu(c, (unsigned)x->i);
    }
    return valid;
}

int vale_switch_from_value(const struct value *v, struct vale_switch_config *ret, struct err *e)
{
    struct vale_switch_config c = vale_switch_defaults("");
    uint32_t cpu = (uint32_t)c.cpu;
    if (!read_name(v, "name", c.name, e))
        return -ERR_NAME_INVALID;
    if (!read_number(v, "cpu", 0, VALE_CPU_MAX, &cpu, e))
        return -ERR_FIELD_RANGE;
    for (const struct setting *s = settings; s < settings + ARRAY_LEN(settings); s++)
        if (!read_number(v, s->name, s->min, s->max, member(&c, s), e))
            return -ERR_FIELD_RANGE;
    c.cpu = (int)cpu;
    if (value_get(v, "other_cpus") && !read_other_cpus(value_get(v, "other_cpus"), &c))
        return err_set(e, ERR_FIELD_RANGE, what("other_cpus is not a list of further CPUs"),
            why("with cpu, a switch has at most %d different CPUs from 0 to %d", VALE_CPUS_MAX,
                VALE_CPU_MAX),
            NULL);
    *ret = c;
    return 0;
}

struct value *vale_port_to_value(const struct vale_port_config *c)
{
    struct value *v = value_map();
    value_set_text(v, "name", c->name);
    value_set_text(v, "vale", c->vale);
    value_set_text(v, "type", type_texts[c->type]);
    value_set_int(v, "ifindex", c->ifindex);
    value_set_int(v, "uid", c->uid);
    if (c->direct)
        value_set_bool(v, "direct", true);
    if (c->guest_server)
        value_set_bool(v, "guest_server", true);
    return v;
}

int vale_port_from_value(const struct value *v, struct vale_port_config *ret, struct err *e)
{
    struct vale_port_config c = {0};
    if (!read_name(v, "name", c.name, e) || !read_name(v, "vale", c.vale, e))
        return -ERR_NAME_INVALID;
    int type = read_word(v, "type", type_texts, VALE_PORT_TYPES, e);
    if (type < 0 || !read_number(v, "ifindex", 0, INT32_MAX, &c.ifindex, e) ||
        !read_number(v, "uid", 0, UINT32_MAX, &c.uid, e))
        return -ERR_FIELD_RANGE;
    c.type = (enum vale_port_type)type;
    c.direct = value_get_bool(v, "direct", false);
    c.guest_server = c.type == VALE_VHOST_USER && value_get_bool(v, "guest_server", false);
    *ret = c;
    return 0;
}

struct value *vale_status_to_value(const struct vale_port_status *s)
{
    struct value *v = vale_port_to_value(&s->config);
    value_set_text(v, "state", state_texts[s->state]);
    value_set_text(v, "reason", s->reason[0] ? s->reason : NULL);
    value_set_int(v, "slot", s->slot);
    value_set_int(v, "pid", s->pid);
    if (s->dirty_logging)
        value_set_bool(v, "dirty_logging", true);
    if (s->stuck)
        value_set_bool(v, "stuck", true);
    value_set_text(v, "warning", s->warning[0] ? s->warning : NULL);
    return v;
}

int vale_status_from_value(const struct value *v, struct vale_port_status *ret, struct err *e)
{
    struct vale_port_status s = {0};
    const char *reason = value_get_text(v, "reason"), *warning = value_get_text(v, "warning");
    int r = vale_port_from_value(v, &s.config, e);
    if (r < 0)
        return r;
    int state = read_word(v, "state", state_texts, VALE_PORT_STATES, e);
    if (state < 0 || !read_number(v, "slot", 0, VALE_HOST_PORTS_MAX - 1, &s.slot, e) ||
        !read_number(v, "pid", 0, INT32_MAX, &s.pid, e))
        return -ERR_FIELD_RANGE;
    s.state = (enum vale_port_state)state;
    snprintf(s.reason, sizeof(s.reason), "%s", reason ? reason : "");
    snprintf(s.warning, sizeof(s.warning), "%s", warning ? warning : "");
    s.dirty_logging = value_get_bool(v, "dirty_logging", false);
    s.stuck = value_get_bool(v, "stuck", false);
    *ret = s;
    return 0;
}
