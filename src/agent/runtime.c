/* runtime.c: the agent's clocks and its log. */
#include <stdarg.h>
#include <stdio.h>

#include "agent/state.h"

enum { LOG_TEXT = 1024 };

time_ms agent_now(const struct agent *a)
{
    return a->opt.clock.monotonic(a->opt.clock.ctx);
}

time_ms agent_wall(const struct agent *a)
{
    return a->opt.clock.wall(a->opt.clock.ctx);
}

const char *agent_boot(const struct agent *a)
{
    return a->opt.boot ? a->opt.boot : "";
}

void agent_log(const struct agent *a, enum log_level level, const char *fmt, ...)
{
    if (!a->opt.log)
        return;
    char text[LOG_TEXT];
    va_list args;
    va_start(args, fmt);
    vsnprintf(text, sizeof(text), fmt, args);
    va_end(args);
    a->opt.log(a->opt.log_ctx, (int)level, text);
}

struct value *time_value(time_ms wall)
{
    char text[TIME_TEXT];
    return value_text(time_wall_format(wall, text));
}
