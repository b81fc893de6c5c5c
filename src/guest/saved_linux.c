/* saved_linux.c: see guest/saved_linux.h. Nothing is synced, since a reboot invalidates it. */
#include "guest/saved_linux.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "service/control_unix.h"

enum { BOOT_ID_MAX = 64 };

static char *path_of(const char *socket_path, const char *file)
{
    const char *slash = strrchr(socket_path, '/');
    return mem_printf(
        "%.*skard-guest/%s", slash ? (int)(slash + 1 - socket_path) : 0, socket_path, file);
}

/* Before Linux 5.14 a namespace has no cookie. */
static char *first_line(void)
{
    struct buf boot = BUF_INIT;
    uint64_t cookie = 0;
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd >= 0) {
        getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &(socklen_t){sizeof(cookie)});
        close(fd);
    }
    (void)file_read("/proc/sys/kernel/random/boot_id", BOOT_ID_MAX, &boot, NULL);
    char *line = mem_printf(
        "protocol %d boot %.36s netns %" PRIu64 "\n", GUEST_PROTOCOL, buf_cstr(&boot), cookie);
    buf_done(&boot);
    return line;
}

/* Returns 0 or an errno. The file has the group of its folder, which the package makes
 * kard-guest's. */
static int write_file(const char *path, int flags, const char *head, const struct buf *lines)
{
    const struct iovec parts[] = {{(void *)head, strlen(head)}, {lines->p, lines->n}};
    int fd = open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | flags, 0600);
    if (fd < 0)
        return errno;
    ssize_t n = fchmod(fd, 0640) < 0 ? -1 : writev(fd, parts, ARRAY_LEN(parts));
    int error = n < 0 ? errno : (size_t)n < strlen(head) + lines->n ? ENOSPC : 0;
    close(fd);
    return error;
}

static int replace(const char *socket_path, const char *path, const struct buf *lines)
{
    char *folder = path_of(socket_path, ""), *beside = path_of(socket_path, "table.new");
    char *head = first_line();
    (void)file_mkdirs(folder, 0750, NULL);
    int error = write_file(beside, O_CREAT | O_TRUNC, head, lines);
    if (error == 0 && rename(beside, path) < 0)
        error = errno;
    if (error != 0)
        unlink(beside);
    free(head);
    free(beside);
    free(folder);
    return error;
}

int guest_saved_write(const char *socket_path, const struct buf *lines, bool appends, struct err *e)
{
    char *path = path_of(socket_path, "table");
    int r = appends ? write_file(path, O_APPEND, "", lines) : replace(socket_path, path, lines);
    if (r != 0) {
        unlink(path);
        r = err_set(e, ERR_IO, "kard-guest would not serve after a restart while kard is stopped",
            why("cannot write %s: %s", path, strerror(r)),
            fix("free space there if it is full; otherwise: systemctl restart kard-guest.socket "
                "kard"));
    }
    free(path);
    return r;
}

void guest_saved_delete(const char *socket_path)
{
    char *path = path_of(socket_path, "table");
    unlink(path);
    free(path);
}

void guest_saved_read(const char *socket_path, uid_t controller,
    void (*visit)(void *ctx, const struct value *message), void *ctx)
{
    char *path = path_of(socket_path, "table"), *head = first_line();
    char *line = mem_alloc(CONTROL_MESSAGE_MAX);
    FILE *f = fopen(path, "re");
    struct value *message;
    struct stat st;
    struct err e;
    bool valid = f && fstat(fileno(f), &st) == 0 && control_permits(st.st_uid, controller) &&
                 fgets(line, CONTROL_MESSAGE_MAX, f) && strcmp(line, head) == 0;
    /* The last line is incomplete if kard was killed while it wrote. */
    while (valid && fgets(line, CONTROL_MESSAGE_MAX, f) &&
           value_from_json(line, strlen(line), &message, &e) == 0) {
        visit(ctx, message);
        value_free(message);
    }
    if (f)
        fclose(f);
    free(line);
    free(head);
    free(path);
}
