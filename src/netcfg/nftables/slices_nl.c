/* slices_nl.c: splits a slow change of interval sets into short transactions.
 *
 * Linux needs seconds to fill a set of some thousand ranges, and takes no other transaction
 * meanwhile. So the bulk of a change is sent before or after the one transaction that packets
 * notice: as early elements or lingering ones (element_order.h), or into a copy (set_swap.h).
 *
 * Happy path: other changes pass between the slices. During a swap the tables would be listed as
 * damaged, so the cache stands in for them, and a listing ends the swap first.
 * Failure modes: a failed preparation is abandoned, and the change fails if it would then open a
 * filter. After the transaction, a failure leaves tables that filter correctly, and that the next
 * plan repairs. */
#include <errno.h>
#include <stdlib.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/point.h"
#include "netcfg/nftables/driver_inner.h"
#include "netcfg/nftables/element_order.h"

enum {
    SLICE_MS = 40,
    ADDITIONS_MIN = 64, /* each transaction also copies the whole set */
    SLICE_MAX = 4096,
};

static void enter(struct slices *s, enum slices_phase phase)
{
    s->phase = phase;
    s->done = 0;
    s->size = phase == SLICES_LINGERING ? 1 : ADDITIONS_MIN;
}

static void forget(struct slices *s)
{
    netstate_done(&s->rows);
    free(s->swap.elements.v);
    *s = (struct slices){0};
}

/* --- the scripts of a swap -------------------------------------------------------------------- */

static bool swap_step(struct nft_driver *d, enum swap_step step)
{
    struct kop_result result;
    struct buf script = BUF_INIT;
    const bool own = nft_socket_tables(d->socket).owned != 0;
    set_swap_script(&d->slices.swap, step, own, &script);
    nft_driver_run_script(d, &script, own, false, &result);
    (void)nft_socket_changed(d->socket); /* the echoes of nft; a listing follows the swap */
    d->stale |= step == SWAP_FINISH || result.code != 0;
    POINT("set-swap");
    d->unreported |= result.code != 0 && step != SWAP_PREPARE; /* the tables need a repair */
    if (result.code != 0)
        log_line(LOG_WARN, "cannot replace an nftables set: %s", result.text);
    return result.code == 0;
}

static void keep_counts(struct nft_driver *d, struct set_swap *s)
{
    for (size_t i = 0; i < s->part->sets_n; i++) {
        struct element_counts counts = {0};
        int r = s->sets >> i & 1 ? nft_driver_list_counts(d, &s->part->sets[i], NULL, &counts) : 0;
        if (r != 0)
            log_line(LOG_WARN, "cannot read the counters of nftables set %s, so they restart: %s",
                s->part->sets[i].name, nft_socket_strerror(d->socket, r));
        set_swap_keep_counts(s, &counts);
        free(counts.v);
    }
}

/* --- slices ----------------------------------------------------------------------------------- */

static int send_rows(struct nft_driver *d, size_t n)
{
    const struct slices *s = &d->slices;
    struct netstate part = {0}, none = {0};
    for (size_t i = 0; i < n; i++)
        VEC_PUSH(&part.elements, s->rows.elements.v[s->done + i]);
    netstate_sort(&part);
    int r = nft_socket_change(d->socket, s->phase == SLICES_EARLY
                                             ? &(struct nft_change){&part}
                                             : &(struct nft_change){&none, &part});
    if (r == 0 && s->phase == SLICES_EARLY)
        nft_driver_cache_add(d, &part);
    netstate_done(&part);
    return r;
}

static bool is_filling(const struct slices *s)
{
    return s->phase == SLICES_COPY || s->phase == SLICES_REFILL;
}

static size_t left_in_phase(const struct slices *s)
{
    return (is_filling(s) ? s->swap.elements.n : s->rows.elements.n) - s->done;
}

static int send_slice(struct nft_driver *d)
{
    struct slices *s = &d->slices;
    const size_t n = s->size < left_in_phase(s) ? s->size : left_in_phase(s);
    const size_t least = s->phase == SLICES_LINGERING ? 1 : ADDITIONS_MIN;
    const time_ms began = clock_monotonic();
    int r = is_filling(s) ? nft_socket_fill(d->socket, s->swap.elements.v + s->done, n,
                                s->phase == SLICES_COPY ? SWAP_COPY_SUFFIX : "")
                          : send_rows(d, n);
    const time_ms took = clock_monotonic() - began;
    const size_t fits = took > SLICE_MS / 2 ? n * SLICE_MS / (size_t)took : 2 * n;
    s->done += n;
    s->size = fits < least ? least : fits > SLICE_MAX ? SLICE_MAX : fits;
    POINT("set-slice");
    return r;
}

/* The change then does without preparation. It keeps its digest, so it is not prepared again. */
static void abandon(struct nft_driver *d, bool has_copies)
{
    const uint64_t digest = d->slices.digest;
    if (has_copies)
        (void)swap_step(d, SWAP_FINISH);
    forget(&d->slices);
    d->slices.digest = digest;
}

static void fail(struct nft_driver *d, int errno_)
{
    log_line(LOG_WARN, "cannot change an nftables set: %s", nft_socket_strerror(d->socket, errno_));
    d->unreported |= d->slices.phase > SLICES_READY;
    d->stale = true;
    if (d->slices.phase > SLICES_READY)
        forget(&d->slices);
    else
        abandon(d, d->slices.phase == SLICES_COPY);
}

static void next_phase(struct nft_driver *d)
{
    struct slices *s = &d->slices;
    if (s->phase == SLICES_EARLY && s->swap.sets != 0) {
        keep_counts(d, &s->swap);
        if (swap_step(d, SWAP_PREPARE))
            enter(s, SLICES_COPY);
        else
            abandon(d, false);
    } else if (s->phase < SLICES_READY) {
        enter(s, SLICES_READY);
    } else if (s->phase == SLICES_REFILL && swap_step(d, SWAP_FINISH)) {
        enter(s, SLICES_LINGERING);
    } else {
        forget(s);
    }
}

bool slices_step(struct nft_driver *d)
{
    int r = 0;
    if (d->slices.phase == SLICES_NONE || d->slices.phase == SLICES_READY)
        return false;
    if (left_in_phase(&d->slices) == 0)
        next_phase(d);
    else if ((r = send_slice(d)) != 0)
        fail(d, r);
    return true;
}

void slices_end(struct nft_driver *d)
{
    struct slices *s = &d->slices;
    while (s->phase > SLICES_READY)
        (void)slices_step(d);
    if (s->phase >= SLICES_COPY && s->swap.sets != 0)
        (void)swap_step(d, SWAP_FINISH);
    forget(s);
}

void slices_begin(struct nft_driver *d, const struct nft_change *c, uint64_t digest)
{
    struct slices *s = &d->slices;
    struct netstate rest;
    slices_end(d);
    s->digest = digest;
    netstate_copy(&rest, c->added);
    if (set_swap_plan(&d->cache, c->deleted, c->added, &s->swap))
        set_swap_omit(&s->swap, &rest);
    elements_take_early(&d->cache, &rest, &s->rows);
    netstate_done(&rest);
    if (s->rows.elements.n <= ADDITIONS_MIN || digest == 0)
        s->rows.elements.n = 0; /* they are sent with the change */
    enter(s, s->rows.elements.n > 0 || s->swap.sets != 0 ? SLICES_EARLY : SLICES_READY);
}

/* --- the transaction -------------------------------------------------------------------------- */

static int send_elements(struct nft_driver *d, struct nft_change c)
{
    struct netstate early = {0}, rest;
    netstate_copy(&rest, c.added);
    elements_take_early(&d->cache, &rest, &early);
    c.added = &rest;
    int r = early.elements.n > 0 ? nft_socket_change(d->socket, &(struct nft_change){&early}) : 0;
    if (r == 0)
        r = nft_socket_change(d->socket, &c);
    netstate_done(&early);
    netstate_done(&rest);
    return r;
}

static int commit(struct nft_driver *d, const struct nft_change *c)
{
    struct slices *s = &d->slices;
    const bool swaps = s->swap.sets != 0;
    const struct nft_set gate = {s->swap.table, SWAP_GATE};
    struct netstate deleted, added;
    netstate_copy(&deleted, c->deleted);
    netstate_copy(&added, c->added);
    set_swap_omit(&s->swap, &deleted);
    set_swap_omit(&s->swap, &added);
    s->rows.elements.n = 0;
    elements_take_lingering(&deleted, c->added, &s->rows);
    int r = send_elements(
        d, (struct nft_change){&added, &deleted, c->unused_links, swaps ? &gate : NULL});
    netstate_done(&deleted);
    netstate_done(&added);
    if (swaps)
        POINT("set-swap");
    if (r != 0)
        slices_end(d);
    else if (swaps ? swap_step(d, SWAP_REFILL) : s->rows.elements.n > 0)
        enter(s, swaps ? SLICES_REFILL : SLICES_LINGERING);
    else
        forget(s);
    return r;
}

int slices_change(struct nft_driver *d, const struct nft_change *c, bool is_prepared)
{
    struct set_swap needed = {0};
    if (is_prepared && d->slices.phase == SLICES_READY)
        return commit(d, c);
    if (!set_swap_plan(&d->cache, c->deleted, c->added, &needed))
        return send_elements(d, *c);
    free(needed.elements.v);
    slices_begin(d, c, 0);
    while (slices_step(d))
        continue;
    int r = d->slices.phase == SLICES_READY ? commit(d, c)
            : needed.prevents_gap           ? ECANCELED
                                            : send_elements(d, *c);
    slices_end(d);
    return r;
}
