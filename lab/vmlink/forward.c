/* forward.c: forwards a loopback TCP port through the standard input and output of one command, as
 * ssh -L does. A browser opens more connections than a VM has channels.
 *
 *     client ──► vmlink forward COMMAND… ══ messages ══► vmlink connect PORT ──► server
 *
 * Each end has a thread for each socket that it reads; its main thread writes to all of them. A
 * socket that takes nothing for STALL_S is closed. Each end exits when the other does. */
#include "vmlink.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { DATA_MAX = 32 * 1024, STALL_S = 20 };

struct head {
    enum { OPEN, DATA, END } type;
    uint32_t id, data_n;
};

struct stream {
    uint32_t id;
    int fd;
    int directions; /* that have not ended */
    struct stream *next;
};

static struct stream *streams;
static pthread_mutex_t streams_lock = PTHREAD_MUTEX_INITIALIZER;

static void must(int worked, const char *what)
{
    if (worked)
        return;
    perror(what);
    _exit(VMLINK_FAILED);
}

static void tell(struct head head, const void *data)
{
    flockfile(stdout);
    fwrite(&head, sizeof(head), 1, stdout);
    fwrite(data, 1, head.data_n, stdout);
    must(fflush(stdout) == 0, "vmlink: the other end");
    funlockfile(stdout);
}

static struct stream *stream_find(uint32_t id)
{
    pthread_mutex_lock(&streams_lock);
    struct stream *s = streams;
    while (s && s->id != id)
        s = s->next;
    pthread_mutex_unlock(&streams_lock);
    return s;
}

static void stream_end_direction(struct stream *s)
{
    pthread_mutex_lock(&streams_lock);
    if (--s->directions == 0) {
        struct stream **at = &streams;
        while (*at != s)
            at = &(*at)->next;
        *at = s->next;
        close(s->fd);
        free(s);
    }
    pthread_mutex_unlock(&streams_lock);
}

static void *stream_read(void *stream)
{
    struct stream *s = stream;
    char data[DATA_MAX];
    for (ssize_t n; (n = read(s->fd, data, sizeof(data))) > 0;)
        tell((struct head){DATA, s->id, (uint32_t)n}, data);
    tell((struct head){END, s->id, 0}, "");
    stream_end_direction(s);
    return NULL;
}

static struct stream *stream_new(uint32_t id, int fd)
{
    struct stream *s = malloc(sizeof(*s));
    must(s && fd >= 0, "vmlink: a new connection");
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){STALL_S, 0}, sizeof(struct timeval));
    pthread_mutex_lock(&streams_lock);
    *s = (struct stream){.id = id, .fd = fd, .directions = 2, .next = streams};
    streams = s;
    pthread_mutex_unlock(&streams_lock);
    return s;
}

static void thread_start(void *(*run)(void *), void *argument)
{
    pthread_t thread;
    must(pthread_create(&thread, NULL, run, argument) == 0, "vmlink: a new thread");
    pthread_detach(thread);
}

static struct sockaddr_in loopback(uint16_t port)
{
    return (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

/* port: where OPEN connects to; 0 at the end that listens. */
static int relay(uint16_t port)
{
    static char data[DATA_MAX];
    struct sockaddr_in server = loopback(port);
    struct head h;
    while (fread(&h, sizeof(h), 1, stdin) == 1 && h.data_n <= DATA_MAX &&
           fread(data, 1, h.data_n, stdin) == h.data_n) {
        struct stream *s = stream_find(h.id);
        if (h.type == OPEN && port) {
            s = stream_new(h.id, socket(AF_INET, SOCK_STREAM, 0));
            if (connect(s->fd, (struct sockaddr *)&server, sizeof(server)) < 0)
                shutdown(s->fd, SHUT_RDWR);
            thread_start(stream_read, s);
        } else if (s && h.type == END) {
            shutdown(s->fd, SHUT_WR);
            stream_end_direction(s);
        } else if (s && send(s->fd, data, h.data_n, MSG_NOSIGNAL) != (ssize_t)h.data_n) {
            shutdown(s->fd, SHUT_RDWR);
        }
    }
    return 0;
}

static void *accept_all(void *listener)
{
    for (uint32_t id = 1; id != 0; id++) {
        struct stream *s = stream_new(id, accept(*(int *)listener, NULL, NULL));
        tell((struct head){OPEN, id, 0}, "");
        thread_start(stream_read, s);
    }
    return NULL;
}

int forward_main(char **command)
{
    static int listener;
    struct sockaddr_in at = loopback(0);
    socklen_t at_n = sizeof(at);
    int ends[2];
    listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    must(listener >= 0 && bind(listener, (struct sockaddr *)&at, at_n) == 0 &&
             listen(listener, 128) == 0 &&
             getsockname(listener, (struct sockaddr *)&at, &at_n) == 0,
        "vmlink: listen");
    printf("%u\n", ntohs(at.sin_port));
    fflush(stdout);
    must(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0, "vmlink: socketpair");
    pid_t child = fork();
    must(child >= 0, "vmlink: fork");
    dup2(ends[child == 0], STDIN_FILENO);
    dup2(ends[child == 0], STDOUT_FILENO);
    close(ends[0]);
    close(ends[1]);
    if (child == 0)
        must(execvp(command[0], command) == 0, command[0]);
    thread_start(accept_all, &listener);
    return relay(0);
}

int connect_main(const char *port)
{
    char *end;
    unsigned long number = strtoul(port, &end, 10);
    if (*end || number == 0 || number > UINT16_MAX) {
        fprintf(stderr, "vmlink: %s is no port\n", port);
        return 2;
    }
    return relay((uint16_t)number);
}
