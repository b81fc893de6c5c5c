/* sandbox.c: what is left to a guest that takes kard-vale over: no capability, no new process, no
 * network socket, no executable memory. Its unit keeps it from files, and from the
 * UNIX sockets of other services. */
#include "service/sandbox.h"

#include <sched.h>
#include <sys/ioctl.h>

#include "base/mem.h"
#include "vale/service/service.h"

/* clang-format off */
static const struct sandbox_call calls[] = {
    /* sockets and waiting */
    {"bind"}, {"listen"}, {"poll"}, {"ppoll"}, {"epoll_create1"}, {"eventfd2"}, {"sendmmsg"},
    {"getsockname"},
    {"socket", {SANDBOX_IS(AF_UNIX)}}, {"socketpair", {SANDBOX_IS(AF_UNIX)}},
    {"setsockopt", {[1] = SANDBOX_IS(SOL_PACKET)}},
    {"ioctl", {[1] = SANDBOX_IS(SIOCGIFNAME)}}, {"ioctl", {[1] = SANDBOX_IS(SIOCGIFMTU)}},
    /* files */
    {"fcntl"}, {"openat"}, {"fstat"}, {"newfstatat"}, {"fstatfs"}, {"readlink"}, {"readlinkat"},
    {"unlink"}, {"unlinkat"}, {"rename"}, {"renameat"}, {"fchmod"}, {"fsync"}, {"umask"},
    {"pread64"}, {"memfd_create"}, {"mkdir"}, {"mkdirat"}, {"rmdir"}, {"fsetxattr"},
    /* threads */
    {"rseq"}, {"set_robust_list"}, {"sched_getaffinity"}, {"sched_setaffinity"}, {"sched_yield"},
    {"prctl"}, {"clone", {{CLONE_THREAD, CLONE_THREAD}}},
};
/* clang-format on */

int vale_sandbox_enter(struct err *e)
{
    return sandbox_enter("kard-vale", calls, ARRAY_LEN(calls), e);
}
