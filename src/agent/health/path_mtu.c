/* path_mtu.c: see path_mtu.h. */
#include "agent/health/path_mtu.h"

#include "agent/probe/echo.h"

enum { CONFIRMATIONS = 2, ETHERNET_MTU = 1500 };

void path_mtu_begin(struct path_mtu *p, uint16_t wanted)
{
    *p = (struct path_mtu){.result = p->result, .probe = wanted, .wanted = wanted};
}

static void finish(struct path_mtu *p, uint16_t result)
{
    *p = (struct path_mtu){.result = result};
}

/* Most limits are the last result or a switch at its default, so these are tried first. */
static uint16_t next_size(const struct path_mtu *p)
{
    const unsigned guesses[] = {p->result, p->result + 1u, ETHERNET_MTU, ETHERNET_MTU + 1};
    for (unsigned i = 0; i < sizeof(guesses) / sizeof(*guesses); i++)
        if (guesses[i] > p->passes && guesses[i] < p->fails)
            return (uint16_t)guesses[i];
    return (uint16_t)((p->passes + p->fails) / 2);
}

void path_mtu_step(struct path_mtu *p, bool passed)
{
    if (passed ? p->probe == p->wanted : p->probe <= ECHO_SIZE_MIN) {
        finish(p, 0);
        return;
    }
    if (passed)
        p->passes = p->probe;
    else if (p->fails == 0 || p->probe < p->fails)
        p->fails = p->probe;
    if (p->passes == 0)
        p->probe = ECHO_SIZE_MIN;
    else if (p->fails - p->passes > 1)
        p->probe = next_size(p);
    else if (p->confirmations++ < CONFIRMATIONS)
        p->probe = p->wanted;
    else
        finish(p, p->passes);
}
