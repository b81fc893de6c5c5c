/* churn.c: see host/churn.h. */
#include "netcfg/host/churn.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void take_line(const char *line, struct bond_member *m)
{
    char side[8], state[16], count[11];
    bool has_state = sscanf(line, "%7s Churn State: %15s", side, state) == 2;
    if (!has_state && sscanf(line, "%7s Churned Count: %10[0-9]", side, count) != 2)
        return;
    struct lacp_churn *c = strcmp(side, "Actor") == 0 ? &m->actor_churn : &m->partner_churn;
    c->known = true;
    if (has_state) {
        c->churned = strcmp(state, "churned") == 0;
    } else {
        unsigned long long n = strtoull(count, NULL, 10);
        c->count = n < UINT16_MAX ? (uint16_t)n : UINT16_MAX;
    }
}

void churn_parse(const char *text, struct netstate *s)
{
    struct netif *member = NULL;
    while (*text) {
        char line[64], name[IFNAME_BYTES];
        size_t n = strcspn(text, "\n");
        snprintf(line, sizeof(line), "%.*s", (int)(n < sizeof(line) ? n : sizeof(line) - 1), text);
        text += n + (text[n] != '\0');
        if (sscanf(line, "Slave Interface: %15s", name) == 1)
            member = netstate_link(s, name);
        else if (member != NULL)
            take_line(line, &member->member);
    }
}
