/* connection.h: an entry of the kernel's connection tracking table, and the edits of one. */
#ifndef KAR_NETCFG_CONNECTION_H
#define KAR_NETCFG_CONNECTION_H

#include "base/addr.h"

struct connection_end {
    struct ip ip;
    uint16_t port; /* 0 if the protocol has none */
};

/* The client sent the first packet that was tracked. */
struct connection {
    uint16_t zone;
    uint8_t protocol;
    struct connection_end client, server;
    struct connection_end destination; /* the server as the client sees it */
    struct connection_end source;      /* the client as the server sees it */
    uint32_t labels;                   /* kar's, as the bits of nftables/labels.h */
    bool answered;
    bool mid_stream;    /* TCP: the handshake was not seen, or windows are not checked */
    bool expected;      /* by a conntrack helper */
    uint8_t tcp_state;  /* TCP_CONNTRACK_*; 0 for other protocols */
    uint32_t timeout_s; /* what is left of it */
    uint32_t mark;      /* of other programs */
};

struct connections_list {
    struct connection *v;
    size_t n, cap;
};

/* Entries for the table. One that the table has with the same translation is only updated. */
struct connection_import {
    const struct connections_list *entries;
    /* Receives those whose addresses and ports another entry uses. NULL: they replace it. */
    struct connections_list *clashes;
    /* Optional: the VRF in which the TCP client of a replaced entry is made to send a segment. If
     * the server has been reset meanwhile, the client then is too. */
    const char *tickles_in;
    size_t failed; /* a result */
};

struct connection_edit {
    enum { CONNECTION_KEEP, CONNECTION_DELETE, CONNECTION_REPLACE } action;
    /* CONNECTION_KEEP */
    uint32_t labels;
    bool skip_window_check;
    /* CONNECTION_REPLACE: a new entry leads from the same client and destination to this server.
     * CONNECTION_DELETE, optional: the entry from the same client directly to it is deleted too. */
    struct connection_end server;
    /* CONNECTION_REPLACE, optional: the VRF in which a TCP client is made to send a segment, which
     * the new server answers with a reset. The new entry then gets `labels`. */
    const char *resets_in;
};

/* `visit` gets an edit that changes nothing. It may run on another thread. */
struct connection_visitor {
    void (*visit)(const void *ctx, const struct connection *c, struct connection_edit *edit);
    const void *ctx;
};

static inline bool connection_end_equal(
    const struct connection_end *a, const struct connection_end *b)
{
    return a->port == b->port && ip_cmp(&a->ip, &b->ip) == 0;
}

static inline bool connection_is_translated(const struct connection *c)
{
    return !connection_end_equal(&c->client, &c->source) ||
           !connection_end_equal(&c->server, &c->destination);
}

#endif
