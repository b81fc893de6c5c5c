/* crowd_members.h: failure detectors that crowd_members.c puts through the same trials. */
#ifndef KAR_TEST_CROWD_MEMBERS_H
#define KAR_TEST_CROWD_MEMBERS_H

#include "crowd.h"

struct tally;
/* Some node now holds `member` to be in `state`. */
void tally_note(
    struct tally *t, unsigned member, enum member_state state, uint32_t incarnation, time_ms now);

struct detector {
    const char *name;
    /* n nodes that know each other to be alive. */
    void *(*start)(unsigned n, unsigned loss_ppm, uint64_t seed, struct tally *t);
    time_ms (*run)(void *self, time_ms ms); /* returns the time afterwards */
    void (*kill)(void *self, unsigned node);
    void (*pause)(void *self, unsigned node, time_ms ms);
    void (*stop)(void *self);
};

extern const struct detector memberlist_model;

#endif
