/* render_taken.c: after a take-over, the routes and rules that the former manager left behind would
 * hide every edit of kar's own until the next boot. So kar's take their place. */
#include <string.h>

#include "netcfg/render/render_parts.h"
#include "netcfg/rows/row.h"

bool render_is_taken(const struct renderer *r, const char *link)
{
    const struct value *taken = r->host->taken;
    for (size_t i = 0; taken != NULL && i < taken->n; i++)
        if (value_is(taken->v[i], VALUE_TEXT) &&
            strcmp(render_ip_link(r, taken->v[i]->s), link) == 0)
            return true;
    return false;
}

void render_taken(struct renderer *r)
{
    struct netstate *s = r->out;
    if (r->host->taken == NULL)
        return;
    for (size_t i = 0; i < s->rules.n; i++)
        s->rules.v[i].supersedes = true;
    for (size_t i = 0; i < s->discards.n; i++)
        s->discards.v[i].supersedes = true;
    for (size_t i = 0; i < s->routes.n; i++)
        s->routes.v[i].supersedes = !netroute_is_hosts(&s->routes.v[i]) &&
                                    !s->routes.v[i].fails_over &&
                                    render_is_taken(r, s->routes.v[i].link);
    for (size_t i = s->routes.n; i-- > 0;) /* those that had moved with an uplink */
        if (netroute_superseded_by(s, &s->routes.v[i]) != NULL &&
            !render_hostrow_has_to_move(r, ROW_ROUTE, &s->routes.v[i]))
            rows_remove(s, ROW_ROUTE, &s->routes.v[i]);
}
