/* path_mtu.h: finds the largest packet that a path carries, by binary search. Pure: the caller
 * sends the probes.
 *
 * A path that carries the wanted size costs one probe. A lost probe may also be ordinary loss or a
 * firewall, so a result needs a smaller probe that passed, and repeated failures of the wanted
 * size. */
#ifndef KAR_AGENT_HEALTH_PATH_MTU_H
#define KAR_AGENT_HEALTH_PATH_MTU_H

#include <stdbool.h>
#include <stdint.h>

struct path_mtu {
    uint16_t result; /* of the last search; 0: no limit was found */
    uint16_t probe;  /* the size to try next; 0: no search is under way */
    uint16_t wanted;
    uint16_t passes, fails; /* the largest and the smallest such size so far; 0: none */
    uint8_t confirmations;
};

void path_mtu_begin(struct path_mtu *p, uint16_t wanted);
/* Takes the outcome of `probe`, and sets the next one or the result. */
void path_mtu_step(struct path_mtu *p, bool passed);

#endif
