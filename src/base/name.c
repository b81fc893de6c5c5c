/* name.c: see base/name.h. */
#include "base/name.h"

#include <string.h>

enum { STEM = 6, ID_DIGITS = 32 };

static const char digits[] = "0123456789abcdefghjkmnpqrstvwxyz";

static char lower(char c)
{
    return c >= 'A' && c <= 'Z' ? (char)(c | 0x20) : c;
}

static bool is_letter(char c)
{
    return lower(c) >= 'a' && lower(c) <= 'z';
}

static size_t hex_digits(const char *text)
{
    return strspn(text, "0123456789abcdefABCDEF");
}

bool name_valid(const char *name)
{
    static const char tag[] = "kard-";
    size_t n = strnlen(name, LONG_NAME_BYTES);
    if (n > LONG_NAME_MAX || !is_letter(name[0]))
        return false;
    for (const char *p = name; *p; p++)
        if (!is_letter(*p) && !(*p >= '0' && *p <= '9') && *p != '.' && *p != '_' && *p != '-')
            return false;
    if (n == ID_DIGITS)
        return hex_digits(name) < n;
    return strncmp(name, tag, strlen(tag)) != 0 || hex_digits(name + strlen(tag)) < ID_DIGITS;
}

bool name_is_long(const char *name)
{
    return strnlen(name, IFNAME_BYTES) > IFNAME_MAX && name_valid(name);
}

/* FNV-1a. A collision only makes a name taken, and anybody may take a name. */
static uint64_t hash_text(uint64_t h, const char *text)
{
    for (; *text; text++)
        h = (h ^ (uint8_t)lower(*text)) * 0x100000001b3u;
    return (h ^ '/') * 0x100000001b3u;
}

char *ifname_derive(const char *name, const char *part, char ret[IFNAME_BYTES])
{

    uint64_t h = hash_text(hash_text(0xcbf29ce484222325u, name), part);
    size_t n = 0;
    h = (h ^ h >> 32) * 0xd6e8feb86659fd93u;
    for (; n < STEM && name[n]; n++)
        ret[n] = lower(name[n]);
    for (ret[n++] = '_'; n < IFNAME_MAX; n++, h <<= 5)
        ret[n] = digits[h >> 59];
    ret[n] = '\0';
    return ret;
}

bool ifname_may_be_derived(const char *ifname)
{
    return strnlen(ifname, IFNAME_BYTES) == IFNAME_MAX && ifname[STEM] == '_' &&
           strspn(ifname + STEM + 1, digits) == IFNAME_MAX - STEM - 1;
}

const char *ifname_of(const char *name, char ret[IFNAME_BYTES])
{
    return name && name_is_long(name) ? ifname_derive(name, "", ret) : name;
}

char *ifname_copy(char ret[IFNAME_BYTES], const char *name)
{
    char derived[IFNAME_BYTES];
    const char *from = ifname_of(name, derived);
    size_t n = strnlen(from, IFNAME_MAX);
    memmove(ret, from, n);
    memset(ret + n, 0, IFNAME_BYTES - n);
    return ret;
}

bool ifname_is_of(const char *ifname, const char *name)
{
    return strcmp(ifname, IFNAME_OF(name)) == 0;
}
