/* spillable.c: see cluster/spillable.h.
 *
 * A record belongs here only if it has no secret, no client is told that it is durable, and a
 * reboot may lose it. Every record that converge waits for has to be here, or a host with an
 * unwritable disk boots without its network. */
#include "agent/cluster/spillable.h"

#include <string.h>

/* A name that ends with a slash is a prefix. */
static const char *const KEYS[] = {
    "addresses", "attached/", "baseline", "baseline/", "boot", "bootwait", "detached", "frr",
    "dhcp-client/", "held/", "hostrows", "lease/", "lost_nics", "repair/", "repairs", "shared",
    "guest-lease/", /* guests can start on a full disk; other nodes keep their leases too */
    "dropped",      /* or a restart would show a blocked switch as active */
    "alive",        /* or a restart would take the time since the disk failed for an outage */
    "epoch",        /* the protocol recovers from a lost one, as after a restore */
};

bool record_may_spill(enum store_table t, const void *key, size_t key_n)
{
    for (size_t i = 0; t == STORE_META && i < sizeof(KEYS) / sizeof(*KEYS); i++) {
        size_t n = strlen(KEYS[i]);
        if ((KEYS[i][n - 1] == '/' ? key_n > n : key_n == n) && memcmp(key, KEYS[i], n) == 0)
            return true;
    }
    return t == STORE_JOURNAL || t == STORE_BORROWED;
}
