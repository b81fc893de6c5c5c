/* switches.c: the switches of this host, and which workers each has: one for each of its CPUs.
 * Switches that name the same CPU share its worker; a switch that names none has its own.
 *
 * A port's owner learns its addresses, and any worker may displace them. So the owner is the last
 * to start a port and the first to stop it. */
#include <stdlib.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "vale/service/service.h"

/* The worker that this switch has on the CPU; NULL: none. */
static struct worker *worker_on(const struct service_switch *sw, int cpu)
{
    for (unsigned i = 0; sw && i < sw->workers_n; i++)
        if (vale_switch_cpu(&sw->forwarder.config, i) == cpu)
            return sw->workers[i].worker;
    return NULL;
}

static struct worker *existing_worker(
    const struct service *s, const struct service_switch *sw, int cpu)
{
    struct worker *w = worker_on(sw, cpu);
    struct service_switch *other;
    for (size_t i = 0;
         !w && cpu != VALE_CPU_ANY && map_each(&s->switches, &i, NULL, NULL, (void **)&other);)
        w = worker_on(other, cpu);
    return w;
}

static bool is_in_use(const struct service *s, const struct worker *w)
{
    struct service_switch *sw;
    for (size_t i = 0; map_each(&s->switches, &i, NULL, NULL, (void **)&sw);)
        for (unsigned k = 0; k < sw->workers_n; k++)
            if (sw->workers[k].worker == w)
                return true;
    return false;
}

struct worker_list {
    struct worker *v[VALE_CPUS_MAX];
    unsigned n;
};

static void free_unused(const struct service *s, const struct worker_list *l)
{
    for (unsigned i = 0; i < l->n; i++)
        if (!is_in_use(s, l->v[i]))
            worker_free(l->v[i]);
}

static int find_workers(const struct service *s, const struct service_switch *sw,
    const struct vale_switch_config *c, struct worker_list *ret, struct err *e)
{
    for (ret->n = 0; ret->n <= c->other_cpus_n; ret->n++) {
        int cpu = vale_switch_cpu(c, ret->n), r;
        if (!(ret->v[ret->n] = existing_worker(s, sw, cpu)) &&
            (r = worker_new(cpu, &ret->v[ret->n], e)) < 0) {
            free_unused(s, ret);
            return r;
        }
    }
    return 0;
}

void switches_pause(struct service_switch *sw)
{
    for (unsigned i = 0; i < sw->workers_n; i++)
        worker_remove(sw->workers[i].worker, sw->workers[i].forwarder);
    sw->paused = true;
}

void switches_resume(struct service_switch *sw)
{
    sw->paused = false;
    for (unsigned i = 0; i < sw->workers_n; i++) {
        sw->workers[i].forwarder->fdb.sets = sw->forwarder.fdb.sets; /* the first has moved them */
        worker_add(sw->workers[i].worker, sw->workers[i].forwarder);
    }
}

/* Leaves the first forwarder, which knows the running ports. Returns the workers that it had. */
static struct worker_list leave_workers(struct service_switch *sw)
{
    struct worker_list had = {.n = sw->workers_n};
    switches_pause(sw);
    for (unsigned i = 0; i < had.n; i++) {
        had.v[i] = sw->workers[i].worker;
        if (i > 0) {
            forwarder_done(sw->workers[i].forwarder);
            free(sw->workers[i].forwarder);
        }
    }
    sw->workers_n = 0;
    return had;
}

/* Deals the running ports out to the workers in turn. */
static void join_workers(struct service_switch *sw, const struct worker_list *l)
{
    struct port_list ports = sw->forwarder.running;
    for (unsigned k = 0; k < ports.n; k++) {
        forwarder_stop(&sw->forwarder, ports.v[k]);
        ports.v[k]->owner = (uint8_t)(k % l->n);
        ports.v[k]->shared = l->n > 1;
    }
    for (unsigned i = 0; i < l->n; i++) {
        struct forwarder *f = i == 0 ? &sw->forwarder : MEM_NEW(struct forwarder);
        if (i > 0)
            forwarder_init_beside(f, &sw->forwarder, (uint8_t)i);
        for (unsigned k = 0; k < ports.n; k++)
            forwarder_start(f, ports.v[k]);
        sw->workers[sw->workers_n++] = (struct switch_worker){l->v[i], f};
    }
    switches_resume(sw);
}

int switches_set(struct service *s, const struct value *config, struct err *e)
{
    struct vale_switch_config c;
    int r = vale_switch_from_value(config, &c, e);
    if (r < 0)
        return r;
    struct service_switch *sw = map_get_str(&s->switches, c.name);
    if (!sw && s->switches.n == VALE_SWITCHES_MAX)
        return err_set(e, ERR_LIMIT, what("fast switch %s exceeds the limit", c.name),
            why("a host can have at most %d fast switches", VALE_SWITCHES_MAX),
            fix("delete unused fast switches"));
    struct worker_list had = {0}, workers;
    if ((r = find_workers(s, sw, &c, &workers, e)) < 0)
        return r;
    if (sw) {
        had = leave_workers(sw);
        sw->forwarder.config = c;
    } else {
        uint64_t key;
        crypto_random(&key, sizeof(key));
        sw = MEM_NEW(struct service_switch);
        forwarder_init(&sw->forwarder, &c, key, clock_monotonic_ns());
        map_set_str(&s->switches, c.name, sw);
    }
    join_workers(sw, &workers);
    free_unused(s, &had);
    s->unsaved = true;
    return 0;
}

void switches_delete(struct service *s, struct service_switch *sw)
{
    for (size_t i = 0; i < ARRAY_LEN(sw->ports); i++)
        if (sw->ports[i])
            ports_delete(s, sw->ports[i]);
    struct worker_list had = leave_workers(sw);
    free_unused(s, &had);
    map_remove_str(&s->switches, sw->forwarder.config.name);
    forwarder_done(&sw->forwarder);
    free(sw);
    s->unsaved = true;
}

struct value *switches_to_value(const struct service *s)
{
    struct value *list = value_list();
    struct service_switch *sw;
    for (size_t i = 0; map_each(&s->switches, &i, NULL, NULL, (void **)&sw);)
        value_add(list, vale_switch_to_value(&sw->forwarder.config));
    return list;
}

/* The worker with the fewest ports gets it. */
void switches_start_port(struct service_switch *sw, struct port *p)
{
    unsigned owner = 0;
    for (unsigned i = 1; i < sw->workers_n; i++)
        if (sw->workers[i].forwarder->owned.n < sw->workers[owner].forwarder->owned.n)
            owner = i;
    p->owner = (uint8_t)owner;
    p->shared = sw->workers_n > 1;
    for (unsigned i = 1; i <= sw->workers_n; i++) {
        const struct switch_worker *w = &sw->workers[(owner + i) % sw->workers_n];
        if (sw->paused)
            forwarder_start(w->forwarder, p);
        else
            worker_start_port(w->worker, w->forwarder, p);
    }
}

void switches_stop_port(struct service_switch *sw, struct port *p, bool forget_macs)
{
    for (unsigned i = 0; i < sw->workers_n; i++) {
        const struct switch_worker *w = &sw->workers[(p->owner + i) % sw->workers_n];
        worker_stop_port(w->worker, w->forwarder, p, forget_macs && i == 0);
    }
}

size_t switches_list_macs(
    struct service_switch *sw, uint32_t *cursor, struct fdb_row *ret, size_t most)
{
    if (sw->paused)
        return fdb_list(&sw->forwarder.fdb, cursor, ret, most);
    return worker_list_macs(sw->workers[0].worker, &sw->forwarder, cursor, ret, most);
}

void switches_watch(struct service_switch *sw)
{
    for (unsigned i = 0; i < sw->workers_n; i++)
        worker_watch(sw->workers[i].worker);
    fdb_use_huge_page(&sw->forwarder.fdb);
}
