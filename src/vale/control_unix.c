/* control_unix.c: see vale/control_unix.h. */
#include "vale/control_unix.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/mem.h"

enum { CALL_TIMEOUT_MS = 10000 };

static int unreachable(struct err *e, const char *reason)
{
    return err_set(e, ERR_UNREACHABLE, what("the service kard-vale does not answer"), reason,
        fix("systemctl start kard-vale"));
}

int vale_control_connect(const char *dir, int *ret_fd, struct err *e)
{
    char *path = mem_printf(VALE_CONTROL_FORMAT, dir);
    int fd = fds_connect(path, SOCK_SEQPACKET);
    int r = fd < 0 ? unreachable(e, why("%s: %s", path, strerror(-fd))) : 0;
    free(path);
    if (r == 0)
        *ret_fd = fd;
    return r;
}

int vale_control_send(int fd, const struct value *message, const struct fds *fds, struct err *e)
{
    struct buf text = BUF_INIT;
    value_to_json(message, 0, &text);
    int r = fds_send(fd, text.p, text.n, fds);
    buf_done(&text);
    return r < 0 ? unreachable(e, strerror(-r)) : 0;
}

int vale_control_receive(int fd, struct value **ret, struct fds *ret_fds, struct err *e)
{
    struct fds fds = {0};
    char *text = mem_resize(NULL, VALE_MESSAGE_MAX);
    ssize_t n = fds_receive(fd, text, VALE_MESSAGE_MAX, &fds);
    int r = 0;
    if (n > 0)
        r = value_from_json(text, (size_t)n, ret, e) < 0 ? -ERR_SYNTAX : 1;
    else if (n != -EAGAIN)
        r = unreachable(e, n ? strerror((int)-n) : "kard-vale closed the connection");
    free(text);
    if (r == 1 && ret_fds)
        *ret_fds = fds;
    else
        fds_close(&fds);
    return r;
}

int vale_control_refusal(const struct value *answer, struct err *e)
{
    const struct value *x = value_get(answer, "error");
    const char *text = value_get_text(x, "code");
    enum err_code code = err_code_from_text(text ? text : "");
    if (!x)
        return 0;
    return err_set(e, code ? code : ERR_INTERNAL, value_get_text(x, "what"),
        value_get_text(x, "why"), fix("%s", value_get_text(x, "fix")));
}

int vale_control_call(int fd, const char *op, struct value *request, const struct fds *fds,
    struct value **ret, struct fds *ret_fds, struct err *e)
{
    struct value *answer = NULL;
    request = request ? request : value_map();
    value_set_text(request, "op", op);
    int r = vale_control_send(fd, request, fds, e);
    value_free(request);
    while (r >= 0 && (!answer || value_get(answer, "event"))) {
        value_free(answer);
        answer = NULL;
        if (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, CALL_TIMEOUT_MS) == 0)
            return unreachable(e, why("no answer to %s in %d s", op, CALL_TIMEOUT_MS / 1000));
        r = vale_control_receive(fd, &answer, ret_fds, e);
    }
    if (r >= 0)
        r = vale_control_refusal(answer, e);
    if (r == 0 && ret)
        *ret = answer;
    else
        value_free(answer);
    return r;
}
