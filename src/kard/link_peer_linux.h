/* link_peer_linux.h: asks the kernel what is at the other end of a guest's interface. */
#ifndef KAR_KARD_LINK_PEER_LINUX_H
#define KAR_KARD_LINK_PEER_LINUX_H

#include <stdbool.h>
#include <stdint.h>

struct link_peer {
    bool exists;
    bool carrier; /* of a TAP: a process has it open */
    int netns;    /* the id of the namespace of a veth's peer; -1: ours, or it is no veth */
};
struct link_peer link_peer_of(const char *ifname);
/* The MTU of a veth's peer, in whichever namespace; 0: it has none. */
uint32_t link_peer_mtu(const char *ifname);

/* The id of a process's network namespace; -1: none of our interfaces leads there. */
int netns_id_of_process(uint32_t pid);
bool netns_id_exists(uint32_t id);

#endif
