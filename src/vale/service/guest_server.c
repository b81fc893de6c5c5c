/* guest_server.c: reaches a guest that is the server of its vhost-user socket.
 *
 * The socket is in a directory of its port. An ACL opens the directory to the port's user only,
 * since anyone who connects to the socket gets the guest's memory. A default ACL lets kard-vale
 * write to the socket, provided that the guest's umask leaves the group's write permission. */
#include <errno.h>
#include <fcntl.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "vale/control_unix.h"
#include "vale/service/service.h"

enum { ALL = ACL_READ | ACL_WRITE | ACL_EXECUTE };

/* All permissions for the owner and for `uid`, none for others. */
static int set_acl(int fd, const char *name, uid_t uid)
{
    const struct {
        struct posix_acl_xattr_header header;
        struct posix_acl_xattr_entry entries[5];
    } acl = {{POSIX_ACL_XATTR_VERSION},
        {{ACL_USER_OBJ, ALL}, {ACL_USER, ALL, uid}, {ACL_GROUP_OBJ}, {ACL_MASK, ALL}, {ACL_OTHER}}};
    return fsetxattr(fd, name, &acl, sizeof(acl), 0);
}

static int open_directory(const char *path)
{
    return open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

int guest_server_prepare(struct service *s, const struct vale_port_config *c, struct err *e)
{
    char *path = mem_printf(VALE_GUEST_DIR_FORMAT, s->dir, c->name);
    int r = 0, fd = mkdir(path, 0700) == 0 || errno == EEXIST ? open_directory(path) : -1;
    bool shared = fd >= 0 && set_acl(fd, "system.posix_acl_default", geteuid()) == 0 &&
                  set_acl(fd, "system.posix_acl_access", c->uid) == 0;
    if (!shared && (fd < 0 || c->uid != geteuid()))
        r = err_set(e, ERR_IO, what("kard-vale cannot prepare the directory %s", path),
            strerror(errno),
            fix("remove any other file of that name, and keep kard-vale's directory on a file "
                "system with ACLs"));
    if (fd >= 0)
        close(fd);
    free(path);
    return r;
}

/* A socket that is left stays, since its guest would not create it again for a new port. */
void guest_server_release(struct service *s, const struct vale_port_config *c)
{
    char *path = mem_printf(VALE_GUEST_DIR_FORMAT, s->dir, c->name);
    int fd = rmdir(path) < 0 ? open_directory(path) : -1;
    if (fd >= 0) {
        fchmod(fd, 0700);
        close(fd);
    }
    free(path);
}

/* Connects to the file that was checked, whatever has its name by now. */
static int connect_to(int file, uid_t user, struct ucred *ret_who, const char **ret_reason)
{
    struct stat st;
    if (fstat(file, &st) < 0 || !S_ISSOCK(st.st_mode) || st.st_nlink > 1) {
        *ret_reason = "the guest's socket is a link or another kind of file";
        return -1;
    }
    bool permitted = control_permits(st.st_uid, user);
    int fd = permitted ? fds_connect(what("/proc/self/fd/%d", file), SOCK_STREAM) : -1;
    if (fd >= 0 && control_peer(fd, user, ret_who))
        return fd;
    if (fd >= 0 || !permitted)
        *ret_reason = "the guest's socket belongs to neither root nor the port's user";
    else if (fd == -EACCES)
        *ret_reason = "kard-vale may not write to the guest's socket; run chmod g+w on it, and "
                      "start the guest with umask 002";
    if (fd >= 0)
        close(fd);
    return -1;
}

int guest_server_connect(struct service *s, const struct vale_port_config *c, struct ucred *ret_who,
    const char **ret_reason)
{
    char *path = mem_printf(VALE_GUEST_SOCKET_FORMAT, s->dir, c->name);
    int file = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    free(path);
    if (file < 0)
        return -1;
    int fd = connect_to(file, c->uid, ret_who, ret_reason);
    close(file);
    return fd;
}
