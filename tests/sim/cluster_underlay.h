/* cluster_underlay.h: the physical network below the overlays of simulated nodes.
 *
 * It carries keepalives and pings between the fake kernels, by what those have: a frame goes to the
 * endpoints in the sender's forwarding table, and arrives at the device with its VNI and UDP port.
 * Frames take no time, because agents poll for them. The protocol has its own network
 * (cluster_net.h). */
#ifndef KAR_SIM_CLUSTER_UNDERLAY_H
#define KAR_SIM_CLUSTER_UNDERLAY_H

#include "agent/host.h"

struct cluster;
struct cnode;

struct underlay_faults { /* of one host; zero: none */
    bool off;
    bool drops_tunnels; /* a firewall, on input */
    bool gateway_down;
    unsigned path_mtu;     /* of its switch port */
    unsigned loss_percent; /* of the packets that it sends and receives */
    struct {
        uint32_t vni;
        const struct cnode *peer;
    } blocked; /* in both directions */
    struct duplicate duplicate;
};

struct underlay_traffic {         /* of all hosts; with the outer IP header */
    uint64_t frames, frame_bytes; /* a flooded frame counts once for each endpoint */
    uint64_t pings, ping_bytes;   /* requests and replies */
    uint64_t overflows;           /* frames that a full socket dropped */
};

/* Gives the node's agent its keepalive socket and its pings, from its next start on. Call it again
 * when the node has a new kernel. */
void underlay_attach(struct cnode *n);
void underlay_close(struct cluster *c);

/* The node's kernel may have changed. */
void underlay_invalidate(struct cnode *n);
/* The node's process has exited, and its sockets are closed. */
void underlay_reset(struct cnode *n);
/* Completes the pings that are due. The node must be entered. */
void underlay_work(struct cnode *n);
int64_t underlay_deadline_us(const struct cnode *n);

struct underlay_faults *underlay_faults(struct cnode *n);
struct underlay_traffic underlay_traffic(const struct cluster *c);

#endif
