/* domain.c: search domains of a resolver. */
#include "base/domain.h"

#include <ctype.h>
#include <string.h>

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
        if (n == 0 || n > DOMAIN_LABEL_MAX || label[0] == '-')
            return false;
        label += n;
        if (*label != '.')
            return *label == '\0';
    }
}

bool host_name_valid(const char *text)
{
    size_t n = 0;
    for (; text[n]; n++)
        if (!isalnum((unsigned char)text[n]) && (text[n] != '-' || n == 0 || !text[n + 1]))
            return false;
    return n > 0 && n <= DOMAIN_LABEL_MAX;
}
