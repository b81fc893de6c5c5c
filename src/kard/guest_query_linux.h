/* guest_query_linux.h: one request at a time to kard-helper's verb `guests`.
 *
 * It is apart from the queue in agent/host/root_helper.h, because its caller waits for the
 * answer, and must not wait for a take-over that restarts a network manager. */
#ifndef KAR_KARD_GUEST_QUERY_LINUX_H
#define KAR_KARD_GUEST_QUERY_LINUX_H

#include <sys/types.h>

#include "base/time.h"
#include "schema/value.h"

struct guest_query { /* starts as {0} */
    bool pending;
    time_ms since;
    int fd;
    pid_t child; /* 0: systemd started the helper */
    struct buf answer;
};

/* `root` is that of --root. Never blocks. Errors: ERR_UNREACHABLE. */
int guest_query_start(struct guest_query *q, const char *root, const char *line, struct err *e);
/* Yields for at most wait_ms. ret_result is the caller's. Errors: ERR_IO; ERR_TIMEOUT, after which
 * the request stays pending unless it is a minute old. */
int guest_query_wait(
    struct guest_query *q, time_ms wait_ms, struct value **ret_result, struct err *e);
/* Abandons a pending request. */
void guest_query_done(struct guest_query *q);

#endif
