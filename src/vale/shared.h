/* shared.h: access to memory that another process may write at any moment. A value is read exactly
 * once, so that what was checked is what is used. */
#ifndef KAR_VALE_SHARED_H
#define KAR_VALE_SHARED_H

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "rings are read as little-endian");

#define SHARED_READ(x) __atomic_load_n(&(x), __ATOMIC_RELAXED)
#define SHARED_WRITE(x, value) __atomic_store_n(&(x), value, __ATOMIC_RELAXED)
#define SHARED_ACQUIRE(x) __atomic_load_n(&(x), __ATOMIC_ACQUIRE)
#define SHARED_RELEASE(x, value) __atomic_store_n(&(x), value, __ATOMIC_RELEASE)

/* Writes only what differs: a cache line that is not written stays with both cores. */
#define SHARED_UPDATE(x, value)        \
    do {                               \
        if (SHARED_READ(x) != (value)) \
            SHARED_WRITE(x, value);    \
    } while (0)

/* Asks for a cache line that is about to be written, which another core may have. */
static inline void prefetch_to_write(const void *p)
{
#ifdef __x86_64__ /* compilers use the instruction only for a named processor */
    __asm__ volatile("prefetchw (%0)" : : "r"(p));
#else
    __builtin_prefetch(p, 1);
#endif
}

/* Between publishing and reading whether the other side sleeps, and the other way round. */
static inline void shared_fence(void)
{
    __sync_synchronize();
}

#endif
