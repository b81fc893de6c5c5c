/* elsewhere.c: see elsewhere.h. */
#include "agent/elsewhere.h"

#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"

void fix_elsewhere(struct err *e, const char *node)
{
    static const char *const about[] = {
        "karctl nic set ", "karctl nic show ", "karctl nic delete "};
    struct buf b = BUF_INIT;
    for (const char *p = e->fix.text; *p;) {
        size_t i = 0, n = 0;
        while (i < ARRAY_LEN(about) && strncmp(p, about[i], strlen(about[i])) != 0)
            i++;
        if (i < ARRAY_LEN(about)) {
            n = strlen(about[i]);
            buf_add(&b, p, n);
            const char *command = p + n;
            size_t name = strcspn(command, " ,;)"), rest = strcspn(command, ",;)");
            const char *named = strstr(command, "--node ");
            bool said = memchr(command, '/', name) || (named && named < command + rest);
            buf_printf(&b, "%s%s", said ? "" : node, said ? "" : "/");
            p = command;
        } else {
            buf_add_byte(&b, (uint8_t)*p++);
        }
    }
    snprintf(e->fix.text, sizeof(e->fix.text), "%s", buf_cstr(&b));
    buf_done(&b);
}
