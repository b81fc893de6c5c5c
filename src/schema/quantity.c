/* quantity.c: see quantity.h. */
#include "schema/quantity.h"

#include <string.h>
#include <strings.h>

#include "base/mem.h"

#define KILO UINT64_C(1000)
#define MEGA (KILO * KILO)
#define GIGA (KILO * MEGA)
#define DAY_US (86400 * MEGA)

enum { SUFFIXES_MAX = 10, DIGITS_MAX = 15 };

/* Suffixes that are compared in any case, and their size in the smallest unit. */
struct scale {
    const char *suffixes[SUFFIXES_MAX];
    uint64_t size;
};

/* clang-format off */
static const struct scale durations[] = {
    {{"us", "µs", "μs", "usec"}, 1},
    {{"ms", "msec"}, KILO},
    {{"s", "sec", "second", "seconds"}, MEGA},
    {{"m", "min", "minute", "minutes"}, 60 * MEGA},
    {{"h", "hour", "hours"}, 3600 * MEGA},
    {{"d", "day", "days"}, DAY_US},
    {{"w", "week", "weeks"}, 7 * DAY_US},
    {.size = 0},
};
static const struct scale bit_rates[] = {
    {{"bit", "bit/s"}, 1},
    {{"k", "kbit", "kbit/s", "kb/s", "kbps", "kb"}, KILO},
    {{"m", "mbit", "mbit/s", "mb/s", "mbps", "mb"}, MEGA},
    {{"g", "gbit", "gbit/s", "gb/s", "gbps", "gb"}, GIGA},
    {.size = 0},
};
static const struct scale packet_rates[] = {
    {{"pps", "/s"}, 1},
    {{"k", "kpps", "k/s"}, KILO},
    {{"m", "mpps", "m/s"}, MEGA},
    {.size = 0},
};
static const struct scale frame_sizes[] = {
    {{"b", "byte", "bytes"}, 1},
    {{"kib"}, 1024},
    {.size = 0},
};
static const struct scale storage_sizes[] = {
    {{"k", "kib"}, 1},
    {{"m", "mib"}, 1024},
    {{"g", "gib"}, UINT64_C(1024) * 1024},
    {.size = 0},
};

static const struct unit {
    const char *name; /* a field's `unit`, or the end of its name */
    const struct scale *scales;
    uint64_t size;
    const char *examples, *fraction;
} units[] = {
    {"us", durations, 1, "50us or 1ms", "it is not a whole number of microseconds"},
    {"ms", durations, KILO, "100ms or 2s", "it is not a whole number of milliseconds"},
    {"s", durations, MEGA, "90s, 5m or 1h", "it is not a whole number of seconds"},
    {"_days", durations, DAY_US, "30d or 12w", "it is not a whole number of days"},
    {"Mbit/s", bit_rates, MEGA, "100mbit, 1G or 2.5Gbit/s", "it is not a whole number of Mbit/s"},
    {"pps", packet_rates, 1, "500pps or 20kpps", "it is not a whole number of packets"},
    {"bytes", frame_sizes, 1, "9000B or 9KiB", "it is not a whole number of bytes"},
    {"_mib", storage_sizes, 1024, "64MiB or 1GiB", "it is not a whole number of MiB"},
};
/* clang-format on */

static const struct unit *unit_of(const struct field *f)
{
    const char *name = f->unit ? f->unit : strrchr(f->name, '_');
    for (size_t i = 0; name && i < ARRAY_LEN(units); i++)
        if (strcmp(units[i].name, name) == 0)
            return &units[i];
    return NULL;
}

const char *quantity_examples(const struct field *f)
{
    return unit_of(f) ? unit_of(f)->examples : NULL;
}

/* 0: the suffix is unknown. */
static uint64_t size_of(const struct scale *scales, const char *suffix)
{
    for (const struct scale *s = scales; s->size; s++)
        for (size_t i = 0; i < SUFFIXES_MAX && s->suffixes[i]; i++)
            if (strcasecmp(s->suffixes[i], suffix) == 0)
                return s->size;
    return 0;
}

/* Mbps and Mb/s are bits. MB/s is bytes, and so is mbps to tc(8). */
static const char *ambiguity_of(const struct unit *u, const char *suffix)
{
    const char *b = strpbrk(suffix, "bB");
    if (u->scales == frame_sizes && (*suffix == 'k' || *suffix == 'K') &&
        strcasecmp(suffix, "kib") != 0)
        return "k could mean 1000 or 1024 bytes";
    if (u->scales == storage_sizes && b == suffix + 1 && !b[1])
        return "MB and GB could be decimal or binary, so write MiB or GiB";
    if (u->scales == durations && strcmp(suffix, "M") == 0)
        return "M could mean minutes or months";
    if (u->scales != bit_rates || !b || strncasecmp(b, "bit", 3) == 0)
        return NULL;
    if (*b == 'B' || strncmp(b, "byte", 4) == 0)
        return "this unit counts bytes; multiply by 8 and write mbit or gbit";
    return *suffix >= 'a' && *suffix <= 'z' && !(suffix[0] == 'k' && b[1] == '/')
               ? "this unit means bytes to tc and bits to others, so write mbit or gbit"
               : NULL;
}

struct decimal {
    uint64_t digits, divisor;
};

/* Returns the rest of the text; NULL: it does not begin with a number. As for plain numbers, a
 * leading zero could be octal, and 1.500 a thousand and a half. */
static const char *decimal_parse(const char *s, struct decimal *ret)
{
    size_t whole = strspn(s, "0123456789");
    size_t fraction = s[whole] == '.' ? strspn(s + whole + 1, "0123456789") : 0;
    const char *end = s + whole + (fraction ? fraction + 1 : 0);
    if (whole == 0 || whole + fraction > DIGITS_MAX || (*s == '0' ? whole > 1 : fraction == 3))
        return NULL;
    *ret = (struct decimal){0, 1};
    for (; s < end; s++)
        if (*s != '.')
            ret->digits = ret->digits * 10 + (uint64_t)(*s - '0');
    while (fraction-- > 0)
        ret->divisor *= 10;
    return end + strspn(end, " ");
}

bool quantity_parse(
    const struct field *f, const char *text, int64_t *ret_number, const char **ret_reason)
{
    const struct unit *u = unit_of(f);
    struct decimal d;
    const char *suffix = u || f->unit ? decimal_parse(text, &d) : NULL;
    *ret_reason = NULL;
    if (!suffix || !*suffix || (u && (*ret_reason = ambiguity_of(u, suffix))))
        return false;
    uint64_t size = u ? size_of(u->scales, suffix) : strcasecmp(suffix, f->unit) == 0;
    if (size == 0)
        return false;
    unsigned __int128 amount = (unsigned __int128)d.digits * size;
    unsigned __int128 one = (unsigned __int128)d.divisor * (u ? u->size : 1);
    if (amount % one != 0) {
        *ret_reason = u ? u->fraction : NULL;
        return false;
    }
    *ret_number = amount / one > INT64_MAX ? INT64_MAX : (int64_t)(amount / one);
    return true;
}
