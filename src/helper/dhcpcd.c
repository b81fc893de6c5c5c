/* dhcpcd.c: reports a DUID, and nothing else that the file may hold. */
#include "helper/dhcpcd.h"

#include <stdlib.h>
#include <string.h>

#include "helper/system.h"

enum { DUID_TEXT_MAX = 3 * 130 }; /* RFC 8415 §11.1 */

int verb_dhcpcd_duid(const struct request *q, struct value *result, struct err *e)
{
    static const char path[] = "/var/lib/dhcpcd/duid";
    char *text = system_text(path);
    size_t n = text != NULL ? strspn(text, "0123456789abcdefABCDEF:") : 0;
    bool valid = n > 0 && n <= DUID_TEXT_MAX && (text[n] == '\n' || text[n] == '\0');
    (void)q;
    if (valid) {
        text[n] = '\0';
        value_set_text(result, "duid", text);
    }
    free(text);
    return valid ? 0
                 : err_set(e, ERR_NOT_FOUND, what("dhcpcd has no DUID"),
                       why("%s is missing or does not contain a DUID", path),
                       fix("restart dhcpcd, which creates it"));
}
