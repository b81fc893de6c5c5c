/* spinlock.h: a lock between the workers of a switch, held for a batch of frames at most. */
#ifndef KAR_VALE_SWITCH_SPINLOCK_H
#define KAR_VALE_SWITCH_SPINLOCK_H

#include <sched.h>
#include <stdatomic.h>
#include <stdbool.h>

enum { SPINLOCK_SPINS = 1000 }; /* after these the holder is probably not running */

struct spinlock {
    atomic_bool held;
};

static inline void spinlock_acquire(struct spinlock *l)
{
    while (atomic_exchange_explicit(&l->held, true, memory_order_acquire))
        for (unsigned i = 0; atomic_load_explicit(&l->held, memory_order_relaxed); i++) {
            if (i > SPINLOCK_SPINS)
                sched_yield();
#ifdef __x86_64__
            __builtin_ia32_pause();
#endif
        }
}

static inline void spinlock_release(struct spinlock *l)
{
    atomic_store_explicit(&l->held, false, memory_order_release);
}

#endif
