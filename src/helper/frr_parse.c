/* frr_parse.c: see helper/frr_parse.h. */
#include "helper/frr_parse.h"

#include <string.h>

#include "base/addr.h"

static int parse(const char *json, size_t n, struct value **ret, struct err *e)
{
    *ret = NULL;
    if (value_from_json(json, n, ret, NULL) == 0 && value_is(*ret, VALUE_MAP))
        return 0;
    return err_set(e, ERR_SYNTAX, what("the output of bgpd cannot be parsed"), NULL, NULL);
}

static int too_many(struct err *e)
{
    return err_set(e, ERR_LIMIT, what("bgpd has too many sessions or routes to read"),
        why("the limits are %d sessions and %d advertised prefixes", FRR_SESSIONS_MAX,
            FRR_PREFIXES_MAX),
        NULL);
}

/* An address or an interface. It becomes a word of a command. */
static bool is_peer(const char *text)
{
    size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:_-");
    return n > 0 && n < IP_TEXT && text[n] == '\0';
}

int frr_parse_summary(const char *json, size_t n, struct strings *ret_commands, struct err *e)
{
    struct value *v;
    int r = parse(json, n, &v, e), sessions = 0;
    for (int family = 4; r == 0 && family <= 6; family += 2) {
        const struct value *peers = value_get(value_get(v, what("ipv%dUnicast", family)), "peers");
        for (size_t i = 0; r == 0 && value_is(peers, VALUE_MAP) && i < peers->n; i++) {
            const char *state = value_get_text(peers->v[i], "state");
            int64_t sent = value_get_int(peers->v[i], "pfxSnt", 1);
            if (!state || strcmp(state, "Established") != 0 || !is_peer(peers->keys[i]))
                continue;
            if (++sessions > FRR_SESSIONS_MAX || sent > FRR_PREFIXES_MAX)
                r = too_many(e);
            else if (sent > 0)
                strings_add(
                    ret_commands, what("show bgp ipv%d unicast neighbors %s advertised-routes json",
                                      family, peers->keys[i]));
        }
    }
    value_free(v);
    return r < 0 ? r : sessions;
}

int frr_parse_advertised(const char *json, size_t n, struct map *prefixes, struct err *e)
{
    struct value *v;
    struct prefix p;
    char text[PREFIX_TEXT];
    int r = parse(json, n, &v, e);
    const struct value *routes = value_get(v, "advertisedRoutes");
    for (size_t i = 0; r == 0 && value_is(routes, VALUE_MAP) && i < routes->n; i++) {
        if (prefix_parse(routes->keys[i], &p) == 0)
            map_set_str(prefixes, prefix_format(&p, text), prefixes);
        if (prefixes->n > FRR_PREFIXES_MAX)
            r = too_many(e);
    }
    value_free(v);
    return r;
}

bool frr_parse_forwards_ipv6(const char *text)
{
    bool is_on = false;
    for (; *text != '\0'; text += text_line_bytes(text)) {
        struct strings words = {0};
        strings_split(&words, text);
        const size_t first = words.n > 0 && strcmp(words.v[0], "no") == 0;
        if (words.n == first + 2 && strcmp(words.v[first], "ipv6") == 0 &&
            strcmp(words.v[first + 1], "forwarding") == 0)
            is_on = first == 0;
        strings_done(&words);
    }
    return is_on;
}
