/* vale_thread.c: runs vale_sync on a thread of its own, since attaching an interface waits for the
 * kernel and kard-vale may hang. Of orders and of reports only the latest counts. Without a vale
 * the thread sleeps. */
#include "kard/vale/vale_thread.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/mem.h"
#include "kard/vale/vale_backend.h"
#include "service/fds_unix.h"
#include "vale/netmap.h"

enum { EVENT_GAP_MS = 20 }; /* a guest that reconnects without end must not keep kard busy */

struct vale_thread {
    struct vale_driver driver;
    struct vale_order inherited;
    struct vale_sync *sync; /* the thread's */
    struct vale_meter *meter;
    pthread_t thread;
    int ordered, reported; /* eventfds */
    pthread_mutex_t lock;  /* for the rest */
    bool has_order, has_report, stops;
    struct vale_order order;
    struct vale_report report;
};

/* --- the thread --- */

/* false: the thread is to end. */
static bool wait_for_work(struct vale_thread *t)
{
    struct pollfd p[2] = {{.fd = t->ordered, .events = POLLIN}, {.events = POLLIN}};
    int ms = vale_sync_wait(t->sync, &p[1].fd);
    if (poll(p, 1, EVENT_GAP_MS) == 0)
        (void)poll(p, 2, ms);
    pthread_mutex_lock(&t->lock);
    (void)eventfd_read(t->ordered, &(eventfd_t){0});
    struct vale_order order = t->order;
    bool has_order = t->has_order, stops = t->stops;
    t->order = (struct vale_order){0};
    t->has_order = false;
    pthread_mutex_unlock(&t->lock);
    if (has_order)
        vale_sync_order(t->sync, &order);
    return !stops;
}

static void *work(void *ctx)
{
    struct vale_thread *t = ctx;
    struct vale_report report;
    while (wait_for_work(t)) {
        if (!vale_sync_pass(t->sync, clock_monotonic(), &report))
            continue;
        pthread_mutex_lock(&t->lock);
        vale_layout_done(&t->report.layout);
        vale_layout_done(&t->report.leftover);
        t->report = report;
        t->has_report = true;
        (void)eventfd_write(t->reported, 1);
        pthread_mutex_unlock(&t->lock);
    }
    return NULL;
}

/* --- the driver --- */

static void give_order(void *ctx, const struct vale_order *order)
{
    struct vale_thread *t = ctx;
    pthread_mutex_lock(&t->lock);
    t->order = (struct vale_order){
        order->number, order->cluster, order->look_only, t->order.layout};
    vale_layout_copy(&t->order.layout, &order->layout);
    t->has_order = true;
    (void)eventfd_write(t->ordered, 1);
    pthread_mutex_unlock(&t->lock);
}

static bool take_report(void *ctx, struct vale_report *ret)
{
    struct vale_thread *t = ctx;
    pthread_mutex_lock(&t->lock);
    bool has = t->has_report;
    if (has) {
        *ret = t->report;
        t->report = (struct vale_report){0};
        t->has_report = false;
        (void)eventfd_read(t->reported, &(eventfd_t){0});
    }
    pthread_mutex_unlock(&t->lock);
    return has;
}

static int check(void *ctx, const struct vale_item *sw, struct err *e)
{
    (void)ctx;
    long cpus = sysconf(_SC_NPROCESSORS_CONF);
    if (sw->netmap && access(NETMAP_DEVICE, F_OK) < 0)
        return err_set(e, ERR_KERNEL_LACKS, what("this kernel lacks netmap"),
            why("there is no %s", NETMAP_DEVICE),
            fix("load the netmap module, or use the embedded back end"));
    for (unsigned i = 0; cpus > 0 && i <= sw->sw.other_cpus_n; i++)
        if (vale_switch_cpu(&sw->sw, i) >= cpus)
            return err_set(e, ERR_FIELD_RANGE,
                what("there is no CPU %d", vale_switch_cpu(&sw->sw, i)),
                why("the host has CPUs 0 to %ld", cpus - 1),
                fix("choose an existing CPU, or leave cpu unset"));
    return 0;
}

static void traffic(void *ctx, const char *port, struct value *to)
{
    const struct vale_thread *t = ctx;
    vale_meter_read(t->meter, port, to);
}

static int macs(void *ctx, const char *vale, size_t max, struct value *to, struct err *e)
{
    const struct vale_thread *t = ctx;
    return vale_embedded_macs(t->driver.dir, vale, max, to, e);
}

/* --- life --- */

static void thread_free(struct vale_thread *t)
{
    vale_sync_free(t->sync);
    vale_meter_free(t->meter);
    vale_layout_done(&t->inherited.layout);
    vale_layout_done(&t->report.layout);
    vale_layout_done(&t->report.leftover);
    fds_close(&(struct fds){.v = {t->ordered, t->reported}, .n = 2});
    pthread_mutex_destroy(&t->lock);
    free(t);
}

int vale_thread_open(const struct vale_sync_options *opt, struct vale_thread **ret, struct err *e)
{
    struct vale_thread *t = MEM_NEW(struct vale_thread);
    sigset_t all, before;
    t->driver = (struct vale_driver){
        t, opt->dir, give_order, take_report, check, traffic, macs, &t->inherited};
    t->meter = vale_meter_new();
    t->sync = vale_sync_new(opt, t->meter);
    vale_sync_inherited(t->sync, &t->inherited);
    pthread_mutex_init(&t->lock, NULL);
    t->ordered = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    t->reported = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    sigfillset(&all); /* signals are for the loop's thread */
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int rc = t->ordered < 0 || t->reported < 0 ? errno : pthread_create(&t->thread, NULL, work, t);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (rc != 0) {
        thread_free(t);
        return err_set(e, ERR_IO, what("cannot start the thread for fast switches"),
            why("%s", strerror(rc)), fix("raise TasksMax or LimitNOFILE of kard.service"));
    }
    pthread_setname_np(t->thread, "kard-vale-sync");
    *ret = t;
    return 0;
}

void vale_thread_close(struct vale_thread *t)
{
    if (!t)
        return;
    pthread_mutex_lock(&t->lock);
    t->stops = true;
    (void)eventfd_write(t->ordered, 1);
    pthread_mutex_unlock(&t->lock);
    pthread_join(t->thread, NULL);
    thread_free(t);
}

const struct vale_driver *vale_thread_driver(const struct vale_thread *t)
{
    return &t->driver;
}

int vale_thread_fd(const struct vale_thread *t)
{
    return t->reported;
}
