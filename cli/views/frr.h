/* frr.h: the configuration by which FRR announces the routers' prefixes. Pure. */
#ifndef KAR_CLI_VIEWS_FRR_H
#define KAR_CLI_VIEWS_FRR_H

#include "base/addr.h"
#include "base/buf.h"
#include "schema/value.h"

enum { FRR_PEERS_MAX = 16 };

struct frr_peer {
    uint8_t family;     /* 0: an unnumbered interface, which carries both */
    char name[IP_TEXT]; /* its address, or that interface */
};

struct frr_session {
    uint32_t asn, peer_asn; /* peer_asn 0: any other */
    struct frr_peer peers[FRR_PEERS_MAX];
    size_t peers_n;
};

struct frr_counts {
    size_t prefixes[2]; /* IPv4, IPv6 */
    size_t listed;      /* of these, how many the text has */
};

bool frr_has_peer(const struct frr_session *s, uint8_t family);
/* `routers` is the list of `object.list`. Only its addresses enter the text, after parsing. */
struct frr_counts frr_write(
    const struct frr_session *s, const struct value *routers, struct buf *ret);

#endif
