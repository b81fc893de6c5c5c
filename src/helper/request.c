/* request.c: parses and checks a request to the root helper. */
#include "helper/request.h"

#include <stdlib.h>
#include <string.h>

#include "base/addr.h"
#include "base/domain.h"
#include "base/mem.h"

/* "all" and "default" are folders beside those of the interfaces in /proc/sys. */
bool request_link_valid(const char *name)
{
    return ifname_valid(name) && strcmp(name, "lo") != 0 && strcmp(name, "all") != 0 &&
           strcmp(name, "default") != 0;
}

static bool ip_valid(const char *text)
{
    struct ip ip;
    return ip_parse(text, &ip) == 0;
}

static size_t digits(const char *text)
{
    size_t n = strspn(text, "0123456789");
    return n <= 6 ? n : 0;
}

static bool count_valid(const char *text)
{
    return digits(text) > 0 && text[digits(text)] == '\0';
}

static bool pid_valid(const char *text)
{
    size_t n = strspn(text, "0123456789");
    return n > 0 && n <= 7 && text[n] == '\0'; /* the kernel's limit is 4194304 */
}

/* "3:1,0000ff00": the number of a queue or an interrupt, and a mask of CPUs. */
static bool mask_valid(const char *text)
{
    const char *mask = text + digits(text);
    return mask != text && *mask++ == ':' && *mask && !mask[strspn(mask, "0123456789abcdef,")];
}

static const struct {
    const char *name;
    bool (*valid)(const char *value);
} keys[ARG_KEYS] = {
    [ARG_LINK] = {"link", request_link_valid},
    [ARG_FROM] = {"from", request_link_valid},
    [ARG_PORT] = {"port", request_link_valid},
    [ARG_SERVER] = {"server", ip_valid},
    [ARG_SEARCH] = {"search", domain_valid},
    [ARG_RPS] = {"rps", mask_valid},
    [ARG_XPS] = {"xps", mask_valid},
    [ARG_IRQ] = {"irq", mask_valid},
    [ARG_VFS] = {"vfs", count_valid},
    [ARG_PID] = {"pid", pid_valid},
};

static int add_arg(struct request *q, char *word, struct err *e)
{
    char *value = strchr(word, '=');
    struct arg a = {0};
    if (value)
        *value++ = '\0';
    while (a.key < ARG_KEYS && strcmp(keys[a.key].name, word) != 0)
        a.key++;
    if (!value || a.key == ARG_KEYS || !(q->verb->keys & 1u << a.key))
        return err_set(e, ERR_SYNTAX, what("%s has no argument \"%.32s\"", q->verb->name, word),
            NULL, fix("see kard-helper(8)"));
    if (strlen(value) > REQUEST_VALUE_MAX || !keys[a.key].valid(value))
        return err_set(e, ERR_SYNTAX, what("\"%.64s\" is not a valid value for %s", value, word),
            NULL, fix("see kard-helper(8)"));
    if (q->n == REQUEST_ARGS_MAX)
        return err_set(e, ERR_LIMIT, what("the request has too many arguments"),
            why("the limit is %d", REQUEST_ARGS_MAX), NULL);
    memcpy(a.value, value, strlen(value));
    VEC_PUSH(q, a);
    return 0;
}

static int parse_words(char *rest, struct request *q, struct err *e)
{
    const char *name = strsep(&rest, " ");
    const struct verb *verb = helper_verbs;
    while (verb->name && strcmp(verb->name, name) != 0)
        verb++;
    if (!verb->name)
        return err_set(e, ERR_METHOD_UNKNOWN, what("kard-helper has no verb \"%.32s\"", name), NULL,
            fix("install the same version of kard and kard-helper"));
    q->verb = verb;
    int r = 0;
    while (r == 0 && rest)
        r = add_arg(q, strsep(&rest, " "), e);
    return r;
}

int request_parse(const char *line, size_t n, struct request *ret, struct err *e)
{
    *ret = (struct request){0};
    if (n > REQUEST_BYTES_MAX)
        return err_set(e, ERR_LIMIT, what("the request is too long"),
            why("the limit is %d bytes", REQUEST_BYTES_MAX), NULL);
    for (size_t i = 0; i < n; i++)
        if (line[i] < ' ' || line[i] > '~')
            return err_set(e, ERR_SYNTAX, what("the request is not printable ASCII"), NULL, NULL);
    char *copy = mem_strndup(line, n);
    int r = parse_words(copy, ret, e);
    free(copy);
    return r;
}

void request_done(struct request *q)
{
    free(q->v);
    *q = (struct request){0};
}
