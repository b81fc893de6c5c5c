/* traffic_file.c: see traffic_file.h. */
#include "kard/traffic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/monitor/sampler.h"
#include "base/file.h"
#include "base/log.h"
#include "base/mem.h"

enum { BYTES_PER_MS = 256 }; /* a larger history is saved less often: the largest every 100 s */

/* Without a sync, which could block the loop: the file need not survive the kernel. */
static int replace(const char *path, const struct buf *b)
{
    char *next = mem_printf("%s.new", path);
    int fd = open(next, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    ssize_t n = fd < 0 ? -1 : write(fd, b->p, b->n);
    int error = n < 0 ? errno : (size_t)n < b->n ? ENOSPC : 0;
    if (fd >= 0)
        close(fd);
    if (!error && rename(next, path) < 0)
        error = errno;
    if (error)
        unlink(next);
    free(next);
    return error;
}

static void save(struct traffic_file *f)
{
    struct buf b = BUF_INIT;
    int error = sampler_save(f->agent, &b) ? replace(f->path, &b) : 0;
    if (error && !f->failed)
        log_line(LOG_WARN, "cannot save the traffic history in %s: %s", f->path, strerror(error));
    f->failed = error != 0;
    f->due = clock_monotonic() + SAMPLE_EACH_MS + (time_ms)(b.n / BYTES_PER_MS);
    buf_done(&b);
}

void traffic_file_open(struct traffic_file *f, struct agent *a, const char *run_dir)
{
    struct buf b = BUF_INIT;
    *f = (struct traffic_file){.agent = a,
        .path = mem_printf("%s/traffic", run_dir),
        .due = clock_monotonic() + SAMPLE_EACH_MS};
    if (file_read(f->path, SAMPLER_SAVED_BYTES_MAX, &b, NULL) == 0)
        sampler_restore(a, b.p, b.n);
    buf_done(&b);
}

void traffic_file_work(struct traffic_file *f)
{
    if (clock_monotonic() >= f->due)
        save(f);
}

void traffic_file_close(struct traffic_file *f)
{
    save(f);
    free(f->path);
}
