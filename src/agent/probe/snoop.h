/* snoop.h: reads a guest's IP address out of its ARP and neighbour discovery frames, and writes the
 * frames that announce one (RFC 9161). Pure. */
#ifndef KAR_AGENT_PROBE_SNOOP_H
#define KAR_AGENT_PROBE_SNOOP_H

#include "agent/probe/guest_probe.h"

enum snoop_type {
    SNOOP_HOST,       /* ARP, or a neighbour advertisement of a host */
    SNOOP_ROUTER,     /* a neighbour or router advertisement of an IPv6 router */
    SNOOP_SOLICITING, /* a multicast solicitation, which does not show which of the two it is */
    SNOOP_TENTATIVE,  /* duplicate address detection: the sender is about to take the address */
};

struct snooped {
    enum snoop_type type;
    struct mac mac;
    struct ip ip;
    bool gratuitous; /* gratuitous ARP, or an unsolicited neighbour advertisement */
};

/* The frame is untrusted, and may be truncated. false: it shows no address of its sender. */
bool snoop_read(const struct guest_frame *f, struct snooped *ret);
/* Gratuitous ARP or an unsolicited neighbour advertisement, in the guest's name. */
void snoop_announcement(const struct snooped *s, struct guest_frame *ret);

#endif
