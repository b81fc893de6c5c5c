/* vhost_save.c: the state of a vhost-user port, for the process that takes it over.
 *
 * The state is the list of vhost-user messages that rebuild it. So its format is as stable as the
 * protocol, and it is validated by the code that validates a guest. The positions of running rings
 * are in the rings (virtq_resume). */
#include <linux/if_ether.h>

#include "base/id.h"
#include "vale/switch/vhost.h"

/* {"bytes": hex, "fds": [{"fd": position}]} */
static struct value *encode(
    const struct vhost_message *x, size_t bytes, const struct fds *attached, struct saved_fds *fds)
{
    char text[2 * sizeof(*x) + 1];
    struct value *v = value_map();
    value_set_text(v, "bytes", hex_encode((const uint8_t *)x, bytes, text));
    struct value *list = attached->n ? value_set(v, "fds", value_list()) : NULL;
    for (size_t i = 0; i < attached->n; i++)
        saved_put_fd(fds, value_add(list, value_map()), "fd", attached->v[i]);
    return v;
}

/* Replaces the descriptors in `attached`. false: it is malformed. */
static bool decode(const struct value *v, struct saved_fds *fds, struct vhost_message *ret,
    size_t *ret_bytes, struct fds *attached)
{
    const struct value *list = value_get(v, "fds");
    const char *text = value_get_text(v, "bytes");
    size_t bytes = text ? strlen(text) / 2 : 0, n = value_is(list, VALUE_LIST) ? list->n : 0;
    fds_close(attached);
    *ret = (struct vhost_message){0};
    if (!text || bytes > sizeof(*ret) || n > FDS_MAX || hex_decode(text, (uint8_t *)ret, bytes) < 0)
        return false;
    for (attached->n = 0; attached->n < n; attached->n++)
        attached->v[attached->n] = saved_take_fd(fds, list->v[attached->n], "fd");
    *ret_bytes = bytes;
    return true;
}

static uint64_t whole_bytes(const struct vhost_message *x)
{
    return VHOST_HEADER_BYTES + (uint64_t)x->bytes;
}

struct saving {
    struct value *messages;
    struct saved_fds *fds;
};

static void add(const struct saving *s, const struct vhost_message *x, const struct fds *attached)
{
    value_add(s->messages, encode(x, whole_bytes(x), attached, s->fds));
}

/* fd may be -1. */
static void add_number(const struct saving *s, uint32_t request, uint64_t number, int fd)
{
    add(s, &(struct vhost_message){request, VHOST_VERSION, sizeof(number), {number}},
        &(struct fds){{fd}, fd >= 0});
}

static void add_ring(const struct saving *s, const struct vhost_ring *r, uint32_t index)
{
    struct vhost_message addresses = {VHOST_SET_VRING_ADDR, VHOST_VERSION, sizeof(addresses.ring),
        .ring = {index, r->q.logs_device_area ? VHOST_RING_LOG : 0, r->descriptors, r->device_area,
            r->driver_area, r->q.device_area_in_log}};
    if (r->q.size)
        add_number(s, VHOST_SET_VRING_NUM, (uint64_t)r->q.size << 32 | index, -1);
    if (r->descriptors || r->driver_area || r->device_area)
        add(s, &addresses, &(struct fds){0});
    if (r->base)
        add_number(s, VHOST_SET_VRING_BASE, (uint64_t)r->base << 32 | index, -1);
    if (r->q.call >= 0)
        add_number(s, VHOST_SET_VRING_CALL, index, r->q.call);
    if (r->kick >= 0)
        add_number(s, VHOST_SET_VRING_KICK, index, r->kick);
    if (r->enabled)
        add_number(s, VHOST_SET_VRING_ENABLE, UINT64_C(1) << 32 | index, -1);
}

void vhost_save(const struct port *p, struct value *to, struct saved_fds *fds)
{
    const struct vhost *v = (const struct vhost *)p;
    struct saving s = {value_set(to, "messages", value_list()), fds};
    uint64_t mac = 0;
    saved_put_fd(fds, to, "socket", v->socket);
    add_number(&s, VHOST_SET_FEATURES, v->features, -1);
    if (v->memory_fds.n)
        add(&s, &v->memory_message, &v->memory_fds);
    if (v->log_fds.n)
        add(&s, &v->log_message, &v->log_fds);
    for (uint32_t i = 0; i < ARRAY_LEN(v->rings); i++)
        add_ring(&s, &v->rings[i], i);
    memcpy(&mac, v->rarp + ETH_ALEN, ETH_ALEN);
    if (v->owes_rarp)
        add_number(&s, VHOST_SEND_RARP, mac, -1);
    if (v->message_bytes)
        value_set(to, "partial", encode(&v->message, v->message_bytes, &v->fds, fds));
}

static bool replay(struct vhost *v, const struct value *from, struct saved_fds *fds)
{
    const struct value *list = value_get(from, "messages"), *partial = value_get(from, "partial");
    size_t bytes;
    if (v->socket < 0 || !value_is(list, VALUE_LIST))
        return false;
    for (size_t i = 0; i < list->n; i++)
        if (!decode(list->v[i], fds, &v->message, &bytes, &v->fds) ||
            bytes != whole_bytes(&v->message) || !vhost_apply(v, &v->message, &v->fds))
            return false;
    fds_close(&v->fds);
    if (partial && (!decode(partial, fds, &v->message, &v->message_bytes, &v->fds) ||
                       v->message_bytes >= whole_bytes(&v->message)))
        return false;
    return vhost_prepare(v);
}

struct port *vhost_restore(
    const struct vale_port_config *config, const struct value *from, struct saved_fds *fds)
{
    struct vhost *v = vhost_new(saved_take_fd(fds, from, "socket"));
    (void)config;
    if (!replay(v, from, fds))
        port_fail(&v->port, "the port's saved state is malformed");
    return &v->port;
}
