/* kernel_thread.c: a kernel whose calls block a thread of their own.
 *
 *   caller's thread                      kard-kernel
 *   apply ──> the call ─ ─ ─ ─ ─ ─ ─ ─> the real kernel's apply
 *   others are served (base/yield.h)          │ milliseconds, or minutes: the kernel has one
 *   returns <─ ─ ─ ─ ─ eventfd <───────────────┘ lock for all network namespaces of the host
 *
 * To the caller it is any other kernel: one call at a time, which returns when it is done. So the
 * real one is never entered twice. Reading events and features never blocks, and stays here. */
#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/kernel/kernel.h"

enum { STACK_BYTES = 512 << 10 };

struct kernel_thread;

struct call { /* what one of the operations was called with */
    void (*run)(struct kernel *real, struct call *c);
    bool with_stats;
    const char *const *names;
    bool *ret_more;
    struct netstate *state;
    const struct kop *ops;
    size_t n;
    struct kop_result *results;
    const struct netif *link;
    struct nic_hardware *hardware;
    struct learned_macs *macs;
    struct neighbours *neighbours;
    struct link_dependents *dependents;
    route_visitor *visit_route;
    void *visit_ctx;
    uint32_t index;
    struct link_counters *counters;
    struct foreign_rules **rules;
    uint64_t digest;
    struct bridge_firewall *firewall;
    struct device_report *device;
    struct filter_ownership *ownership;
    struct element_counts *elements;
    unsigned part, set;
    const char *name;
    const struct connection_visitor *visitor;
    struct connection_import *import;
    bool count;
    struct err *e;
    int result;
};

struct kernel_thread {
    struct kernel base;
    struct kernel_ops ops; /* without what the real one lacks */
    struct kernel *real;
    pthread_t thread;
    int done_fd;
    pthread_mutex_t lock; /* guards all below */
    pthread_cond_t wake;
    struct call *call; /* to be carried out */
    bool stop;
};

/* --- the thread ------------------------------------------------------------------------------- */

static void *work(void *arg)
{
    struct kernel_thread *t = arg;
    const uint64_t one = 1;
    pthread_mutex_lock(&t->lock);
    for (;;) {
        while (t->call == NULL && !t->stop)
            pthread_cond_wait(&t->wake, &t->lock);
        if (t->call == NULL)
            break;
        struct call *c = t->call;
        pthread_mutex_unlock(&t->lock);
        c->run(t->real, c);
        pthread_mutex_lock(&t->lock);
        t->call = NULL;
        pthread_mutex_unlock(&t->lock); /* or the caller would wake up only to wait for it */
        ssize_t n = write(t->done_fd, &one, sizeof(one));
        assert(n == sizeof(one));
        (void)n;
        pthread_mutex_lock(&t->lock);
    }
    pthread_mutex_unlock(&t->lock);
    return NULL;
}

/* Signals are for the loop's thread. */
static int thread_start(struct kernel_thread *t)
{
    sigset_t all, before;
    pthread_attr_t attr;
    sigfillset(&all);
    pthread_attr_init(&attr);
    pthread_attr_setstacksize(&attr, STACK_BYTES);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int rc = pthread_create(&t->thread, &attr, work, t);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    pthread_attr_destroy(&attr);
    if (rc == 0)
        pthread_setname_np(t->thread, "kard-kernel");
    return rc;
}

/* --- the caller ------------------------------------------------------------------------------- */

static int call(struct kernel *k, struct call *c)
{
    struct kernel_thread *t = (struct kernel_thread *)k;
    uint64_t count;
    pthread_mutex_lock(&t->lock);
    assert(t->call == NULL);
    t->call = c;
    pthread_mutex_unlock(&t->lock);
    pthread_cond_signal(&t->wake);
    yield_until_readable(t->done_fd);
    while (read(t->done_fd, &count, sizeof(count)) < 0 && errno == EINTR)
        continue;
    pthread_mutex_lock(&t->lock); /* what the thread wrote is seen here */
    int r = c->result;
    pthread_mutex_unlock(&t->lock);
    return r;
}

static void run_dump(struct kernel *real, struct call *c)
{
    c->result = real->ops->dump(real, c->with_stats, c->state, c->e);
}

static int dump(struct kernel *k, bool with_stats, struct netstate *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_dump, .with_stats = with_stats, .state = ret, .e = e});
}

static void run_look(struct kernel *real, struct call *c)
{
    c->result = real->ops->look(real, c->names, c->n, c->state, c->ret_more, c->e);
}

static int look(struct kernel *k, const char *const *names, size_t n, struct netstate *ret,
    bool *ret_more, struct err *e)
{
    return call(k,
        &(struct call){
            .run = run_look, .names = names, .n = n, .state = ret, .ret_more = ret_more, .e = e});
}

static void run_apply(struct kernel *real, struct call *c)
{
    c->result = real->ops->apply(real, c->ops, c->n, c->results, c->e);
}

static int apply(struct kernel *k, const struct kop *ops, size_t n, struct kop_result *ret_results,
    struct err *e)
{
    return call(
        k, &(struct call){.run = run_apply, .ops = ops, .n = n, .results = ret_results, .e = e});
}

static void run_advance(struct kernel *real, struct call *c)
{
    c->result = real->ops->advance(real, c->ops, c->n);
}

static bool advance(struct kernel *k, const struct kop *ops, size_t n)
{
    return call(k, &(struct call){.run = run_advance, .ops = ops, .n = n});
}

static void run_hardware(struct kernel *real, struct call *c)
{
    c->result = real->ops->hardware(real, c->link, c->hardware, c->e);
}

static int hardware(
    struct kernel *k, const struct netif *l, struct nic_hardware *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_hardware, .link = l, .hardware = ret, .e = e});
}

static void run_macs(struct kernel *real, struct call *c)
{
    c->result = real->ops->macs(real, c->link, c->macs, c->e);
}

static int macs(
    struct kernel *k, const struct netif *bridge, struct learned_macs *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_macs, .link = bridge, .macs = ret, .e = e});
}

static void run_neighbours(struct kernel *real, struct call *c)
{
    c->result = real->ops->neighbours(real, c->neighbours, c->e);
}

static int neighbours(struct kernel *k, struct neighbours *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_neighbours, .neighbours = ret, .e = e});
}

static void run_routes(struct kernel *real, struct call *c)
{
    c->result = real->ops->routes(real, c->visit_route, c->visit_ctx, c->e);
}

static int routes(struct kernel *k, route_visitor *visit, void *ctx, struct err *e)
{
    return call(
        k, &(struct call){.run = run_routes, .visit_route = visit, .visit_ctx = ctx, .e = e});
}

static void run_dependents(struct kernel *real, struct call *c)
{
    c->result = real->ops->dependents(real, c->link, c->dependents, c->e);
}

static int dependents(
    struct kernel *k, const struct netif *l, struct link_dependents *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_dependents, .link = l, .dependents = ret, .e = e});
}

static void run_counters(struct kernel *real, struct call *c)
{
    c->result = real->ops->counters(real, c->index, c->counters, c->e);
}

static int counters(struct kernel *k, uint32_t of, struct link_counters *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_counters, .index = of, .counters = ret, .e = e});
}

static void run_foreign_rules(struct kernel *real, struct call *c)
{
    c->result = real->ops->foreign_rules(real, c->digest, c->rules, c->e);
}

static int foreign_rules(
    struct kernel *k, uint64_t known, struct foreign_rules **ret, struct err *e)
{
    return call(k, &(struct call){.run = run_foreign_rules, .digest = known, .rules = ret, .e = e});
}

static void run_foreign_program(struct kernel *real, struct call *c)
{
    c->result = real->ops->foreign_program(real, c->index, c->e);
}

static int foreign_program(struct kernel *k, uint32_t index, struct err *e)
{
    return call(k, &(struct call){.run = run_foreign_program, .index = index, .e = e});
}

static void run_firewall(struct kernel *real, struct call *c)
{
    c->result = real->ops->firewall(real, c->count, c->firewall, c->e);
}

static int firewall(struct kernel *k, bool count, struct bridge_firewall *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_firewall, .count = count, .firewall = ret, .e = e});
}

static void run_elements(struct kernel *real, struct call *c)
{
    c->result = real->ops->elements(real, c->part, c->set, c->name, c->elements, c->e);
}

static int elements(struct kernel *k, unsigned part, unsigned set, const char *link,
    struct element_counts *ret, struct err *e)
{
    return call(k,
        &(struct call){
            .run = run_elements, .part = part, .set = set, .name = link, .elements = ret, .e = e});
}

static void run_edit_connections(struct kernel *real, struct call *c)
{
    c->result = real->ops->edit_connections(real, c->visitor, c->e);
}

static int edit_connections(struct kernel *k, const struct connection_visitor *f, struct err *e)
{
    return call(k, &(struct call){.run = run_edit_connections, .visitor = f, .e = e});
}

static void run_import_connections(struct kernel *real, struct call *c)
{
    c->result = real->ops->import_connections(real, c->import, c->e);
}

static int import_connections(struct kernel *k, struct connection_import *x, struct err *e)
{
    return call(k, &(struct call){.run = run_import_connections, .import = x, .e = e});
}

static void run_own_filter(struct kernel *real, struct call *c)
{
    c->result = real->ops->own_filter(real, c->ownership, c->e);
}

static int own_filter(struct kernel *k, struct filter_ownership *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_own_filter, .ownership = ret, .e = e});
}

static void run_wireguard(struct kernel *real, struct call *c)
{
    c->result = real->ops->wireguard(real, c->state, c->e);
}

static int wireguard(struct kernel *k, struct netstate *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_wireguard, .state = ret, .e = e});
}

static void run_device(struct kernel *real, struct call *c)
{
    c->result = real->ops->device(real, c->link, c->device, c->e);
}

static int device(struct kernel *k, const struct netif *l, struct device_report *ret, struct err *e)
{
    return call(k, &(struct call){.run = run_device, .link = l, .device = ret, .e = e});
}

/* --- what does not block ---------------------------------------------------------------------- */

static void wireguard_key(struct kernel *k, const struct dh_secret *key)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    real->ops->wireguard_key(real, key);
}

static void announce(struct kernel *k, const struct netif *l, const struct ip *address)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    real->ops->announce(real, l, address);
}

static void watch(struct kernel *k, const char *name)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    real->ops->watch(real, name);
}

static int fd(struct kernel *k)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    return real->ops->fd(real);
}

static unsigned events(struct kernel *k)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    return real->ops->events(real);
}

static void changes(struct kernel *k, struct link_changes *to)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    real->ops->changes(real, to);
}

static const struct kernel_features *features(struct kernel *k)
{
    struct kernel *real = ((struct kernel_thread *)k)->real;
    return real->ops->features(real);
}

/* --- life ------------------------------------------------------------------------------------- */

static void thread_free(struct kernel_thread *t)
{
    if (t->done_fd >= 0)
        close(t->done_fd);
    pthread_cond_destroy(&t->wake);
    pthread_mutex_destroy(&t->lock);
    free(t);
}

static void close_(struct kernel *k)
{
    struct kernel_thread *t = (struct kernel_thread *)k;
    pthread_mutex_lock(&t->lock);
    t->stop = true;
    pthread_cond_signal(&t->wake);
    pthread_mutex_unlock(&t->lock);
    pthread_join(t->thread, NULL);
    t->real->ops->close(t->real);
    thread_free(t);
}

int kernel_thread_open(struct kernel *real, struct kernel **ret_kernel, struct err *e)
{
    struct kernel_thread *t = MEM_NEW(struct kernel_thread);
    t->real = real;
    t->ops = (struct kernel_ops){
        .dump = dump,
        .look = look,
        .apply = apply,
        .fd = fd,
        .events = events,
        .changes = changes,
        .features = features,
        .close = close_,
        .advance = real->ops->advance != NULL ? advance : NULL,
        .hardware = real->ops->hardware != NULL ? hardware : NULL,
        .macs = real->ops->macs != NULL ? macs : NULL,
        .neighbours = real->ops->neighbours != NULL ? neighbours : NULL,
        .dependents = real->ops->dependents != NULL ? dependents : NULL,
        .routes = real->ops->routes != NULL ? routes : NULL,
        .counters = real->ops->counters != NULL ? counters : NULL,
        .foreign_rules = real->ops->foreign_rules != NULL ? foreign_rules : NULL,
        .foreign_program = real->ops->foreign_program != NULL ? foreign_program : NULL,
        .firewall = real->ops->firewall != NULL ? firewall : NULL,
        .elements = real->ops->elements != NULL ? elements : NULL,
        .edit_connections = real->ops->edit_connections != NULL ? edit_connections : NULL,
        .import_connections = real->ops->import_connections != NULL ? import_connections : NULL,
        .announce = real->ops->announce != NULL ? announce : NULL,
        .own_filter = real->ops->own_filter != NULL ? own_filter : NULL,
        .wireguard = real->ops->wireguard != NULL ? wireguard : NULL,
        .wireguard_key = real->ops->wireguard_key != NULL ? wireguard_key : NULL,
        .watch = real->ops->watch != NULL ? watch : NULL,
        .device = real->ops->device != NULL ? device : NULL,
    };
    t->base.ops = &t->ops;
    pthread_mutex_init(&t->lock, NULL);
    pthread_cond_init(&t->wake, NULL);
    t->done_fd = eventfd(0, EFD_CLOEXEC);
    int rc = t->done_fd < 0 ? errno : thread_start(t);
    if (rc == 0) {
        *ret_kernel = &t->base;
        return 0;
    }
    thread_free(t);
    return err_set(e, ERR_KERNEL, what("cannot start the thread for kernel requests"),
        why("%s", strerror(rc)), fix("raise the limits on threads and open files"));
}
