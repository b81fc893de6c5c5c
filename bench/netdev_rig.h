/* netdev_rig.h: a kard-vale with netdev ports and what is behind them, for their benchmark and
 * their test. It plays kard's part, in a network namespace of its own. Any failure ends the
 * process. */
#ifndef KAR_BENCH_NETDEV_RIG_H
#define KAR_BENCH_NETDEV_RIG_H

#include <sys/types.h>

#include "vale/counters.h"

enum { RIG_ETHERTYPE = 0x88b5 }; /* IEEE 802 local experimental */

struct rig {
    char dir[32];
    pid_t pid; /* of kard-vale */
    bool shows_log;
    bool direct; /* of the ports attached from now on */
    int control;
    const struct vale_counters *counters;
};

/* Enters a new namespace, whose interfaces send nothing by themselves, and starts kard-vale. */
void rig_init(struct rig *r, bool shows_log);
/* Returns the wait status of kard-vale. */
int rig_done(struct rig *r);
void rig_start(struct rig *r);
int rig_stop(struct rig *r, int signal);

/* Takes the request over; the caller frees the answer. */
struct value *rig_call(struct rig *r, const char *op, struct value *request);
/* Attaches with the capabilities of kard's unit, less CAP_BPF unless `bpf`. Returns ERR_OK if the
 * kernel forwards, else why it does not. */
enum err_code rig_attach(struct rig *r, const char *vale, const char *name, bool bpf);

void rig_shell(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
/* Makes a TAP that is up, and returns the guest's side, non-blocking. flags: IFF_VNET_HDR or 0. */
int rig_tap(const char *name, int flags);
/* Makes a veth whose other end is eth0 with 10.0.0.HOST/24 in a new namespace, which is returned.
 */
int rig_veth(const char *name, unsigned host);
/* Runs a command in a namespace. */
void rig_shell_in(int netns, const char *command);
/* A non-blocking socket for the frames of RIG_ETHERTYPE on eth0 of a namespace. */
int rig_packet_socket(int netns);
/* A TCP connection to 10.0.0.HOST: the client's socket, then the server's. */
void rig_tcp(int client_netns, int server_netns, unsigned host, int ret[2]);
/* An Ethernet header between 02:00:00:00:00:NN; to 0xff is broadcast. */
void rig_header(uint8_t *frame, uint8_t from, uint8_t to);

#endif
