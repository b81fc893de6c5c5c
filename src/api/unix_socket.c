/* unix_socket.c: the file of a listening unix socket, and who may use it.
 *
 * A file left behind by a dead process is replaced; a living one is not. Its group and mode stand
 * before the first connection can come. */
#include "api/unix_socket.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"

enum { GROUPS_MAX = 65536 }; /* NGROUPS_MAX of Linux */

/* --- who asks --------------------------------------------------------------------------------- */

static bool groups_hold(const gid_t *v, size_t n, gid_t gid)
{
    for (size_t i = 0; i < n; i++)
        if (v[i] == gid)
            return true;
    return false;
}

/* Whether the peer was in this group when it connected, primary or supplementary. */
static bool peer_in_group(int fd, const struct ucred *cred, gid_t gid)
{
    if (cred->gid == gid)
        return true;
    gid_t few[64];
    socklen_t bytes = sizeof(few);
    if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, few, &bytes) == 0)
        return groups_hold(few, bytes / sizeof(gid_t), gid);
    if (errno != ERANGE || bytes > GROUPS_MAX * sizeof(gid_t))
        return false;
    gid_t *many = mem_alloc(bytes);
    bool in = getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, many, &bytes) == 0 &&
              groups_hold(many, bytes / sizeof(gid_t), gid);
    free(many);
    return in;
}

static void user_name(uid_t uid, char *ret, size_t ret_n)
{
    char space[4096];
    struct passwd row, *found = NULL;
    if (uid == 0)
        snprintf(ret, ret_n, "root");
    else if (getpwuid_r(uid, &row, space, sizeof(space), &found) == 0 && found)
        snprintf(ret, ret_n, "%s", row.pw_name);
    else
        snprintf(ret, ret_n, "uid %u", uid);
}

bool unix_socket_peer(const struct unix_socket *s, int fd, struct api_peer *ret)
{
    struct ucred cred;
    socklen_t bytes = sizeof(cred);
    if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &cred, &bytes) < 0)
        return false;
    *ret = (struct api_peer){.uid = cred.uid, .pid = (uint32_t)cred.pid};
    ret->may_write = cred.uid == 0 || cred.uid == geteuid() ||
                     (s->has_group && peer_in_group(fd, &cred, s->group));
    ret->may_read = ret->may_write ||
                    (s->has_read_group && peer_in_group(fd, &cred, s->read_group));
    user_name(cred.uid, ret->user, sizeof(ret->user));
    return true;
}

/* --- the socket file -------------------------------------------------------------------------- */

static int group_find(const char *name, gid_t *ret)
{
    char space[16384];
    struct group row, *found = NULL;
    if (getgrnam_r(name, &row, space, sizeof(space), &found) != 0 || !found)
        return -ERR_NOT_FOUND;
    *ret = row.gr_gid;
    return 0;
}

static int groups_find(
    struct unix_socket *s, const char *group, const char *read_group, struct err *e)
{
    s->has_group = group && group_find(group, &s->group) == 0;
    if (group && !s->has_group)
        log_line(LOG_NOTE, "group %s does not exist: only root and uid %u may use the socket",
            group, geteuid());
    if (!read_group)
        return 0;
    if (group_find(read_group, &s->read_group) < 0)
        return err_set(e, ERR_NOT_FOUND, what("read_group %s does not exist", read_group), NULL,
            fix("run groupadd %s, or remove read_group from kard.yaml", read_group));
    s->has_read_group = true;
    return 0;
}

/* Whether somebody listens there: only then is the file in our way. */
static bool socket_answers(const struct sockaddr_un *a)
{
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return false;
    bool answers = connect(fd, (const struct sockaddr *)a, sizeof(*a)) == 0 || errno == EAGAIN;
    close(fd);
    return answers;
}

static int socket_clear(const struct sockaddr_un *a, struct err *e)
{
    struct stat st;
    if (lstat(a->sun_path, &st) < 0)
        return 0;
    if (!S_ISSOCK(st.st_mode))
        return err_set(e, ERR_IO, what("cannot create the socket %s", a->sun_path),
            why("the path exists and is not a socket"),
            fix("move the file away, or choose another path with --socket"));
    if (socket_answers(a))
        return err_set(e, ERR_BUSY, what("another agent is listening on %s", a->sun_path), NULL,
            fix("stop the other agent, or choose another path with --socket"));
    if (unlink(a->sun_path) < 0)
        return err_set(e, ERR_DENIED, what("cannot remove the old socket %s", a->sun_path),
            why("%s", strerror(errno)), NULL);
    return 0;
}

/* Group and mode stand before the first connection can come: listen is called afterwards. */
static int socket_protect(struct unix_socket *s, struct err *e)
{
    if (s->has_group && chown(s->path, (uid_t)-1, s->group) < 0)
        return err_set(e, ERR_DENIED, what("cannot set the group of %s", s->path),
            why("%s", strerror(errno)),
            fix("run kard as root or as a member of the socket's group"));
    mode_t mode = s->has_read_group ? 0666 : s->has_group ? 0660 : 0600;
    if (chmod(s->path, mode) < 0)
        return err_set(e, ERR_IO, what("cannot set the mode of %s", s->path),
            why("%s", strerror(errno)), NULL);
    struct stat st;
    if (lstat(s->path, &st) < 0)
        return err_set(e, ERR_IO, what("the socket %s has disappeared", s->path),
            why("%s", strerror(errno)), NULL);
    s->dev = st.st_dev;
    s->ino = st.st_ino;
    return 0;
}

static int socket_bind(struct unix_socket *s, const char *path, int *ret_fd, struct err *e)
{
    struct sockaddr_un a = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof(a.sun_path))
        return err_set(e, ERR_LIMIT, what("the path %s is too long for a socket", path),
            why("Linux allows at most %zu bytes", sizeof(a.sun_path) - 1),
            fix("choose a shorter path with --socket"));
    memcpy(a.sun_path, path, strlen(path) + 1);
    memcpy(s->path, path, strlen(path) + 1);
    int r = socket_clear(&a, e);
    if (r < 0)
        return r;
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return err_set(e, ERR_IO, what("cannot create a socket"), why("%s", strerror(errno)), NULL);
    mode_t before = umask(0177);
    int bound = bind(fd, (const struct sockaddr *)&a, sizeof(a));
    int error = errno;
    umask(before);
    if (bound < 0) {
        close(fd);
        return err_set(e, error == EACCES ? ERR_DENIED : ERR_IO, what("cannot create %s", path),
            why("%s", strerror(error)), NULL);
    }
    r = socket_protect(s, e);
    if (r < 0) {
        unlink(path);
        close(fd);
        return r;
    }
    *ret_fd = fd;
    return 0;
}

int unix_socket_open(struct unix_socket *s, const char *path, const char *group,
    const char *read_group, int *ret_fd, struct err *e)
{
    int r = groups_find(s, group, read_group, e);
    return r < 0 ? r : socket_bind(s, path, ret_fd, e);
}

void unix_socket_remove(const struct unix_socket *s)
{
    struct stat st;
    if (lstat(s->path, &st) == 0 && st.st_dev == s->dev && st.st_ino == s->ino)
        unlink(s->path);
}
