/* err_cause.h: whether two reports of a fault are about the same cause. */
#ifndef KAR_BASE_ERR_CAUSE_H
#define KAR_BASE_ERR_CAUSE_H

#include "base/err.h"

/* They are if they have the same code, and `what` differs only in figures, such as a measured loss.
 * NULL equals only NULL. */
bool err_same_cause(const struct err *a, const struct err *b);

#endif
