/* vale_thread.h: the agent's vale_driver on a real host. */
#ifndef KAR_KARD_VALE_VALE_THREAD_H
#define KAR_KARD_VALE_VALE_THREAD_H

#include "kard/vale/vale_sync.h"

struct vale_thread;

/* Errors: ERR_IO. */
int vale_thread_open(const struct vale_sync_options *opt, struct vale_thread **ret, struct err *e);
void vale_thread_close(struct vale_thread *t);
const struct vale_driver *vale_thread_driver(const struct vale_thread *t);
/* Readable while a report waits. */
int vale_thread_fd(const struct vale_thread *t);

#endif
