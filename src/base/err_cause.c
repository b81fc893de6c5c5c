/* err_cause.c: see err_cause.h. */
#include "base/err_cause.h"

#include <string.h>

static bool is_figure(const char *word, size_t n)
{
    return n > 0 && strspn(word, "0123456789") == n;
}

bool err_same_cause(const struct err *a, const struct err *b)
{
    if (!a || !b || a->code != b->code)
        return a == b;
    const char *p = a->what, *q = b->what;
    while (*p && *q) {
        size_t n = strcspn(p, " "), m = strcspn(q, " ");
        if (!(is_figure(p, n) && is_figure(q, m)) && (n != m || memcmp(p, q, n) != 0))
            return false;
        p += n + (p[n] == ' ');
        q += m + (q[m] == ' ');
    }
    return *p == *q;
}
