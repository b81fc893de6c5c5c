/* vale_netmap.c: the back end netmap (vale/netmap.h). A switch there exists while it has a port. */
#include <errno.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "kard/vale/vale_backend.h"
#include "vale/netmap.h"

static void look(struct vale_backend *b)
{
    struct netmap_port *ports = NULL;
    size_t n = 0;
    vale_layout_done(&b->present);
    if (b->fd < 0 && netmap_open(&b->fd, &b->absent) < 0)
        return;
    if (netmap_list(b->fd, &ports, &n, &b->absent) < 0) {
        close(b->fd);
        b->fd = -1;
        return;
    }
    for (size_t i = 0; i < n; i++) {
        struct vale_item x = {.role = VALE_ROLE_GUEST, .outcome.state = VALE_CONNECTED};
        memcpy(x.port.name, ports[i].name, VALE_NAME);
        memcpy(x.port.vale, ports[i].vale, VALE_NAME);
        vale_layout_put(&b->present, &x);
    }
    free(ports);
}

static bool has(const struct vale_backend *b, const struct vale_item *x, bool thorough)
{
    (void)thorough;
    if (x->role == VALE_ROLE_SWITCH)
        return b->fd >= 0;
    const struct vale_item *is = vale_layout_find(&b->present, x);
    /* netmap does not tell whether it polls a port, so a parent is set once in any case. Nor does
     * it name the switch of a persistent port that a program has opened. */
    return is && (strcmp(is->port.vale, x->port.vale) == 0 || !is->port.vale[0]) &&
           (x->role != VALE_ROLE_PARENT || x->outcome.made);
}

static int make_persistent(int fd, const struct vale_item *x, struct err *e)
{
    uint32_t slots = 1u << (31 - __builtin_clz(x->sw.ring));
    int r = netmap_newif(fd, x->port.name, slots, e);
    /* One that was detached is made again. Any other interface of that name is left alone. */
    if (r == -ERR_NAME_TAKEN && netmap_delif(fd, x->port.name, NULL) == 0)
        r = netmap_newif(fd, x->port.name, slots, e);
    return r;
}

/* Without it a NIC drops the frames for guests. netmap does not set it. */
static int set_promiscuous(const struct vale_item *x, bool on, struct err *e)
{
    struct ifreq r = {.ifr_ifindex = (int)x->port.ifindex};
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool known = fd >= 0 && ioctl(fd, SIOCGIFNAME, &r) == 0 && ioctl(fd, SIOCGIFFLAGS, &r) == 0;
    r.ifr_flags = (short)(on ? r.ifr_flags | IFF_PROMISC : r.ifr_flags & ~IFF_PROMISC);
    int error = known && ioctl(fd, SIOCSIFFLAGS, &r) == 0 ? 0 : errno;
    if (fd >= 0)
        close(fd);
    if (error == 0 || error == ENODEV)
        return 0;
    return err_set(e, ERR_KERNEL, what("cannot change the promiscuous mode of %s", x->port.name),
        why("%s", strerror(error)),
        fix("kard retries automatically; if the problem persists, see journalctl -u kard"));
}

static bool is_deleted(const struct vale_item *x)
{
    char name[IF_NAMESIZE];
    return x->port.ifindex != 0 && !if_indextoname(x->port.ifindex, name) && errno == ENXIO;
}

void vale_netmap_release(const struct vale_layout *recorded)
{
    for (size_t i = 0; i < recorded->n; i++) {
        const struct vale_item *x = &recorded->v[i];
        int fd;
        if (x->netmap && is_deleted(x) && netmap_open(&fd, NULL) == 0) {
            netmap_detach(fd, x->port.vale, x->port.name, NULL);
            close(fd);
        }
    }
}

static int absent(const struct vale_backend *b, struct err *e)
{
    *e = b->absent;
    return -(int)e->code;
}

static int make(struct vale_backend *b, struct vale_item *x, struct err *e)
{
    if (b->fd < 0)
        return absent(b, e);
    int r = x->role == VALE_ROLE_PERSISTENT ? make_persistent(b->fd, x, e) : 0;
    if (r == 0)
        r = netmap_attach(b->fd, x->port.vale, x->port.name, e);
    if (r == 0 && x->role == VALE_ROLE_PARENT)
        r = set_promiscuous(x, true, e);
    if (r == 0 && x->role == VALE_ROLE_PARENT)
        r = netmap_polling(b->fd, x->port.vale, x->port.name, x->sw.cpu, e);
    return r;
}

static int remove_item(struct vale_backend *b, const struct vale_item *x,
    const struct vale_layout *wanted, struct err *e)
{
    (void)wanted;
    if (x->role == VALE_ROLE_SWITCH)
        return 0;
    if (b->fd < 0)
        return b->absent.code == ERR_KERNEL_LACKS ? 0 : absent(b, e);
    int r = netmap_detach(b->fd, x->port.vale, x->port.name, e);
    if (r == 0 && x->role == VALE_ROLE_PARENT)
        return set_promiscuous(x, false, e);
    return r == 0 && x->role == VALE_ROLE_PERSISTENT ? netmap_delif(b->fd, x->port.name, e) : r;
}

const struct vale_backend_ops vale_netmap = {look, has, make, remove_item};
