/* sandbox.c: what is left to a guest that takes kard-vale over: no capability, no new process, no
 * network socket, no executable memory. Its unit keeps it from files, and from the
 * UNIX sockets of other services. */
#include <errno.h>
#include <linux/capability.h>
#include <sched.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/mem.h"
#include "vale/service/service.h"

/* clang-format off */
static const char *const allowed[] = {
    /* sockets and waiting */
    "accept4", "bind", "listen", "getsockopt", "recvmsg", "sendmsg", "sendto", "poll", "ppoll",
    "epoll_create1", "epoll_ctl", "epoll_wait", "epoll_pwait", "eventfd2", "restart_syscall",
    "sendmmsg", "getsockname", "connect",
    /* files */
    "read", "write", "writev", "close", "dup", "fcntl", "openat", "fstat", "newfstatat", "fstatfs",
    "readlink", "readlinkat", "unlink", "unlinkat", "rename", "renameat", "fchmod", "fsync", "umask",
    "pread64", "memfd_create", "mkdir", "mkdirat", "rmdir", "fsetxattr",
    /* memory */
    "brk", "munmap", "mremap", "madvise",
    /* threads and signals */
    "futex", "rseq", "set_robust_list", "sched_getaffinity", "sched_setaffinity", "sched_yield",
    "prctl", "rt_sigaction", "rt_sigprocmask", "rt_sigreturn", "exit", "exit_group",
    "getpid", "gettid", "geteuid", "getrandom", "clock_gettime",
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    "clone", "ptrace", "wait4", "getppid", "open", "stat", "lseek", "getdents", "getdents64",
    "sigaltstack", "nanosleep", "clock_nanosleep", "gettimeofday", "prlimit64", "pipe2",
#endif
};
/* clang-format on */

/* Other calls fail as unknown ones do, so that a newer C library falls back to an older call. */
static int filter_calls(void)
{
    const struct {
        int call;
        struct scmp_arg_cmp condition;
    } limited[] = {
        {SCMP_SYS(socket), {0, SCMP_CMP_EQ, AF_UNIX}},
        {SCMP_SYS(socketpair), {0, SCMP_CMP_EQ, AF_UNIX}},
        {SCMP_SYS(setsockopt), {1, SCMP_CMP_EQ, SOL_PACKET}},
        {SCMP_SYS(ioctl), {1, SCMP_CMP_EQ, SIOCGIFNAME}},
        {SCMP_SYS(ioctl), {1, SCMP_CMP_EQ, SIOCGIFMTU}},
        {SCMP_SYS(mmap), {2, SCMP_CMP_MASKED_EQ, PROT_EXEC, 0}},
        {SCMP_SYS(mprotect), {2, SCMP_CMP_MASKED_EQ, PROT_EXEC, 0}},
        {SCMP_SYS(clone), {0, SCMP_CMP_MASKED_EQ, CLONE_THREAD, CLONE_THREAD}},
        {SCMP_SYS(tgkill), {0, SCMP_CMP_EQ, (scmp_datum_t)getpid()}},
    };
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(ENOSYS));
    int r = filter ? 0 : -ENOMEM;
    for (size_t i = 0; r == 0 && i < ARRAY_LEN(limited); i++)
        r = seccomp_rule_add_array(
            filter, SCMP_ACT_ALLOW, limited[i].call, 1, &limited[i].condition);
    for (size_t i = 0; r == 0 && i < ARRAY_LEN(allowed); i++)
        r = seccomp_rule_add(filter, SCMP_ACT_ALLOW, seccomp_syscall_resolve_name(allowed[i]), 0);
    if (r ==
        0) /* else some kernels slow all its loads down, to guard untrusted code that it has not */
        r = seccomp_attr_set(filter, SCMP_FLTATR_CTL_SSB, 1);
    if (r == 0)
        r = seccomp_load(filter);
    seccomp_release(filter);
    return r;
}

int sandbox_enter(struct err *e)
{
    struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
    int r = syscall(SYS_capset, &head, none) < 0 ? -errno : filter_calls();
    if (r < 0)
        return err_set(e, ERR_DENIED, what("kard-vale cannot drop its privileges"), strerror(-r),
            fix("allow the system calls capset and seccomp, and use a kernel with seccomp "
                "filters"));
    return 0;
}
