/* level.c: see level.h. */
#include "schema/level.h"

#include <ctype.h>
#include <string.h>

const char *level_text(enum feature_level level)
{
    static const char *const texts[LEVEL_CURRENT + 1] = {[LEVEL_0_1] = "0.1",
        [LEVEL_0_2] = "0.2",
        [LEVEL_0_3] = "0.3",
        [LEVEL_0_4] = "0.4",
        [LEVEL_0_5] = "0.5",
        [LEVEL_0_6] = "0.6"};
    return texts[level];
}

enum feature_level level_of_version(const char *version)
{
    enum feature_level level = isdigit((unsigned char)version[0]) ? LEVEL_CURRENT : LEVEL_NONE;
    while (level != LEVEL_NONE && strverscmp(version, level_text(level)) < 0)
        level--;
    return level;
}
