/* ping.c: karvale-ping, the example of libkarvale. One process answers, another asks:
 *
 *     cc -o karvale-ping ping.c $(pkg-config --cflags --libs karvale)
 *     ./karvale-ping /run/kard-vale/ports/b.sock --answer &
 *     ./karvale-ping /run/kard-vale/ports/a.sock 5 */
#include <karvale.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

struct ping {
    uint8_t to[6], from[6], type[2];
    uint16_t is_answer;
    uint32_t number;
};

/* 0x88b5 is the EtherType for local experiments. */
static struct ping own = {{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}, {0x02}, {0x88, 0xb5}};

static double now_us(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double)t.tv_sec * 1e6 + (double)t.tv_nsec / 1e3;
}

static void send_own(struct karvale *port)
{
    struct karvale_frame frame;
    if (karvale_reserve(port, &frame, 1) == 0)
        return;
    memcpy(frame.data, &own, sizeof(own));
    frame.bytes = sizeof(own);
    karvale_send(port, &frame, 1);
}

/* Waits a second for a ping of the other side, to which our next one will go. */
static bool receive(struct karvale *port)
{
    struct karvale_frame frame;
    struct ping got;
    for (double until = now_us() + 1e6; now_us() < until;) {
        if (karvale_wait(port, 100) < 1 || !karvale_receive(port, &frame, 1) ||
            frame.bytes < sizeof(got))
            continue;
        memcpy(&got, frame.data, sizeof(got));
        if (memcmp(got.type, own.type, 2) != 0 || got.is_answer == own.is_answer ||
            (got.is_answer && got.number != own.number))
            continue;
        memcpy(own.to, got.from, sizeof(own.to));
        own.number = got.number;
        return true;
    }
    return false;
}

int main(int argc, char **argv)
{
    struct karvale *port;
    long count = argc == 3 ? strtol(argv[2], NULL, 10) : 3, answered = 0;
    own.is_answer = argc == 3 && strcmp(argv[2], "--answer") == 0;
    if (argc < 2 || argc > 3 || argv[1][0] == '-' || (count < 1 && !own.is_answer)) {
        fputs("usage: karvale-ping SOCKET [COUNT | --answer]\n", stderr);
        return 2;
    }
    int r = karvale_open(argv[1], 0, 0, &port);
    if (r < 0 || getrandom(own.from + 1, 5, 0) != 5) {
        fprintf(stderr, "karvale-ping: %s: %s (see karctl port show)\n", argv[1], strerror(-r));
        return 1;
    }
    while (own.is_answer)
        if (receive(port))
            send_own(port);
    for (own.number = 1; own.number <= count; own.number++) {
        double began = now_us();
        send_own(port);
        if (!receive(port))
            continue;
        fprintf(stdout, "answer %u after %.1f us\n", own.number, now_us() - began);
        answered++;
    }
    fprintf(stdout, "%ld sent, %ld answered\n", count, answered);
    karvale_close(port);
    return answered == 0;
}
