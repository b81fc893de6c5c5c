/* learning_linux.h: agent/overlay/learning_wire.h on the calling thread's network namespace. */
#ifndef KAR_KARD_LEARNING_LINUX_H
#define KAR_KARD_LEARNING_LINUX_H

#include "agent/overlay/learning_wire.h"

struct learning_wire *learning_linux_new(void);
/* Readable while a notification or a frame waits; -1: there is none. */
int learning_linux_fd(const struct learning_wire *w);
void learning_linux_free(struct learning_wire *w);

#endif
