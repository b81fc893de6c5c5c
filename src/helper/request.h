/* request.h: a request to the root helper, and its parser. Pure.
 *
 * A request is one line, "VERB KEY=VALUE KEY=VALUE". Each key has a strict format, so no value can
 * be a path, an option of a program or a second line of a file. */
#ifndef KAR_HELPER_REQUEST_H
#define KAR_HELPER_REQUEST_H

#include "base/err.h"
#include "schema/value.h"

enum { REQUEST_BYTES_MAX = 65536, REQUEST_ARGS_MAX = 2048, REQUEST_VALUE_MAX = 253 };

enum arg_key {
    ARG_LINK,
    ARG_FROM,
    ARG_PORT,
    ARG_SERVER,
    ARG_SEARCH,
    ARG_RPS,
    ARG_XPS,
    ARG_IRQ,
    ARG_VFS,
    ARG_PID,
    ARG_KEYS
};

struct arg {
    enum arg_key key;
    char value[REQUEST_VALUE_MAX + 1];
};

struct request {
    const struct verb *verb;
    struct arg *v;
    size_t n, cap;
};

struct verb {
    const char *name;
    unsigned keys; /* the set of 1 << enum arg_key that it accepts */
    /* Adds its members to the map `result`. Every verb can safely be repeated. */
    int (*run)(const struct request *q, struct value *result, struct err *e);
    bool read_only; /* it changes nothing, so it takes no lock */
};
extern const struct verb helper_verbs[]; /* ends with a row whose name is NULL */

/* `line` has no newline. ret is the caller's (request_done), also on failure.
 * Errors: ERR_LIMIT, ERR_SYNTAX, ERR_METHOD_UNKNOWN. */
int request_parse(const char *line, size_t n, struct request *ret, struct err *e);
void request_done(struct request *q);

/* Whether a verb may act on an interface of this name. */
bool request_link_valid(const char *name);

#endif
