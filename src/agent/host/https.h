/* https.h: the cluster's trust anchor for HTTPS, and this node's certificate (docs/adr/0078).
 *
 * Every node stores the anchor. Up to HTTPS_SIGNERS nodes, the signers, also have its key, and
 * issue short-lived certificates to the others. Nodes learn of all that from the member `https` of
 * each other's published status, so it needs neither a change nor the quorum. */
#ifndef KAR_AGENT_HOST_HTTPS_H
#define KAR_AGENT_HOST_HTTPS_H

#include "agent/cluster/members.h"
#include "agent/cluster/retention.h"
#include "agent/state.h"
#include "agent/x509.h"

enum {
    HTTPS_SIGNERS = 3,
    HTTPS_SIGNERS_EVER_MAX = 64, /* of one anchor, with those that were removed */
    HTTPS_LIFETIME_DAYS = 30,    /* for this long a removed node's certificate stays valid */
    HTTPS_RENEW_DAYS = 15,       /* before it expires */
    HTTPS_WARN_DAYS = 10,
};

struct https_addresses {
    struct ip v[X509_ADDRESSES_MAX];
    size_t n;
};

struct https {
    /* As it is stored: {anchor, rank, signers, anchor_key, key, certificate}, all optional. Of two
     * anchors, the one with the higher rank wins. */
    struct value *record;
    struct x509_anchor anchor; /* of the record; zero: it has none */
    struct x509_leaf leaf;     /* the same */
    bool chains;               /* the leaf to the anchor */

    bool is_serving;                  /* the web server listens with TLS, … */
    struct https_addresses addresses; /* … at these; the first is in the node's URL */
    struct value *published;
    time_ms check_at, create_at;

    bool is_unsaved, is_asking;
    time_ms save_at, ask_at; /* not before */
    unsigned failures;       /* of requests in a row; selects whom to ask */
    struct err failure;      /* of the last one */

    /* A record that takes effect only once it is durable, and who waits for that. */
    struct value *pending;
    struct deferred_reply *reply;
    bool replies_with_key;
};

/* For the API. */
struct agent_task *agent_https(void *ctx, enum https_method method, const node_id *from,
    const struct value *params, const struct agent_sink *sink);
void agent_https_identity(void *ctx, struct https_identity *ret);

/* --- https_anchor.c --------------------------------------------------------------------------- */

/* Both make `record`, which they take over, the current one. The second also stores it soon. */
void https_adopt(struct agent *a, struct value *record);
void https_update(struct agent *a, struct value *record);
void https_save(struct agent *a);
/* Creates an anchor with this node as its signer; `reply` may be NULL. */
void https_create(struct agent *a, int64_t rank, struct deferred_reply *reply);
/* Whether a published or fetched anchor {fingerprint, rank} should replace this node's. */
bool https_outranks(const struct agent *a, const struct value *other);
/* A certificate for a member, as a signer. NULL: the key is invalid. */
char *https_issue(const struct agent *a, const node_id *member, const char *public_key,
    const struct https_addresses *addresses);
bool https_permits(const struct x509_anchor *anchor, const struct ip *ip);

bool https_lists_signer(const struct value *record, const node_id *id);
/* Adds the known members among these IDs to the record's signers. Returns whether it changed. */
bool https_add_signers(const struct agent *a, struct value *record, const struct value *ids);
/* How many signers are still members. */
size_t https_signers_left(const struct agent *a);
/* What a member, also this node, has published. NULL: nothing, or it was removed. */
const struct value *https_of(const struct agent *a, const struct cluster_member *m);
/* Whether it is another node that is reachable and has the key of this node's anchor. */
bool https_can_sign(const struct agent *a, const struct cluster_member *m);

/* --- https_report.c --------------------------------------------------------------------------- */

bool https_leaf_has(const struct x509_leaf *leaf, const struct ip *ip);
/* The result of https.show; the caller's. */
struct value *https_value(const struct agent *a);
void https_doctor(const struct agent *a, struct checks *l);
void https_sample(struct agent *a, struct exposition *x);
extern const struct metric *const https_metrics[];

#endif
