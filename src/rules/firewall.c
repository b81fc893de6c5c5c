/* firewall.c: the rules of firewalls. */
#include "rules/kind.h"

static void takes_of_firewall(struct site *s, const struct object *o)
{
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
}

const struct kind_rules rules_of_firewall = {
    .takes = takes_of_firewall,
};
