/* role.c: see intent/kinds/role.h. */
#include "intent/kinds/role.h"

const char *role_target(const struct object *node, const char *name_or_role)
{
    const char *target = node ? value_get_text(value_get(node->spec, "roles"), name_or_role) : NULL;
    return target ? target : name_or_role;
}

const char *role_ifname(const struct object *node, const char *name_or_role)
{
    const char *target = role_target(node, name_or_role);
    if (target == name_or_role || !role_is_device(target))
        return target;
    const struct value *devices = value_get(node->spec, "devices");
    size_t n = strlen(target);
    for (size_t i = 0; value_is(devices, VALUE_LIST) && i < devices->n; i++) {
        const char *entry = value_is(devices->v[i], VALUE_TEXT) ? devices->v[i]->s : "";
        if (strncmp(entry, target, n) == 0 && entry[n] == '=' && ifname_valid(entry + n + 1))
            return entry + n + 1;
    }
    return target;
}

bool roles_name_devices(const struct object *node)
{
    const struct value *roles = value_get(node->spec, "roles");
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++)
        if (value_is(roles->v[i], VALUE_TEXT) && role_is_device(roles->v[i]->s))
            return true;
    return false;
}
