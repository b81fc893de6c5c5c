/* reply.h: reduces a reply, an event or an error to what a project may see. Pure.
 *
 * A shape lists the members that are kept. All others are dropped, so a member that is added to a
 * reply later stays hidden until its shape has it.
 *
 * The origin of a message (base/err.h) decides on its sentences:
 *
 *                       step        error
 *     ORIGIN_PROJECT    shown       shown
 *     ORIGIN_OUTSIDE    withheld    `why` is withheld, and the rest is filtered
 *     ORIGIN_UNKNOWN    filtered    filtered, by its words (sentence.h)
 */
#ifndef KAR_INTENT_PROJECT_REPLY_H
#define KAR_INTENT_PROJECT_REPLY_H

#include "intent/project/sentence.h"

/* Of an error whose cause and fix quote the rules of a host's firewall, which a project never sees.
 */
#define DETAIL_HOST_FIREWALL "host-firewall"

enum shape_type {
    SHAPE_PLAIN,    /* a scalar, or a list of scalars */
    SHAPE_TRUSTED,  /* any value; it comes from the request or from the program alone */
    SHAPE_NUMBERS,  /* a map of integers */
    SHAPE_EMPTY,    /* a list that clients expect, without its entries */
    SHAPE_NAME,     /* of a member */
    SHAPE_SENTENCE, /* or nothing, if it is withheld */
    SHAPE_ERROR,    /* an error, or a list of errors */
    SHAPE_SPEC,     /* beside a member `kind` */
    SHAPE_CHANGES,  /* of a difference, beside a member `kind` */
    SHAPE_SOURCE,
    SHAPE_AUTHOR,
    SHAPE_STRUCT,  /* a map with the members `of`, or a list of such maps */
    SHAPE_OBJECTS, /* the same without those whose `kind` and `name` are not the project's */
    SHAPE_STEPS,   /* of a plan; adds the member `withheld` beside them */
    SHAPE_BY_KEY,  /* a map from nodes or fixed keys to such maps */
};

struct shape { /* a list of them ends with a NULL member */
    const char *member;
    enum shape_type type;
    const struct shape *of;
};

/* Both return a new value. The second sets *ret_withheld (may be NULL) if it left out a sentence.
 */
struct value *project_reply(
    struct project_reader *r, const struct shape *shape, const struct value *reply);
struct value *project_error(
    struct project_reader *r, const struct value *error, bool *ret_withheld);

#endif
