/* fd_store.c: systemd's descriptor store (FileDescriptorStoreMax=1) for tests that have no systemd.
 *
 *     fd_store SOCKET COMMAND…
 *
 * Becomes COMMAND, with NOTIFY_SOCKET and with the descriptor that an earlier command stored
 * through SOCKET. The first call leaves a process behind that holds it, until SOCKET is deleted.
 * tests/vm/upgrade_test.sh shows the same under the real systemd. */
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "service/fds_unix.h"

enum { TEXT_BYTES = 256, FIRST_PASSED_FD = 3 };

static void must(int succeeded, const char *step)
{
    if (succeeded)
        return;
    perror(step);
    _exit(1);
}

/* "START" comes with a socket for the answer, behind all that the previous command sent. */
static void hold(int notify, const char *path)
{
    struct fds stored = {0};
    char name[TEXT_BYTES] = "";
    while (access(path, F_OK) == 0) {
        struct fds fds = {0};
        char text[TEXT_BYTES] = "";
        poll(&(struct pollfd){notify, POLLIN, 0}, 1, 1000);
        fds_receive(notify, text, sizeof(text) - 1, &fds);
        if (strstr(text, "FDSTOREREMOVE=1")) {
            fds_close(&stored);
        } else if (strstr(text, "FDSTORE=1") && strstr(text, "FDNAME=") && !stored.n) {
            stored = (struct fds){{fds_take(&fds, 0)}, 1};
            sscanf(strstr(text, "FDNAME="), "FDNAME=%200s", name);
        } else if (strcmp(text, "START") == 0) {
            fds_send(fds.v[0], name, sizeof(name), &stored);
        }
        fds_close(&fds);
    }
    _exit(0);
}

static void start_holder(const char *path)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    int notify = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    snprintf(at.sun_path, sizeof(at.sun_path), "%s", path);
    must(bind(notify, (struct sockaddr *)&at, sizeof(at)) == 0, path);
    if (fork() == 0)
        hold(notify, path);
    close(notify);
}

int main(int argc, char **argv)
{
    struct fds stored = {0};
    char text[TEXT_BYTES];
    int answer[2];
    must(argc > 2, "usage: fd_store SOCKET COMMAND");
    if (access(argv[1], F_OK) < 0)
        start_holder(argv[1]);
    int notify = fds_connect(argv[1], SOCK_DGRAM);
    must(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, answer) == 0, "socketpair");
    poll(&(struct pollfd){notify, POLLOUT, 0}, 1, 60000);
    must(fds_send(notify, "START", 5, &(struct fds){{answer[1]}, 1}) == 0, argv[1]);
    poll(&(struct pollfd){answer[0], POLLIN, 0}, 1, 60000);
    must(fds_receive(answer[0], text, sizeof(text), &stored) == sizeof(text), "no answer");
    setenv("NOTIFY_SOCKET", argv[1], 1);
    if (stored.n) {
        must(dup2(stored.v[0], FIRST_PASSED_FD) >= 0 && fcntl(FIRST_PASSED_FD, F_SETFD, 0) == 0,
            "dup2");
        setenv("LISTEN_FDS", "1", 1);
        setenv("LISTEN_FDNAMES", text, 1);
        snprintf(text, sizeof(text), "%d", getpid());
        setenv("LISTEN_PID", text, 1);
    }
    execvp(argv[2], argv + 2);
    must(0, argv[2]);
}
