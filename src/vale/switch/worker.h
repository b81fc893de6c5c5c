/* worker.h: a thread that forwards for some switches. It polls the ports that it owns while frames
 * come and for spin_us after the last, then asks the guests for wake-ups and sleeps.
 *
 * All functions are the control thread's. The worker carries them out between two rounds while the
 * caller waits, so a worker never waits for the control thread. */
#ifndef KAR_VALE_SWITCH_WORKER_H
#define KAR_VALE_SWITCH_WORKER_H

#include "vale/switch/forward.h"

enum { WORKER_WATCH_MS = 100 };

struct worker;

/* cpu may be VALE_CPU_ANY. Errors: ERR_FIELD_RANGE if the process may not use it, ERR_IO. */
int worker_new(int cpu, struct worker **ret, struct err *e);
void worker_free(struct worker *w);

/* With the ports that run in it. A removed forwarder is the caller's to change. Adding the first of
 * a switch moves the MAC table (fdb_move_here). */
void worker_add(struct worker *w, struct forwarder *f);
void worker_remove(struct worker *w, struct forwarder *f);
void worker_start_port(struct worker *w, struct forwarder *f, struct port *p);
/* Also of a port that does not run. */
void worker_stop_port(struct worker *w, struct forwarder *f, struct port *p, bool forget_macs);
/* fdb_list. */
size_t worker_list_macs(
    struct worker *w, struct forwarder *f, uint32_t *cursor, struct fdb_row *ret, size_t most);

/* Every WORKER_WATCH_MS: wakes a worker for its ticks, and interrupts one that a guest has made
 * block (guest_signal). */
void worker_watch(struct worker *w);

#endif
