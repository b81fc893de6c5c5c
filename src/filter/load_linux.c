/* load_linux.c: runs an nftables script over the owner's socket. nft(8) cannot: it opens a socket
 * of its own, and the tables that it owns vanish when it exits.
 *
 * libnftables(3) is loaded at run time, because nftables is optional. */
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/err.h"
#include "filter/filter.h"

enum { SEARCHED_FDS = 32 };

struct nft_ctx;

struct library {
    struct nft_ctx *(*ctx_new)(uint32_t flags);
    void (*set_dry_run)(struct nft_ctx *ctx, bool dry);
    int (*run_file)(struct nft_ctx *ctx, const char *path);
};

static bool find(void *handle, const char *name, void *ret_function)
{
    void *address = dlsym(handle, name);
    memcpy(ret_function, &address, sizeof(address));
    return address != NULL;
}

static bool library_open(struct library *ret)
{
    void *handle = dlopen("libnftables.so.1", RTLD_LAZY);
    return handle != NULL && find(handle, "nft_ctx_new", &ret->ctx_new) &&
           find(handle, "nft_ctx_set_dry_run", &ret->set_dry_run) &&
           find(handle, "nft_run_cmd_from_filename", &ret->run_file);
}

static bool is_netfilter(int fd)
{
    int protocol = 0;
    (void)getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &(socklen_t){sizeof(protocol)});
    return protocol == NETLINK_NETFILTER;
}

/* The library has no call that sets its socket, and hangs on one that blocks. */
static bool replace_socket(void)
{
    for (int fd = FILTER_NETLINK_FD + 1; fd < SEARCHED_FDS; fd++)
        if (is_netfilter(fd))
            return dup2(FILTER_NETLINK_FD, fd) == fd && fcntl(fd, F_SETFL, O_NONBLOCK) == 0;
    return false;
}

static int fail(const char *text)
{
    fprintf(stderr, "Error: %s\n", text);
    return EXIT_DIFFERS;
}

int filter_load(bool check_only)
{
    struct library nft;
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* the next kard needs the socket for itself */
    if (!is_netfilter(FILTER_NETLINK_FD))
        return fail("descriptor 3 is not a netfilter socket");
    if (!library_open(&nft))
        return fail(dlerror());
    struct nft_ctx *ctx = nft.ctx_new(0);
    if (ctx == NULL || !replace_socket())
        return fail("cannot replace the socket of libnftables");
    nft.set_dry_run(ctx, check_only);
    /* The library's memory is not freed, so the leak check of a test build must not run. */
    _exit(nft.run_file(ctx, "-") == 0 ? EXIT_DONE : EXIT_DIFFERS);
}
