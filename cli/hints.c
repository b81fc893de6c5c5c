/* hints.c: see hints.h. */
#include "cli/hints.h"

#include <string.h>

#include "base/mem.h"

static const struct {
    const char *detail, *text;
} hints[] = {
    {"no-cluster", "; or: karctl join TOKEN"},
    {"no-quorum", "; only if they are lost: karctl node remove NAME... --lost"},
    {"split-brain", "; run on that side: karctl export, karctl leave --force, karctl join TOKEN"},
    {"join-name-taken",
        "; run: karctl join TOKEN --name NAME; to replace, then: karctl node replace OLD"},
    {"kept-alone", "; after init or join: karctl import --kept; or: karctl release --kept"},
    {"kept-network", "; run: karctl import --kept; or: karctl release --kept"},
    {"restored", "; only if none is left: karctl restore --alone"},
    {"not-taken-over", "; see: karctl import --take-over --dry-run"},
    {"taken-over-unused", "; to release them: karctl release"},
};

const char *hint_of(const char *detail)
{
    for (size_t i = 0; detail && i < ARRAY_LEN(hints); i++)
        if (strcmp(hints[i].detail, detail) == 0)
            return hints[i].text;
    return "";
}
