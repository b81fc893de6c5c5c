/* control_unix.c: see vale/control_unix.h. */
#include "vale/control_unix.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/mem.h"

enum { CALL_TIMEOUT_MS = 10000 };

static int no_answer(struct err *e, const char *reason)
{
    return err_set(e, ERR_UNREACHABLE, what("the service kard-vale does not answer"), reason,
        fix("systemctl start kard-vale"));
}

int vale_control_connect(const char *dir, int *ret_fd, struct err *e)
{
    char *path = mem_printf(VALE_CONTROL_FORMAT, dir);
    int fd = fds_connect(path, SOCK_SEQPACKET);
    int r = fd < 0 ? no_answer(e, why("%s: %s", path, strerror(-fd))) : 0;
    free(path);
    if (r == 0)
        *ret_fd = fd;
    return r;
}

int vale_control_send(int fd, const struct value *message, const struct fds *fds, struct err *e)
{
    int r = control_send(fd, message, fds);
    return r < 0 ? no_answer(e, strerror(-r)) : 0;
}

int vale_control_receive(int fd, struct value **ret, struct fds *ret_fds, struct err *e)
{
    int r = control_receive(fd, ret, ret_fds);
    if (r == -EBADMSG)
        return err_set(
            e, ERR_SYNTAX, what("a control message of kard-vale is not JSON"), NULL, NULL);
    return r < 0 ? no_answer(e, r == -EPIPE ? "kard-vale closed the connection" : strerror(-r)) : r;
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
            return no_answer(e, why("no answer to %s in %d s", op, CALL_TIMEOUT_MS / 1000));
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
