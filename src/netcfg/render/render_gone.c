/* render_gone.c: objects name an interface that the host does not have. An upgrade may have given
 * it another name: a role of this one host says so, and nothing of the object changes anywhere. */
#include <string.h>

#include "intent/ifname.h"
#include "netcfg/host/nic.h"
#include "netcfg/render/render_parts.h"
#include "rules/site.h"
#include "schema/action.h"

static bool is_far_end(const struct renderer *r, const struct netif *l)
{
    const struct netif *peer = netstate_link(r->host->actual, netif_name(l, NA_VETH_PEER));
    return peer != NULL && peer->ours;
}

/* One that was renamed while it was in a switch of ours is still in it. */
static bool is_unused(const struct renderer *r, const struct site *site, const struct netif *l)
{
    const struct netif *master = netstate_link(r->host->actual, netif_name(l, NA_MASTER));
    const struct object *self = intent_node(r->in, r->host->node);
    const char *management = self != NULL ? object_text(self, "management", NULL) : NULL;
    return nic_is(l) && !is_far_end(r, l) && (master == NULL || master->ours) &&
           netstate_address(r->host->actual, l->name).family == 0 &&
           site_user(site, l->name, NULL) == NULL &&
           ifname_nic(r->in, r->host->node, l->name) == NULL &&
           (management == NULL ||
               strcmp(intent_ifname(r->in, r->host->node, management), l->name) != 0);
}

/* The one interface that nobody uses; "" when there is none, or several. Looked for once: many
 * objects may miss the same one. */
static const char *unused(struct renderer *r)
{
    struct site site;
    size_t n = 0;
    if (r->unused_known)
        return r->unused;
    r->unused_known = true;
    site_open(r->in, r->l, r->host->node, &site);
    for (size_t i = 0; i < r->host->actual->links.n; i++) {
        const struct netif *l = &r->host->actual->links.v[i];
        if (is_unused(r, &site, l) && n++ == 0)
            memcpy(r->unused, l->name, sizeof(r->unused));
    }
    site_done(&site);
    if (n != 1)
        r->unused[0] = '\0';
    return r->unused;
}

bool render_gone(struct renderer *r, const struct object *o, enum render_outcome outcome,
    enum err_code code, const char *ref, const char *what_, const char *why_)
{
    const char *node = r->host->node, *now = unused(r);
    struct value *roles = value_map();
    value_set(roles, ref, now[0] != '\0' ? value_text(now) : action_input("INTERFACE"));
    struct value *assign = action_field(
        action_document("assign-role", "set", KIND_NODE, node, NULL), "roles", roles);
    return render_note(r, o, outcome, code, what_, why_,
        offer(now[0] != '\0'
                  ? fix("install the interface, or if it is now called %s, make %s a role for it",
                        now, ref)
                  : fix("install the interface, or if it was renamed, make %s a role for its new "
                        "name",
                        ref),
            action_param(assign, "yes", value_bool(true)), action_nics(node)));
}
