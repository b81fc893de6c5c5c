/* bypass_linux.c: libbpf over the object that the build made of bpf/bypass.c. */
#include "vale/bypass_linux.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>

static _Alignas(8) const unsigned char object_bytes[] = {
#include <bypass_object.inc>
};

static int refused(int error, struct err *e)
{
    const char *slow = "frames between TAP, veth and VLAN ports cannot be forwarded in the kernel";
    if (error == EPERM)
        return err_set(e, ERR_DENIED, slow, why("kard may not load BPF programs"),
            fix("run kard with CAP_BPF, outside of a user namespace"));
    if (error == EMFILE)
        return err_set(e, ERR_LIMIT, slow, why("kard has too many open files"),
            fix("raise LimitNOFILE in kard.service"));
    return err_set(e, ERR_KERNEL_LACKS, slow, why("loading a BPF program: %s", strerror(error)),
        fix("use Linux 6.1 or later, with CONFIG_BPF_SYSCALL"));
}

static int copy_descriptors(const struct bpf_object *o, struct fds *ret)
{
    const int own[BYPASS_FDS] = {
        [BYPASS_FD_DECIDE] = bpf_program__fd(bpf_object__find_program_by_name(o, "vale_decide")),
        [BYPASS_FD_FORWARD] = bpf_program__fd(bpf_object__find_program_by_name(o, "vale_forward")),
        [BYPASS_FD_PUSH_TAG] = bpf_program__fd(
            bpf_object__find_program_by_name(o, "vale_push_tag")),
        [BYPASS_FD_TABLE] = bpf_map__fd(bpf_object__next_map(o, NULL)),
    };
    struct fds copies = {0};
    for (; copies.n < BYPASS_FDS; copies.n++) {
        copies.v[copies.n] = fcntl(own[copies.n], F_DUPFD_CLOEXEC, 0);
        if (copies.v[copies.n] < 0) {
            fds_close(&copies);
            return -EMFILE;
        }
    }
    *ret = copies;
    return 0;
}

int bypass_load(struct fds *ret, struct err *e)
{
    LIBBPF_OPTS(bpf_object_open_opts, options, .object_name = "vale");
    libbpf_set_print(NULL);
    struct bpf_object *o = bpf_object__open_mem(object_bytes, sizeof(object_bytes), &options);
    if (!o)
        return refused(errno, e);
    bpf_map__set_map_flags(bpf_object__next_map(o, NULL), BPF_F_MMAPABLE);
    int r = bpf_object__load(o);
    if (r == 0)
        r = copy_descriptors(o, ret);
    bpf_object__close(o);
    return r < 0 ? refused(-r, e) : 0;
}
