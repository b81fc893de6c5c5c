/* vale_netmap.c: the back end netmap (vale/netmap.h). A switch there exists while it has a port. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "kard/vale_backend.h"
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
    return r == 0 && x->role == VALE_ROLE_PERSISTENT ? netmap_delif(b->fd, x->port.name, e) : r;
}

const struct vale_backend_ops vale_netmap = {look, has, make, remove_item};
