/* worker.c: see switch/worker.h. */
#include "vale/switch/worker.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/time.h"
#include "vale/shared.h"

enum {
    MS_NS = 1000000,
    TICK_NS = 200 * MS_NS,
    /* DPDK's memif client has no fence between publishing frames and reading whether to signal
     * them. Polling a little longer after asking for signals finds what it did not signal. */
    GRACE_NS = 2000,
    ACTIVE_NS = 200000, /* after its last frame a port is polled in every round */
    SCAN_NS = 250,      /* between two polls of idle ports, for each of them: ten times its cost */
    EVENTS_MAX = 64,
    STACK_BYTES = 1 << 20, /* batches are on it, and so on the worker's NUMA node */
};

struct order {
    enum { ADD, REMOVE, START, STOP, LIST, QUIT } type;
    struct forwarder *f;
    struct port *port;
    bool forget_macs;
    uint32_t cursor;
    struct fdb_row *rows;
    size_t rows_n;
};

struct worker {
    struct forwarder *switches[VALE_SWITCHES_MAX];
    unsigned switches_n;
    bool wants_wakeups;
    int64_t now_ns, spin_until_ns, tick_ns;
    _Atomic int64_t awake_ns; /* when its round began; TIME_NEVER while it sleeps */
    _Atomic(struct order *) order;
    sem_t done;
    int epoll, doorbell;
    pthread_t thread;
    LIST_ENTRY(worker) link;
};

static LIST_HEAD(, worker) workers; /* the control thread's */

/* --- the worker's side ------------------------------------------------------------------------ */

static void tell_port(const struct worker *w, struct port *p)
{
    if (p->ops->want_wakeups && !port_has_failed(p))
        p->ops->want_wakeups(p, w->wants_wakeups);
}

static void want_wakeups(struct worker *w, bool wanted)
{
    w->wants_wakeups = wanted;
    for (unsigned i = 0; i < w->switches_n; i++)
        for (unsigned k = 0; k < w->switches[i]->owned.n; k++)
            tell_port(w, w->switches[i]->owned.v[k]);
}

static void carry_out(struct worker *w, struct order *o)
{
    switch (o->type) {
    case ADD:
        w->switches[w->switches_n++] = o->f;
        if (o->f->index == 0)
            fdb_move_here(&o->f->fdb);
        want_wakeups(w, false);
        break;
    case REMOVE:
        for (unsigned i = 0; i < w->switches_n; i++)
            if (w->switches[i] == o->f)
                w->switches[i] = w->switches[--w->switches_n];
        w->spin_until_ns = 0;
        break;
    case START:
        forwarder_start(o->f, o->port);
        want_wakeups(w, false);
        break;
    case STOP:
        if (o->forget_macs)
            fdb_forget_port(&o->f->fdb, o->port->number);
        forwarder_stop(o->f, o->port);
        break;
    case LIST:
        o->rows_n = fdb_list(&o->f->fdb, &o->cursor, o->rows, o->rows_n);
        break;
    case QUIT:
        break;
    }
}

static void spin_for(struct worker *w, int64_t ns)
{
    if (w->spin_until_ns < w->now_ns + ns)
        w->spin_until_ns = w->now_ns + ns;
}

/* Gives each port one turn. Returns whether any had frames. */
static bool serve_ports(struct worker *w, struct forwarder *f, const struct port_list *ports)
{
    struct port *served[VALE_PORTS_MAX];
    unsigned served_n = 0;
    bool busy = false;
    for (unsigned i = 0; i < ports->n; i++) {
        struct port *p = ports->v[i];
        int64_t began_ns = w->now_ns;
        enum turn turn = forwarder_turn(f, p, began_ns);
        if (turn == TURN_FORWARDED) {
            w->now_ns = f->active_ns[p->number] = clock_monotonic_ns();
            vale_count(&p->counters->busy_ns, (uint64_t)(w->now_ns - began_ns));
            served[served_n++] = p;
        }
        busy |= turn != TURN_IDLE;
    }
    if (served_n && f->receivers.n + f->senders.n) {
        int64_t began_ns = w->now_ns;
        forwarder_flush(f);
        w->now_ns = clock_monotonic_ns();
        for (unsigned i = 0; i < served_n; i++)
            vale_count(&served[i]->counters->busy_ns, (uint64_t)(w->now_ns - began_ns) / served_n);
    }
    if (busy)
        spin_for(w, (int64_t)f->config.spin_us * 1000);
    return busy;
}

/* While the active ports have frames, the idle ones get a tenth of the time at most. Returns false
 * only if no port at all has a frame. */
static bool serve_switch(struct worker *w, struct forwarder *f)
{
    if (w->now_ns < f->scan_ns && serve_ports(w, f, &f->active))
        return true;
    if (!serve_ports(w, f, &f->owned)) {
        f->scan_ns = 0;
        return false;
    }
    f->active.n = 0;
    for (unsigned i = 0; i < f->owned.n; i++)
        if (w->now_ns - f->active_ns[f->owned.v[i]->number] < ACTIVE_NS)
            f->active.v[f->active.n++] = f->owned.v[i];
    f->scan_ns = w->now_ns + (int64_t)(f->owned.n - f->active.n) * SCAN_NS;
    return true;
}

/* Wake-ups are edge-triggered and never read: that saves a call, and a read could block.
 * worker_watch stands in for a timeout, whose timer would delay each wake-up. */
static void go_idle(struct worker *w)
{
    struct epoll_event events[EVENTS_MAX];
    if (!w->wants_wakeups) {
        want_wakeups(w, true);
        shared_fence();
        spin_for(w, GRACE_NS);
        return;
    }
    atomic_store_explicit(&w->awake_ns, TIME_NEVER, memory_order_relaxed);
    epoll_wait(w->epoll, events, EVENTS_MAX, -1);
}

static void round_of(struct worker *w)
{
    bool busy = false;
    w->now_ns = clock_monotonic_ns();
    atomic_store_explicit(&w->awake_ns, w->now_ns, memory_order_relaxed);
    for (unsigned i = 0; i < w->switches_n; i++)
        busy |= serve_switch(w, w->switches[i]);
    if (w->now_ns >= w->tick_ns) {
        w->tick_ns = w->now_ns + TICK_NS;
        for (unsigned i = 0; i < w->switches_n; i++)
            forwarder_tick(w->switches[i], w->now_ns);
    }
    if (busy && w->wants_wakeups)
        want_wakeups(w, false);
    else if (!busy && w->now_ns >= w->spin_until_ns)
        go_idle(w);
}

static void *work(void *arg)
{
    struct worker *w = arg;
    prctl(PR_SET_NAME, "vale-worker");
    for (bool quit = false; !quit;) {
        round_of(w);
        struct order *o = atomic_load_explicit(&w->order, memory_order_acquire);
        if (!o)
            continue;
        carry_out(w, o);
        quit = o->type == QUIT;
        atomic_store(&w->order, NULL);
        sem_post(&w->done);
    }
    return NULL;
}

/* --- the control thread's side ---------------------------------------------------------------- */

static void interrupted(int signal_number)
{
    (void)signal_number;
}

void worker_watch(struct worker *w)
{
    int64_t awake_ns = atomic_load_explicit(&w->awake_ns, memory_order_relaxed);
    if (awake_ns == TIME_NEVER)
        eventfd_write(w->doorbell, 1);
    else if (awake_ns < clock_monotonic_ns() - 10 * MS_NS)
        pthread_kill(w->thread, SIGURG);
}

static void call(struct worker *w, struct order *o)
{
    atomic_store(&w->order, o);
    eventfd_write(w->doorbell, 1);
    for (;;) {
        time_ms until = clock_wall() + WORKER_WATCH_MS;
        if (sem_timedwait(&w->done, &(struct timespec){until / 1000, until % 1000 * MS_NS}) == 0)
            return;
        /* It may be waiting for a lock of a worker that is blocked. */
        for (struct worker *any = LIST_FIRST(&workers); any; any = LIST_NEXT(any, link))
            worker_watch(any);
    }
}

static int poll_fd(struct worker *w, int op, int fd)
{
    return epoll_ctl(w->epoll, op, fd, &(struct epoll_event){.events = EPOLLIN | EPOLLET});
}

static void poll_port(struct worker *w, int op, struct port *p)
{
    for (unsigned i = 0; i < p->wakeups_n; i++)
        if (poll_fd(w, op, p->wakeups[i]) < 0 && op == EPOLL_CTL_ADD)
            port_fail(p, "the worker cannot wait for its signals");
}

static void release(struct worker *w)
{
    close(w->epoll);
    close(w->doorbell);
    sem_destroy(&w->done);
    free(w);
}

static int start_thread(struct worker *w, int cpu)
{
    pthread_attr_t attr;
    pthread_attr_init(&attr);
    pthread_attr_setstacksize(&attr, STACK_BYTES);
    if (cpu != VALE_CPU_ANY) {
        cpu_set_t set;
        CPU_ZERO(&set);
        CPU_SET((size_t)cpu, &set);
        pthread_attr_setaffinity_np(&attr, sizeof(set), &set);
    }
    int r = pthread_create(&w->thread, &attr, work, w);
    pthread_attr_destroy(&attr);
    return r;
}

int worker_new(int cpu, struct worker **ret, struct err *e)
{
    struct worker *w = MEM_NEW(struct worker);
    sigaction(SIGURG, &(struct sigaction){.sa_handler = interrupted}, NULL); /* no SA_RESTART */
    sem_init(&w->done, 0, 0);
    w->epoll = epoll_create1(EPOLL_CLOEXEC);
    w->doorbell = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    bool made = w->epoll >= 0 && w->doorbell >= 0 && poll_fd(w, EPOLL_CTL_ADD, w->doorbell) == 0;
    int r = made ? start_thread(w, cpu) : errno;
    if (r == 0) {
        LIST_INSERT_HEAD(&workers, w, link);
        *ret = w;
        return 0;
    }
    release(w);
    if (r == EINVAL)
        return err_set(e, ERR_FIELD_RANGE, what("the switch cannot run on CPU %d", cpu),
            why("this host has no such CPU online, or kard-vale may not use it"),
            fix("choose a CPU that lscpu lists, or leave cpu unset"));
    return err_set(e, ERR_IO, what("cannot start the switch's thread"), strerror(r),
        fix("raise TasksMax or LimitNOFILE of kard-vale.service"));
}

void worker_free(struct worker *w)
{
    call(w, &(struct order){QUIT});
    pthread_join(w->thread, NULL);
    LIST_REMOVE(w, link);
    release(w);
}

void worker_add(struct worker *w, struct forwarder *f)
{
    for (unsigned i = 0; i < f->owned.n; i++)
        poll_port(w, EPOLL_CTL_ADD, f->owned.v[i]);
    call(w, &(struct order){ADD, f});
}

void worker_remove(struct worker *w, struct forwarder *f)
{
    call(w, &(struct order){REMOVE, f});
    for (unsigned i = 0; i < f->owned.n; i++)
        poll_port(w, EPOLL_CTL_DEL, f->owned.v[i]);
}

void worker_start_port(struct worker *w, struct forwarder *f, struct port *p)
{
    if (p->owner == f->index)
        poll_port(w, EPOLL_CTL_ADD, p);
    call(w, &(struct order){START, f, p});
}

void worker_stop_port(struct worker *w, struct forwarder *f, struct port *p, bool forget_macs)
{
    bool runs = f->by_number[p->number] == p;
    if (runs || forget_macs)
        call(w, &(struct order){STOP, f, p, forget_macs});
    if (runs && p->owner == f->index)
        poll_port(w, EPOLL_CTL_DEL, p);
}

size_t worker_list_macs(
    struct worker *w, struct forwarder *f, uint32_t *cursor, struct fdb_row *ret, size_t most)
{
    struct order o = {LIST, f, .cursor = *cursor, .rows = ret, .rows_n = most};
    call(w, &o);
    *cursor = o.cursor;
    return o.rows_n;
}
