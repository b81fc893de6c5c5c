/* domain.c: search domains of a resolver. */
#include "base/domain.h"

#include <string.h>

enum { LABEL_MAX = 63 };

bool domain_valid(const char *text)
{
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
    if (strcmp(text, "~.") == 0)
        return true;
    if (strlen(text) > DOMAIN_MAX)
        return false;
    for (const char *label = text + (text[0] == '~');; label++) {
        size_t n = strspn(label, allowed);
        if (n == 0 || n > LABEL_MAX || label[0] == '-')
            return false;
        label += n;
        if (*label != '.')
            return *label == '\0';
    }
}
