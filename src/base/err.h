/* err.h: an error as one value: a code, what happened, why, and how to fix it.
 *
 * A function that can fail returns 0 or a negative enum err_code and, where the reason matters,
 * fills a struct err. It either logs or returns the error, never both. */
#ifndef KAR_BASE_ERR_H
#define KAR_BASE_ERR_H

#include <stdbool.h>
#include <stddef.h>

/* Exit codes of karctl. */
enum exit_code {
    EXIT_DONE = 0,
    EXIT_DIFFERS = 1,
    EXIT_USAGE = 2,
    EXIT_REJECTED = 3,
    EXIT_UNREACHABLE = 4,
    EXIT_NOT_FOUND = 5,
    EXIT_TIMEOUT = 6,
    EXIT_DENIED = 7,
};

/* One row per error: name, stable code (the API's, never renamed), karctl's exit code. Who refuses
 * a join sends the row's number: a new one comes last. */
#define ERR_LIST(X)                                                  \
    /* input and schema */                                           \
    X(USAGE, "usage", EXIT_USAGE)                                    \
    X(SYNTAX, "syntax", EXIT_REJECTED)                               \
    X(LIMIT, "limit", EXIT_REJECTED)                                 \
    X(FIELD_UNKNOWN, "field-unknown", EXIT_REJECTED)                 \
    X(FIELD_MISSING, "field-missing", EXIT_REJECTED)                 \
    X(FIELD_TYPE, "field-type", EXIT_REJECTED)                       \
    X(FIELD_RANGE, "field-range", EXIT_REJECTED)                     \
    X(FIELD_IMMUTABLE, "field-immutable", EXIT_REJECTED)             \
    X(FIELD_CONFLICT, "field-conflict", EXIT_REJECTED)               \
    X(KIND_UNKNOWN, "kind-unknown", EXIT_REJECTED)                   \
    X(NAME_INVALID, "name-invalid", EXIT_REJECTED)                   \
    /* rules over objects */                                         \
    X(NAME_TAKEN, "name-taken", EXIT_REJECTED)                       \
    X(NODE_UNKNOWN, "node-unknown", EXIT_REJECTED)                   \
    X(REF_UNKNOWN, "ref-unknown", EXIT_REJECTED)                     \
    X(REF_KIND, "ref-kind", EXIT_REJECTED)                           \
    X(IN_USE, "in-use", EXIT_REJECTED)                               \
    X(VLAN_TAG_TAKEN, "vlan-tag-taken", EXIT_REJECTED)               \
    X(VLAN_PARENT, "vlan-parent", EXIT_REJECTED)                     \
    X(UPLINK_TAKEN, "uplink-taken", EXIT_REJECTED)                   \
    X(UPLINK_CARRIES_VLANS, "uplink-carries-vlans", EXIT_REJECTED)   \
    X(PARENT_CARRIES_SWITCH, "parent-carries-switch", EXIT_REJECTED) \
    X(SWITCHES_MAX, "switches-max", EXIT_REJECTED)                   \
    X(VNI_TAKEN, "vni-taken", EXIT_REJECTED)                         \
    X(VNI_EXHAUSTED, "vni-exhausted", EXIT_REJECTED)                 \
    X(OVERLAY_ENDS, "overlay-ends", EXIT_REJECTED)                   \
    X(OVERLAY_UNDERLAY, "overlay-underlay", EXIT_REJECTED)           \
    X(TUNNEL_TAKEN, "tunnel-taken", EXIT_REJECTED)                   \
    X(ADDRESS_TAKEN, "address-taken", EXIT_REJECTED)                 \
    X(NODE_OFFLINE, "node-offline", EXIT_REJECTED)                   \
    X(CONFIRM_NEEDED, "confirm-needed", EXIT_REJECTED)               \
    X(MANAGEMENT, "management", EXIT_REJECTED)                       \
    X(MANAGED, "managed", EXIT_REJECTED)                             \
    X(NIC_INACTIVE, "nic-inactive", EXIT_REJECTED)                   \
    X(STALE, "stale", EXIT_NOT_FOUND)                                \
    X(EXISTS, "exists", EXIT_NOT_FOUND)                              \
    X(NOT_FOUND, "not-found", EXIT_NOT_FOUND)                        \
    /* agent, cluster, store, kernel */                              \
    X(NO_CLUSTER, "no-cluster", EXIT_NOT_FOUND)                      \
    X(CLUSTER_EXISTS, "cluster-exists", EXIT_NOT_FOUND)              \
    X(DENIED, "denied", EXIT_DENIED)                                 \
    X(UNREACHABLE, "unreachable", EXIT_UNREACHABLE)                  \
    X(TIMEOUT, "timeout", EXIT_TIMEOUT)                              \
    X(BUSY, "busy", EXIT_DIFFERS)                                    \
    X(METHOD_UNKNOWN, "method-unknown", EXIT_USAGE)                  \
    X(CLOCK, "clock", EXIT_REJECTED)                                 \
    X(SIGNATURE, "signature", EXIT_REJECTED)                         \
    X(CHAIN, "chain", EXIT_REJECTED)                                 \
    X(STORE_FULL, "store-full", EXIT_DIFFERS)                        \
    X(STORE_CORRUPT, "store-corrupt", EXIT_DIFFERS)                  \
    X(STORE_FORMAT, "store-format", EXIT_DIFFERS)                    \
    X(STORE_LOCKED, "store-locked", EXIT_DIFFERS)                    \
    X(STORE_IO, "store-io", EXIT_DIFFERS)                            \
    X(KERNEL, "kernel", EXIT_DIFFERS)                                \
    X(KERNEL_LACKS, "kernel-lacks", EXIT_DIFFERS)                    \
    X(KERNEL_OVERRUN, "kernel-overrun", EXIT_DIFFERS)                \
    X(BLOCKED, "blocked", EXIT_DIFFERS)                              \
    X(IO, "io", EXIT_DIFFERS)                                        \
    X(INTERNAL, "internal", EXIT_DIFFERS)                            \
    X(ROLLED_BACK, "rolled-back", EXIT_DIFFERS)                      \
    X(PAUSED, "paused", EXIT_DIFFERS)

enum err_code {
    ERR_OK = 0,
#define X(name, text, exit) ERR_##name,
    ERR_LIST(X)
#undef X
        ERR_COUNT
};

enum {
    ERR_TEXT_MAX = 384,
    ERR_FIX_MAX = 1536, /* a fix may be a script, such as the rules for two firewalls */
    ERR_AT_MAX = 160,
    ERR_ACTIONS_MAX = 640,
    ERR_NODE_MAX = 64,
    ERR_DETAIL_MAX = 32,
};

/* What to do: advice in words, and the actions that carry it out (schema/action.h). */
struct fix {
    char text[ERR_FIX_MAX];        /* the advice, then the actions as commands; may be empty */
    unsigned advice_n;             /* the bytes of `text` that are advice */
    char actions[ERR_ACTIONS_MAX]; /* a JSON list; empty: none */
};

/* Where the sentences of a message about a project's object come from. It decides what the project
 * may read (intent/project/reply.h). */
enum message_origin {
    ORIGIN_UNKNOWN,
    ORIGIN_PROJECT, /* only from the request, and from what the project can read */
    ORIGIN_OUTSIDE, /* also from a host, a hidden field or an object of someone else */
};

/* Programs read the members, never the sentences. All but `code` and `what` may be empty. */
struct err {
    enum err_code code;
    char what[ERR_TEXT_MAX]; /* what happened */
    char why[ERR_TEXT_MAX];  /* why, naming the conflicting object */
    struct fix fix;
    char at[ERR_AT_MAX];         /* a JSON pointer into the request: /docs/0/spec/tag */
    char detail[ERR_DETAIL_MAX]; /* a stable name that tells cases of one code apart */
    char node[ERR_NODE_MAX];     /* the node on which it happened */
    char peer[ERR_NODE_MAX];     /* the remote node, for a fault between two nodes */
    unsigned line;               /* of a syntax error, from 1 */
    enum message_origin origin;
};

/* The detail of a warning that karctl asks about on a terminal, and that never needs `yes`. */
#define DETAIL_ADVISORY "advisory"
/* Of ERR_NOT_FOUND: no object of the kind has the name. */
#define DETAIL_ABSENT "absent"

struct err_text {
    char s[ERR_TEXT_MAX];
};
const char *err_text_format(struct err_text *t, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* The three sentences of err_set, each printf-like: what("VLAN tag %u on %s is taken", tag,
 * parent). */
#define what(...) err_text_format(&(struct err_text){{0}}, __VA_ARGS__)
#define why(...) err_text_format(&(struct err_text){{0}}, __VA_ARGS__)
#define fix(...) fix_format(&(struct fix){.advice_n = 0}, __VA_ARGS__)
struct fix *fix_format(struct fix *f, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Fills *e (NULL is fine) and returns -code. NULL for a sentence leaves it empty. The rest is
 * cleared. Inline, so that compilers and clang-tidy see that an error is always negative. */
void err_fill(
    struct err *e, enum err_code code, const char *what_, const char *why_, const struct fix *fix_);
static inline int err_set(
    struct err *e, enum err_code code, const char *what_, const char *why_, const struct fix *fix_)
{
    err_fill(e, code, what_, why_, fix_);
    return -(int)code;
}
/* Sets where it happened; printf-like. */
void err_at(struct err *e, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Set the member of the same name. NULL is fine for both parameters. */
void err_detail(struct err *e, const char *detail);
void err_node(struct err *e, const char *node);
void err_peer(struct err *e, const char *peer);
/* Puts "context: " before the first sentence on the way up. */
void err_prefix(struct err *e, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

const char *origin_text(enum message_origin origin);    /* NULL for ORIGIN_UNKNOWN */
enum message_origin origin_from_text(const char *text); /* NULL is fine */

const char *err_code_text(enum err_code code);      /* "vlan-tag-taken" */
enum err_code err_code_from_text(const char *text); /* ERR_INTERNAL when unknown */
enum exit_code err_exit_code(enum err_code code);

/* A bounded list: all errors of a file at once. A list beyond ERRS_MAX counts but does not keep. */
enum { ERRS_MAX = 100 };
struct errs {
    struct err *v;
    size_t n, cap;
    size_t dropped;
};
struct err *errs_add(
    struct errs *l); /* a new zeroed row to fill; never NULL (a spare one beyond the limit) */
/* Sets the origin of the errors from this index on. */
void errs_set_origin(struct errs *l, size_t from, enum message_origin origin);
void errs_done(struct errs *l);

#endif
