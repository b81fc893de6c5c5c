/* target.c: see schema/target.h. */
#include "schema/target.h"

#include <stdlib.h>
#include <string.h>

#include "base/name.h"

bool target_name_parse(
    const char *text, uint16_t otherwise, char ret_name[LONG_NAME_BYTES], uint16_t *ret_number)
{
    char name[LONG_NAME_BYTES] = "", *end = NULL;
    unsigned long number = otherwise;
    size_t n = strcspn(text, ":");
    if (n > LONG_NAME_MAX)
        return false;
    memcpy(name, text, n);
    if (text[n] == ':') {
        number = strtoul(text + n + 1, &end, 10);
        if (text[n + 1] < '1' || text[n + 1] > '9' || *end != '\0' || number > UINT16_MAX)
            return false;
    }
    if (!name_valid(name))
        return false;
    memcpy(ret_name, name, sizeof(name));
    *ret_number = (uint16_t)number;
    return true;
}
