/* guest.c: see switch/guest.h. Owns the process's handler of SIGBUS. */
#include "vale/switch/guest.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

/* A signal handler has no other way to them than a global. */
static struct mapping {
    _Atomic uintptr_t from; /* 0: free; written last */
    _Atomic size_t bytes;
    _Atomic(struct port *) port;
} mappings[VALE_HOST_PORTS_MAX * GUEST_REGIONS_MAX];

static struct mapping *mapping_of(const void *address)
{
    for (size_t i = 0; i < sizeof(mappings) / sizeof(*mappings); i++) {
        struct mapping *m = &mappings[i];
        uintptr_t from = m->from;
        if (from && (uintptr_t)address - from < m->bytes && from == m->from)
            return m;
    }
    return NULL;
}

static void on_sigbus(int signal_number, siginfo_t *info, void *context)
{
    int flags = MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
    struct mapping *m = mapping_of(info->si_addr);
    (void)context;
    if (m && mmap((void *)m->from, m->bytes, PROT_READ | PROT_WRITE, flags, -1, 0) != MAP_FAILED)
        port_fail(m->port, "the guest truncated its shared memory");
    else
        signal(signal_number, SIG_DFL); /* the access is repeated, and ends the process */
}

bool guest_file_is_memory(int fd)
{
    return fcntl(fd, F_GET_SEALS) >= 0; /* only tmpfs and hugetlbfs support seals */
}

/* The search continues where the last one ended, so that restoring all ports takes linear time. */
static struct mapping *free_mapping(void)
{
    static size_t at;
    while (mappings[at].from)
        at = (at + 1) % (sizeof(mappings) / sizeof(*mappings));
    return &mappings[at];
}

bool region_map(struct port *p, int fd, uint64_t offset, uint64_t bytes, struct region *ret)
{
    struct stat st;
    struct statfs fs;
    if (!guest_file_is_memory(fd) || fstat(fd, &st) < 0 || fstatfs(fd, &fs) < 0)
        return port_fail(
            p, "the guest's memory is neither a memfd nor a file on tmpfs or hugetlbfs");
    if (bytes == 0 || bytes > GUEST_REGION_BYTES_MAX)
        return port_fail(p, "a region of the guest's memory is empty or larger than 4 TiB");
    if (offset > (uint64_t)st.st_size || bytes > (uint64_t)st.st_size - offset)
        return port_fail(p, "a region of the guest's memory is larger than its file");
    uint64_t page = (uint64_t)fs.f_bsize, skipped = offset % page;
    size_t whole = (skipped + bytes + page - 1) / page * page;
    uint8_t *at = mmap(NULL, whole, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_NORESERVE, fd,
        (off_t)(offset - skipped));
    if (at == MAP_FAILED)
        return port_fail(p, "the guest's memory cannot be mapped for reading and writing");
    madvise(at, whole, MADV_DONTDUMP);
    sigaction(SIGBUS, &(struct sigaction){.sa_sigaction = on_sigbus, .sa_flags = SA_SIGINFO}, NULL);
    struct mapping *m = free_mapping();
    m->bytes = whole;
    m->port = p;
    m->from = (uintptr_t)at;
    *ret = (struct region){at + skipped, bytes};
    return true;
}

void region_unmap(struct region *r)
{
    struct mapping *m = r->bytes ? mapping_of(r->base) : NULL;
    if (m)
        munmap((void *)atomic_exchange(&m->from, 0), m->bytes);
    *r = (struct region){0};
}

bool guest_take_eventfd(struct port *p, struct fds *fds, int *fd)
{
    char path[32], target[32] = "";
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fds->n ? fds->v[0] : -1);
    if (readlink(path, target, sizeof(target) - 1) < 0 ||
        strcmp(target, "anon_inode:[eventfd]") != 0)
        return port_fail(p, "the guest passed no eventfd for a ring");
    guest_close_eventfd(fd);
    *fd = fds_take(fds, 0);
    return true;
}

void guest_close_eventfd(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

void guest_signal(struct port *p, int fd)
{
    if (fd >= 0 && !port_has_failed(p) && eventfd_write(fd, 1) < 0)
        port_fail(p, "the guest filled the eventfd that signals it");
}
