/* takeover.c: the two ways in which the saved state (handover.c) reaches the next process.
 *
 *     restart     old ── SIGTERM ──► systemd's descriptor store ──► new
 *     --replace   new ── "hand_over" on the control socket ──► old ──► new
 *
 * The second way needs no service manager, and passes one switch at a time, so that each pauses
 * only for its own ports. After any failure the connections close, and guests have to reconnect. */
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/log.h"
#include "base/sd_notify.h"
#include "vale/control_unix.h"
#include "vale/service/service.h"

#define STORED_NAME "handover"
#define FAILED "the take-over failed, so guests have to reconnect"

enum { FD_PARCEL, FD_LOCK }; /* of the answer to "hand_over" */
enum { SUCCESSOR_WAIT_MS = 10000, FD_TABLE_SIZE = 1 << 16 };

/* --- the old process -------------------------------------------------------------------------- */

/* Returns the parcel's descriptor, and frees the rest. */
static int pack(struct parcel *parcel, struct err *e)
{
    int fd = parcel_pack(parcel);
    size_t fds = parcel->fds.n;
    parcel_done(parcel);
    if (fd >= 0)
        return fd;
    return err_set(e, ERR_IO, what("cannot pass %zu descriptors to the next kard-vale", fds),
        strerror(-fd), fix("raise net.core.wmem_default, or LimitNOFILE of kard-vale.service"));
}

bool takeover_store(struct service *s)
{
    struct parcel parcel = {0};
    struct service_switch *sw;
    struct err e;
    if (!getenv("NOTIFY_SOCKET"))
        return false;
    state_save(s);
    handover_save_header(s, &parcel);
    for (size_t i = 0; map_each(&s->switches, &i, NULL, NULL, (void **)&sw);)
        handover_save_switch(s, sw, &parcel);
    int fd = pack(&parcel, &e);
    if (fd < 0) {
        handover_cancel(s);
        log_err(LOG_WARN, "guests are disconnected", &e);
        return false;
    }
    int r = sd_notify_store(STORED_NAME, fd);
    close(fd);
    if (r < 0) {
        log_line(LOG_WARN, "guests are disconnected: cannot reach systemd: %s", strerror(-r));
        handover_cancel(s);
    }
    return r == 0;
}

/* Waits until the new process asks for it. */
static int give_switch(struct service *s, struct service_switch *sw, int to, struct err *e)
{
    struct parcel parcel = {0};
    struct value *message = NULL;
    poll(&(struct pollfd){to, POLLIN}, 1, SUCCESSOR_WAIT_MS);
    if (vale_control_receive(to, &message, NULL, NULL) != 1)
        return err_set(e, ERR_UNREACHABLE, what("the new kard-vale does not answer"), NULL, NULL);
    handover_save_switch(s, sw, &parcel);
    struct fds fds = {{pack(&parcel, e)}, 1};
    int r = fds.v[0] < 0 ? fds.v[0] : vale_control_send(to, message, &fds, e);
    fds_close(&fds);
    value_free(message);
    return r;
}

int takeover_give(
    struct service *s, const struct client *to, const struct value *asked, struct err *e)
{
    /* The descriptors open the guests' memory, which kard must not see. */
    if (to->who.uid != geteuid())
        return err_set(e, ERR_DENIED, what("uid %u may not replace kard-vale", to->who.uid),
            why("kard-vale runs as uid %u", geteuid()),
            fix("run systemctl reload kard-vale, or start the new process as the same user"));
    if (value_get_int(asked, "format", 0) < HANDOVER_FORMAT)
        return err_set(e, ERR_FIELD_RANGE, what("the running kard-vale is too new to be replaced"),
            why("the older version cannot read its state"),
            fix("systemctl restart kard-vale; guests then have to reconnect"));
    struct parcel header = {0};
    state_save(s);
    handover_save_header(s, &header);
    int fd = pack(&header, e);
    if (fd < 0)
        return fd;
    struct value *answer = value_map();
    value_set_text(answer, "notify_socket", getenv("NOTIFY_SOCKET"));
    value_set_int(answer, "watchdog_ms", s->watchdog_ms);
    struct fds fds = {{[FD_PARCEL] = fd, [FD_LOCK] = s->lock}, 2};
    int r = vale_control_send(to->watch.fd, answer, &fds, e);
    value_free(answer);
    close(fd);
    if (r < 0)
        return r;
    sd_notify_send(what("MAINPID=%d", to->who.pid));
    log_line(LOG_NOTE, "process %d replaces this kard-vale", to->who.pid);
    s->replaced = true;
    struct service_switch *sw;
    for (size_t i = 0; r == 0 && map_each(&s->switches, &i, NULL, NULL, (void **)&sw);)
        r = give_switch(s, sw, to->watch.fd, e);
    if (r < 0)
        log_err(LOG_WARN, FAILED, e);
    return 0;
}

/* --- the new process -------------------------------------------------------------------------- */

static void unpack(int fd, struct parcel *ret)
{
    int r = parcel_unpack(fd, ret);
    if (r == 0)
        return;
    log_line(LOG_WARN, FAILED ": cannot read the saved state: %s", strerror(-r));
    parcel_close(ret);
    parcel_done(ret);
}

void takeover_fetch(struct parcel *ret)
{
    int fd = sd_stored_fd(STORED_NAME);
    if (fd >= 0)
        unpack(fd, ret);
}

/* Once there are threads, each growth of the table waits for an RCU grace period. */
static void grow_descriptor_table(int any_fd)
{
    int fd = -1;
    for (int size = FD_TABLE_SIZE; fd < 0 && size > 1; size /= 2)
        fd = fcntl(any_fd, F_DUPFD_CLOEXEC, size - 1);
    if (fd >= 0)
        close(fd);
}

int takeover_ask(struct service *s, struct parcel *ret, struct err *e)
{
    struct value *request, *answer = NULL;
    struct fds fds = {0};
    int control, r = vale_control_connect(s->dir, &control, e);
    if (r < 0)
        return r;
    request = value_map();
    value_set_int(request, "format", HANDOVER_FORMAT);
    r = vale_control_call(control, "hand_over", request, NULL, &answer, &fds, e);
    if (r < 0) {
        close(control);
    } else {
        s->predecessor = control;
        grow_descriptor_table(control);
        /* systemd tells these only to the process that it starts as the main one. */
        if (value_get_text(answer, "notify_socket"))
            setenv("NOTIFY_SOCKET", value_get_text(answer, "notify_socket"), 1);
        s->watchdog_ms = value_get_int(answer, "watchdog_ms", 0);
        s->lock = fds_take(&fds, FD_LOCK);
        unpack(fds_take(&fds, FD_PARCEL), ret);
    }
    fds_close(&fds);
    value_free(answer);
    return r;
}

/* Leaves the parcel empty if the old process has given up. */
static void ask_for_switch(struct service *s, struct parcel *p)
{
    struct fds fds = {0};
    parcel_close(p);
    parcel_done(p);
    if (vale_control_call(s->predecessor, "hand_over", NULL, NULL, NULL, &fds, NULL) == 0)
        unpack(fds_take(&fds, FD_PARCEL), p);
    fds_close(&fds);
}

void takeover_finish(struct service *s, struct parcel *from)
{
    struct err e;
    bool offered = from->bytes.n;
    bool whole = offered &&
                 handover_restore(s, from, s->predecessor < 0 ? NULL : ask_for_switch, &e) == 0;
    if (s->predecessor >= 0)
        close(s->predecessor);
    s->predecessor = -1;
    parcel_close(from);
    parcel_done(from);
    if (whole) {
        log_line(LOG_NOTE, "took over %zu ports from the previous kard-vale", s->ports.n);
        return;
    }
    state_load(s);
    if (offered)
        log_err(LOG_WARN, FAILED, &e);
    else if (s->ports.n)
        log_line(LOG_NOTE, "the previous kard-vale handed nothing over; guests have to reconnect");
}
