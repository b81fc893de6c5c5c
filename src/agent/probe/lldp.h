/* lldp.h: parses and writes LLDP frames (IEEE 802.1AB), and declares the interface that carries
 * them. They are not authenticated, so their content is reported and changes no configuration. */
#ifndef KAR_AGENT_PROBE_LLDP_H
#define KAR_AGENT_PROBE_LLDP_H

#include "base/addr.h"

enum {
    LLDP_ETHERTYPE = 0x88cc,
    LLDP_TEXT = 256, /* the standard's strings have 255 bytes at most */
    LLDP_VLANS_MAX = 64,
    LLDP_LINKS_MAX = 256, /* interfaces listened on */
};

/* clang-format off */
#define LLDP_GROUP {0x01, 0x80, 0xc2, 0x00, 0x00, 0x0e} /* "nearest bridge" */
/* clang-format on */

/* Texts are printable UTF-8, with '?' for everything else; "": not sent. */
struct lldp {
    char chassis[LLDP_TEXT], port[LLDP_TEXT];
    char port_description[LLDP_TEXT], system[LLDP_TEXT], description[LLDP_TEXT];
    uint16_t ttl_s;    /* 0: the neighbor goes away */
    struct ip address; /* the first management address */
    uint16_t vlan;     /* of untagged frames; 0: not sent */
    uint16_t vlans[LLDP_VLANS_MAX];
    size_t vlans_n;
};

/* A whole Ethernet frame, hostile. false: it is no valid LLDP frame. */
bool lldp_parse(const uint8_t *frame, size_t n, struct lldp *ret);

struct lldp_announcement { /* texts are not empty, and are cut at 255 bytes */
    struct mac source, chassis;
    const char *port, *system;
    uint16_t ttl_s; /* 0: a shutdown frame */
};

enum { LLDP_FRAME_BYTES = 1024 };

/* Returns the length of the frame. */
size_t lldp_write(const struct lldp_announcement *x, uint8_t ret[LLDP_FRAME_BYTES]);

/* The program that announces this host. */
enum lldp_sender { LLDP_BY_NONE, LLDP_BY_KAR, LLDP_BY_LLDPD };

struct lldp_link {
    uint32_t index;
    bool filters; /* it drops multicast groups that nobody has joined */
};

struct lldp_wire { /* kard/lldp_uv.c */
    void *ctx;
    /* From now on frames of these links only. */
    void (*listen)(void *ctx, const struct lldp_link *v, size_t n);
    /* Passes the frames that are queued to agent_lldp_frame. */
    void (*receive)(void *ctx);
    /* A frame that cannot be sent is lost. */
    void (*send)(void *ctx, uint32_t link, const uint8_t *frame, size_t n);
    enum lldp_sender (*sender)(void *ctx);
};

struct agent;

/* A frame arrived. May be called in the middle of the agent's work. */
void agent_lldp_frame(struct agent *a, uint32_t link, const uint8_t *frame, size_t n);

#endif
