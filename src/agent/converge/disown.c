/* disown.c: links that carry the ownership tag of another cluster are treated as foreign. */
#include <stdio.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/converge_inner.h"

/* An ownership tag identifies its cluster. A link of another cluster (its store was lost, or
 * another agent runs in this namespace) is foreign: it may carry guests unknown to this node. */
static bool is_of_another(const struct agent *a, const struct netif *l, const char *our_alias)
{
    return l && l->ours && netmark_alias(l->alias) &&
           strncmp(l->alias, our_alias, strlen(our_alias)) != 0 &&
           !(a->former.node && map_get(a->former.objects, l->owner.b, ID_BYTES));
}

static void disown_rows(const struct agent *a, struct netstate *s, const char *our_alias)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->addrs.n; i++)
        if (is_of_another(a, netstate_link(s, s->addrs.v[i].link), our_alias))
            s->addrs.v[i].proto = 0;
    for (size_t i = 0; i < s->routes.n; i++)
        if (!is_of_another(a, netstate_link(s, s->routes.v[i].link), our_alias))
            s->routes.v[kept++] = s->routes.v[i];
    s->routes.n = kept;
}

void converge_disown(const struct agent *a, struct netstate *s)
{
    converge_disown_for(a, converge_cluster(a), s);
    FOR_COMPONENTS (a, c, claim)
        c->claim(a, s);
}

void converge_disown_for(const struct agent *a, const cluster_id *cluster, struct netstate *s)
{
    char our_alias[32];
    bool any = false;
    snprintf(our_alias, sizeof(our_alias), "kar:%.8s:", ID_TEXT(cluster));
    for (size_t i = 0; i < s->links.n && !any; i++)
        any = is_of_another(a, &s->links.v[i], our_alias);
    if (!any)
        return;
    disown_rows(a, s, our_alias);
    for (size_t i = 0; i < s->links.n; i++)
        s->links.v[i].ours &= !is_of_another(a, &s->links.v[i], our_alias);
}
