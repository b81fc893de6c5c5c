/* handover_fuzz.c: the state that one kard-vale saves for the next. A true state, with a guest that
 * has got some way through its handshake, is changed in its values and in its bytes. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/log.h"
#include "guest_fuzz.h"
#include "vale/service/service.h"

static struct vale_counters counters[VALE_HOST_PORTS_MAX];

/* Walks down as the input says, and changes what it finds. */
static void spoil(struct value *v)
{
    static const int64_t edges[] = {-1, 0, 1, 255, 65536, INT32_MAX, INT64_MAX, INT64_MIN};
    while ((value_is(v, VALUE_MAP) || value_is(v, VALUE_LIST)) && v->n) {
        struct value **child = &v->v[next() % v->n];
        unsigned how = next();
        if (how >= 248 && v->type == VALUE_LIST) {
            value_add(v, value_clone(*child));
            return;
        }
        if (how >= 240 || (*child)->type == VALUE_INT || (*child)->type == VALUE_BOOL) {
            struct value *other = how >= 240                     ? value_null()
                                  : (*child)->type == VALUE_BOOL ? value_bool(!(*child)->b)
                                  : how & 1
                                      ? value_int(edges[how / 2 % ARRAY_LEN(edges)])
                                      : value_int((*child)->i ^ (int64_t)next() << how / 2 % 48);
            value_free(*child);
            *child = other;
            return;
        }
        v = *child;
    }
}

static void add_document(struct buf *to, struct value *v)
{
    struct buf packed = BUF_INIT;
    value_to_msgpack(v, &packed);
    buf_add(to, &(uint32_t){(uint32_t)packed.n}, sizeof(uint32_t));
    buf_add(to, packed.p, packed.n);
    buf_done(&packed);
    value_free(v);
}

static struct value *saved_port(const struct driver *d, const char *name, struct saved_fds *fds)
{
    struct vale_port_status status = {.config = {.vale = "fuzz"}};
    status.config.type = d->is.layout == MEMIF ? VALE_MEMIF : VALE_VHOST_USER;
    snprintf(status.config.name, sizeof(status.config.name), "%s", name);
    struct value *v = vale_status_to_value(&status);
    value_set_int(v, "number", d->port->number);
    value_add(value_set(v, "counters", value_list()), value_int(7));
    d->type->save(d->port, value_set(v, "guest", value_map()), fds);
    return v;
}

/* Returns whether the state is as it was saved. */
static bool save(struct parcel *ret)
{
    struct value *header = value_map(), *v = value_map();
    struct value *ports = value_set(v, "ports", value_list());
    unsigned values = next() % 8, bytes = next() % 32;
    value_set_int(header, "format", HANDOVER_FORMAT);
    value_set_int(header, "switches", 1);
    value_set(v, "config", vale_switch_to_value(&sw.config));
    value_add(value_set(v, "macs", value_list()), value_int(INT64_C(2) << 48 | 2));
    value_add(ports, saved_port(&liar, "liar", &ret->fds));
    value_add(ports, saved_port(&honest, "honest", &ret->fds));
    for (unsigned i = 0; i < values; i++)
        spoil(next() % 4   ? value_get(ports->v[0], "guest")
              : next() % 2 ? ports->v[0]
                           : value_get(v, "macs"));
    add_document(&ret->bytes, header);
    add_document(&ret->bytes, v);
    for (unsigned i = 28; i < bytes; i++)
        ret->bytes.p[next16() % ret->bytes.n] ^= next();
    if (bytes == 28)
        ret->bytes.n = next16() % ret->bytes.n;
    for (size_t i = 0; i < ret->fds.n; i++)
        ret->fds.v[i] = dup(ret->fds.v[i]);
    return values == 0 && bytes < 28;
}

static int open_files(void)
{
    int n = 0;
    for (int fd = 0; fd < 128; fd++)
        n += fcntl(fd, F_GETFD) >= 0;
    return n;
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    static struct service s;
    struct parcel parcel = {0};
    struct err e;
    void *restored;
    log_set_level(LOG_ERROR);
    FUZZ_CHECK(crypto_init() >= 0);
    int files = open_files();
    guests_open(p, n, MEMIF, 3);
    driver_open_port(&liar, 1);
    for (size_t i = 0, unsaid = next() % 64; i + (unsaid < 32 ? 0 : unsaid - 32) < liar.handshake_n;
         i++)
        FUZZ_CHECK(driver_say(&liar, &liar.handshake[i]));
    bool intact = save(&parcel);

    s = (struct service){"/dev/null", .epoll = epoll_create1(0), .counters = counters};
    requests_init(&s);
    driver_send(&liar, 0, frame_fill(frame, 60, 1, 2, 0), 60, NULL);
    driver_send(&honest, 0, frame_fill(frame, 60, 2, 0xff, 0), 60, NULL);
    int r = handover_restore(&s, &parcel, NULL, &e);
    FUZZ_CHECK(!intact || (r == 0 && s.ports.n == 2));
    parcel_close(&parcel);
    parcel_done(&parcel);
    for (size_t i = 0; map_each(&s.switches, &i, NULL, NULL, &restored);)
        switches_delete(&s, restored);
    map_done(&s.switches);
    map_done(&s.ports);
    watch_close(&s, &s.listener);
    close(s.epoll);
    guests_close();
    FUZZ_CHECK(open_files() == files);
    return 0;
}
