/* switches.c: the switches of this host, and which worker each has. Switches that name the same CPU
 * share one; a switch that names none has its own. */
#include <stdlib.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "vale/service/service.h"

/* The worker that another switch has on this CPU. */
static struct worker *shared_worker(
    const struct service *s, const struct service_switch *sw, int cpu)
{
    struct service_switch *other;
    for (size_t i = 0;
         cpu != VALE_CPU_ANY && map_each(&s->switches, &i, NULL, NULL, (void **)&other);)
        if (other != sw && other->forwarder.config.cpu == cpu)
            return other->worker;
    return NULL;
}

static void leave_worker(struct service *s, struct service_switch *sw, const struct worker *next)
{
    worker_remove(sw->worker, &sw->forwarder);
    if (sw->worker != next && !shared_worker(s, sw, sw->forwarder.config.cpu))
        worker_free(sw->worker);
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
    struct worker *w = sw && sw->forwarder.config.cpu == c.cpu ? sw->worker
                                                               : shared_worker(s, sw, c.cpu);
    if (!w && (r = worker_new(c.cpu, &w, e)) < 0)
        return r;
    if (sw) {
        leave_worker(s, sw, w);
        sw->forwarder.config = c;
    } else {
        uint64_t key;
        crypto_random(&key, sizeof(key));
        sw = MEM_NEW(struct service_switch);
        forwarder_init(&sw->forwarder, &c, key, clock_monotonic_ns());
        map_set_str(&s->switches, c.name, sw);
    }
    sw->worker = w;
    worker_add(w, &sw->forwarder);
    s->unsaved = true;
    return 0;
}

void switches_delete(struct service *s, struct service_switch *sw)
{
    for (size_t i = 0; i < ARRAY_LEN(sw->ports); i++)
        if (sw->ports[i])
            ports_delete(s, sw->ports[i]);
    leave_worker(s, sw, NULL);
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

void switches_start_port(struct service_switch *sw, struct port *p)
{
    if (sw->paused)
        forwarder_start(&sw->forwarder, p);
    else
        worker_start_port(sw->worker, &sw->forwarder, p);
}

void switches_stop_port(struct service_switch *sw, struct port *p, bool forget_macs)
{
    worker_stop_port(sw->worker, &sw->forwarder, p, forget_macs);
}

size_t switches_list_macs(
    struct service_switch *sw, uint32_t *cursor, struct fdb_row *ret, size_t most)
{
    if (sw->paused)
        return fdb_list(&sw->forwarder.fdb, cursor, ret, most);
    return worker_list_macs(sw->worker, &sw->forwarder, cursor, ret, most);
}

void switches_watch(struct service_switch *sw)
{
    worker_watch(sw->worker);
}

void switches_pause(struct service_switch *sw)
{
    worker_remove(sw->worker, &sw->forwarder);
    sw->paused = true;
}

void switches_resume(struct service_switch *sw)
{
    sw->paused = false;
    worker_add(sw->worker, &sw->forwarder);
}
