/* sandbox.c: see service/sandbox.h. No service may start a process or map executable memory. */
#include "service/sandbox.h"

#include <errno.h>
#include <linux/capability.h>
#include <seccomp.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/mem.h"

/* clang-format off */
static const struct sandbox_call common[] = {
    /* descriptors and waiting */
    {"accept4"}, {"connect"}, {"getsockopt"}, {"recvmsg"}, {"sendmsg"}, {"sendto"}, {"epoll_ctl"},
    {"epoll_wait"}, {"epoll_pwait"}, {"restart_syscall"}, {"read"}, {"write"}, {"writev"},
    {"close"}, {"dup"},
    /* memory */
    {"brk"}, {"munmap"}, {"mremap"}, {"madvise"},
    {"mmap", {[2] = {PROT_EXEC, 0}}}, {"mprotect", {[2] = {PROT_EXEC, 0}}},
    /* signals and the process itself */
    {"futex"}, {"rt_sigaction"}, {"rt_sigprocmask"}, {"rt_sigreturn"}, {"exit"}, {"exit_group"},
    {"getpid"}, {"gettid"}, {"geteuid"}, {"getrandom"}, {"clock_gettime"},
    /* the same calls on powerpc and on 32-bit architectures */
    {"send"}, {"mmap2", {[2] = {PROT_EXEC, 0}}}, {"futex_time64"}, {"sigreturn"}, {"geteuid32"},
    {"clock_gettime64"},
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    {"clone"}, {"ptrace"}, {"wait4"}, {"getppid"}, {"open"}, {"stat"}, {"lseek"}, {"getdents"},
    {"getdents64"}, {"sigaltstack"}, {"nanosleep"}, {"clock_nanosleep"}, {"gettimeofday"},
    {"prlimit64"}, {"pipe2"}, {"openat"}, {"fstat"}, {"newfstatat"}, {"readlink"}, {"prctl"},
    {"sched_yield"},
#endif
};
/* clang-format on */

static int allow(scmp_filter_ctx filter, const struct sandbox_call *calls, size_t n)
{
    int r = 0;
    for (const struct sandbox_call *c = calls; r == 0 && c < calls + n; c++) {
        struct scmp_arg_cmp conditions[ARRAY_LEN(c->arguments)];
        unsigned k = 0;
        for (unsigned i = 0; i < ARRAY_LEN(c->arguments); i++)
            if (c->arguments[i].mask)
                conditions[k++] = (struct scmp_arg_cmp){
                    i, SCMP_CMP_MASKED_EQ, c->arguments[i].mask, c->arguments[i].value};
        r = seccomp_rule_add_array(
            filter, SCMP_ACT_ALLOW, seccomp_syscall_resolve_name(c->name), k, conditions);
    }
    return r;
}

/* Other calls fail as unknown ones do, so that a newer C library falls back to an older call. */
static int filter_calls(const struct sandbox_call *calls, size_t n)
{
    const struct sandbox_call signal_self = {"tgkill", {SANDBOX_IS((uint64_t)getpid())}};
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(ENOSYS));
    int r = filter ? allow(filter, calls, n) : -ENOMEM;
    if (r == 0)
        r = allow(filter, &signal_self, 1);
    if (r == 0)
        r = allow(filter, common, ARRAY_LEN(common));
    /* Else some kernels slow all its loads down, to guard against untrusted code. It runs none. */
    if (r == 0)
        r = seccomp_attr_set(filter, SCMP_FLTATR_CTL_SSB, 1);
    if (r == 0)
        r = seccomp_load(filter);
    seccomp_release(filter);
    return r;
}

int sandbox_enter(const char *service, const struct sandbox_call *calls, size_t n, struct err *e)
{
    struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
    int r = syscall(SYS_capset, &head, none) < 0 ? -errno : filter_calls(calls, n);
    if (r < 0)
        return err_set(e, ERR_DENIED, what("%s cannot drop its privileges", service), strerror(-r),
            fix("allow the system calls capset and seccomp, and use a kernel with seccomp "
                "filters"));
    return 0;
}
