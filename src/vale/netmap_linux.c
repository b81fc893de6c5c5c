/* netmap_linux.c: one ioctl a request. The module's errno is often ambiguous (ENOMEM for a bad
 * name, EBUSY for what is done already), so names are checked first and refusals looked into. */
#include "vale/netmap.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "vale/netmap_abi.h"

#define PREFIX "vale"
#define ID_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

enum { SWITCH_NAME_MAX = VALE_NAME - sizeof(PREFIX) };

/* 0 or errno. The module may rewrite name and body. */
static int control(int fd, enum nm_type type, char name[NM_NAME], union nm_body *body)
{
    struct nm_header h = {.version = NM_API, .type = (uint16_t)type, .body = (uintptr_t)body};
    snprintf(h.name, sizeof(h.name), "%s", name);
    if (ioctl(fd, NM_CONTROL, &h) < 0)
        return errno;
    snprintf(name, NM_NAME, "%.*s", NM_NAME - 1, h.name);
    return 0;
}

static int failed(const char *cannot, int error, struct err *e)
{
    if (error == EACCES || error == EPERM)
        return err_set(e, ERR_DENIED, cannot, why("%s", strerror(error)),
            fix("chgrp kard " NETMAP_DEVICE " && chmod 660 " NETMAP_DEVICE
                " && systemctl restart kard"));
    return err_set(e, ERR_KERNEL, cannot, why("netmap reports: %s", strerror(error)),
        fix("see netmap's reason in the kernel's log: journalctl -k"));
}

static int not_attached(const char *cannot, struct err *e)
{
    return err_set(
        e, ERR_NOT_FOUND, cannot, why("the port is not attached"), fix("attach the port first"));
}

static int interface_name(const char *name, char ret[NM_NAME], struct err *e)
{
    if (name[0] == '\0' || strlen(name) >= VALE_NAME || strpbrk(name, ":/{}^% "))
        return err_set(e, ERR_NAME_INVALID,
            what("\"%s\" is not a valid name for a VALE port", name),
            why("a name has 1 to %d characters, without spaces or any of :/{}^%%", VALE_NAME - 1),
            fix("choose another name"));
    snprintf(ret, NM_NAME, "%s", name);
    return 0;
}

static int port_name(const char *vale, const char *name, char ret[NM_NAME], struct err *e)
{
    size_t n = strlen(vale);
    if (n > SWITCH_NAME_MAX || strspn(vale, ID_CHARACTERS) != n)
        return err_set(e, ERR_NAME_INVALID,
            what("\"%s\" is not a valid name for a VALE switch", vale),
            why("netmap accepts up to %d letters, digits and underscores", SWITCH_NAME_MAX),
            fix("choose another name"));
    int r = interface_name(name, ret, e);
    if (r == 0)
        snprintf(ret, NM_NAME, PREFIX "%s:%s", vale, name);
    return r;
}

/* Once a program has opened a persistent port, the module knows it without its switch's name (seen
 * with netmap 89607e14). It goes on forwarding, but no request can address it. */
static bool is_attached(int fd, char port[NM_NAME])
{
    union nm_body b = {0};
    if (control(fd, NM_LIST, port, &b) != 0)
        return false;
    if (b.list.port < VALE_PORTS_MAX)
        return true;
    uint16_t bridge = b.list.bridge;
    for (b.list.port = 0;; b.list.port++) {
        char name[NM_NAME] = "";
        if (control(fd, NM_LIST, name, &b) != 0 || b.list.bridge != bridge)
            return false;
        if (strcmp(name, strchr(port, ':') + 1) == 0)
            return true;
    }
}

int netmap_open(int *ret_fd, struct err *e)
{
    int fd = open(NETMAP_DEVICE, O_RDWR | O_CLOEXEC);
    if (fd < 0 && (errno == ENOENT || errno == ENODEV))
        return err_set(e, ERR_KERNEL_LACKS, what("this kernel has no netmap"),
            why("there is no device " NETMAP_DEVICE),
            fix("modprobe netmap, or use the embedded back end"));
    if (fd < 0)
        return failed("cannot open " NETMAP_DEVICE, errno, e);
    *ret_fd = fd;
    return 0;
}

int netmap_attach(int fd, const char *vale, const char *name, struct err *e)
{
    char port[NM_NAME];
    union nm_body b = {0};
    int r = port_name(vale, name, port, e);
    if (r < 0 || is_attached(fd, port))
        return r;
    b.attach.mode = NM_MODE_ALL_RINGS;
    int error = control(fd, NM_ATTACH, port, &b);
    const char *cannot = what("cannot attach %s to %s", name, vale);
    switch (error) {
    case 0:
        return 0;
    case EINVAL:
        return err_set(e, ERR_NOT_FOUND, cannot,
            why("there is no such interface, or its MTU exceeds netmap's buffers"),
            fix("compare `ip link show %s` with /sys/module/netmap/parameters/buf_size", name));
    case EBUSY:
        return err_set(e, ERR_IN_USE, cannot,
            why("another switch or a netmap program uses the port"),
            fix("detach the port from that switch, or stop that program"));
    case ENOMEM:
        return err_set(e, ERR_LIMIT, cannot,
            why("a limit of netmap is reached: by default 8 switches with 252 ports each"),
            fix("delete a switch or a port, or raise the limits in /sys/module/netmap/parameters"));
    default:
        return failed(cannot, error, e);
    }
}

int netmap_detach(int fd, const char *vale, const char *name, struct err *e)
{
    char port[NM_NAME];
    int r = port_name(vale, name, port, e);
    if (r < 0 || !is_attached(fd, port))
        return r;
    int error = control(fd, NM_DETACH, port, &(union nm_body){0});
    if (error == EBUSY && control(fd, NM_POLLING_OFF, port, &(union nm_body){0}) == 0)
        error = control(fd, NM_DETACH, port, &(union nm_body){0});
    const char *cannot = what("cannot detach %s from %s", name, vale);
    if (error == EBUSY)
        return err_set(e, ERR_IN_USE, cannot, why("a netmap program has the port open"),
            fix("stop that program: fuser " NETMAP_DEVICE " lists them"));
    if (error == ENXIO)
        return err_set(e, ERR_KERNEL, cannot,
            why("this version of netmap cannot detach a persistent port that was once opened"),
            fix("stop the program that uses the port; the next reboot removes the port"));
    return error ? failed(cannot, error, e) : 0;
}

int netmap_newif(int fd, const char *name, uint32_t slots, struct err *e)
{
    char interface[NM_NAME];
    union nm_body b = {0};
    const char *cannot = what("cannot create the VALE port %s", name);
    int r = interface_name(name, interface, e);
    if (r < 0)
        return r;
    if (strncmp(name, PREFIX, strlen(PREFIX)) == 0)
        return err_set(e, ERR_NAME_INVALID, cannot,
            why("netmap keeps names that begin with " PREFIX " for switches"),
            fix("choose another name"));
    b.newif.tx_slots = b.newif.rx_slots = slots;
    int error = control(fd, NM_NEWIF, interface, &b);
    if (error == EEXIST)
        return err_set(e, ERR_NAME_TAKEN, cannot, why("an interface of that name exists"),
            fix("choose another name"));
    return error ? failed(cannot, error, e) : 0;
}

int netmap_delif(int fd, const char *name, struct err *e)
{
    char interface[NM_NAME];
    int r = interface_name(name, interface, e);
    if (r < 0)
        return r;
    int error = control(fd, NM_DELIF, interface, NULL);
    const char *cannot = what("cannot delete the VALE port %s", name);
    if (error == EBUSY)
        return err_set(e, ERR_IN_USE, cannot, why("the port is attached, or a program has it open"),
            fix("detach the port, and stop that program"));
    if (error == EINVAL)
        return err_set(e, ERR_NAME_TAKEN, cannot, why("netmap did not create that interface"),
            fix("inspect the interface: ip -d link show %s", name));
    return error && error != ENXIO ? failed(cannot, error, e) : 0;
}

static bool parse_port(const char *port, struct netmap_port *ret)
{
    const char *colon = strchr(port, ':'), *name = colon ? colon + 1 : port;
    size_t prefix = strlen(PREFIX);
    if (strlen(name) >= VALE_NAME ||
        (colon && (strncmp(port, PREFIX, prefix) != 0 || colon - port >= VALE_NAME)))
        return false;
    *ret = (struct netmap_port){0};
    if (colon)
        memcpy(ret->vale, port + prefix, (size_t)(colon - port) - prefix);
    memcpy(ret->name, name, strlen(name) + 1);
    return true;
}

/* Asked without a name, the module answers with the first port at or after the position. */
int netmap_list(int fd, struct netmap_port **ret, size_t *ret_n, struct err *e)
{
    struct {
        struct netmap_port *v;
        size_t n, cap;
    } ports = {0};
    int error = 0;
    for (union nm_body b = {0}; error == 0; b.list.port++) {
        char name[NM_NAME] = "";
        struct netmap_port port;
        error = control(fd, NM_LIST, name, &b);
        if (error == 0 && parse_port(name, &port))
            VEC_PUSH(&ports, port);
    }
    if (error != ENOENT) {
        free(ports.v);
        return failed("cannot list the VALE ports", error, e);
    }
    *ret = ports.v;
    *ret_n = ports.n;
    return 0;
}

/* Polling by no CPU is always refused, but for a virtual port with an errno of its own. */
static bool is_virtual(int fd, char port[NM_NAME])
{
    int error = control(fd, NM_POLLING_ON, port, &(union nm_body){0});
    return error == EOPNOTSUPP || error == ENXIO;
}

int netmap_port_info(
    int fd, const char *vale, const char *name, struct netmap_port_info *ret, struct err *e)
{
    char port[NM_NAME];
    union nm_body b = {0};
    int r = port_name(vale, name, port, e);
    if (r < 0)
        return r;
    const char *cannot = what("cannot read the rings of %s", port);
    if (!is_attached(fd, port)) /* the module would describe a port made for the question */
        return not_attached(cannot, e);
    if (is_virtual(fd, port))
        return err_set(e, ERR_KERNEL_LACKS, cannot,
            why("this query would make netmap rename a persistent port, which then could not be "
                "detached"),
            fix("query the program that uses the port"));
    int error = control(fd, NM_PORT_INFO, port, &b);
    if (error)
        return failed(cannot, error, e);
    *ret = (struct netmap_port_info){
        b.info.memory_bytes, b.info.tx_slots, b.info.rx_slots, b.info.tx_rings, b.info.rx_rings};
    return 0;
}

int netmap_polling(int fd, const char *vale, const char *name, int cpu, struct err *e)
{
    char port[NM_NAME];
    union nm_body b = {0};
    int r = port_name(vale, name, port, e);
    if (r < 0)
        return r;
    const char *cannot = what("cannot set the polling of %s", port);
    if (cpu < VALE_CPU_ANY || cpu >= sysconf(_SC_NPROCESSORS_CONF)) /* the module does not check */
        return err_set(e, ERR_FIELD_RANGE, cannot, why("this host has no CPU %d", cpu),
            fix("choose one that lscpu lists"));

    int error = control(fd, NM_POLLING_OFF, port, &b);
    if (error == EFAULT || error == EOPNOTSUPP) /* it was not polled */
        error = 0;
    if (error == 0 && cpu != VALE_CPU_ANY) {
        b.polling.mode = NM_POLLING_ONE_CPU;
        b.polling.first_cpu = (uint32_t)cpu;
        b.polling.cpus = 1;
        error = control(fd, NM_POLLING_ON, port, &b);
    }
    if (error == ENXIO)
        return not_attached(cannot, e);
    if (error == EOPNOTSUPP || error == EINVAL)
        return err_set(e, ERR_KERNEL_LACKS, cannot,
            why("netmap cannot poll virtual ports, or any port on a host with one CPU"),
            fix("do not set a CPU"));
    return error ? failed(cannot, error, e) : 0;
}
