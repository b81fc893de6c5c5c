/* resolv_conf.c: see guest/resolv_conf.h. */
#include "guest/resolv_conf.h"

#include <stdio.h>
#include <stdlib.h>

static int64_t number_after(const char *word, const char *key, int64_t otherwise)
{
    return strncmp(word, key, strlen(key)) == 0 ? strtoll(word + strlen(key), NULL, 10) : otherwise;
}

static void read_options(char *words, struct guest_retry *r)
{
    for (const char *word; (word = strsep(&words, " \t\r"));)
        *r = guest_retry_of(number_after(word, "timeout:", r->timeout_s),
            number_after(word, "attempts:", r->attempts), r->rotate || strcmp(word, "rotate") == 0);
}

struct resolv_conf resolv_conf_parse(char *text, size_t servers_max)
{
    struct resolv_conf c = {.retry = GUEST_RETRY_DEFAULT};
    char word[64];
    struct ip ip;
    for (char *line; (line = strsep(&text, "\n"));) {
        const char *keyword = strsep(&line, " \t");
        if (strcmp(keyword, "options") == 0)
            read_options(line, &c.retry);
        else if (line && strcmp(keyword, "nameserver") == 0 && c.servers.n < servers_max &&
                 sscanf(line, " %63[^ \t\r#;]", word) == 1 && ip_parse(word, &ip) == 0)
            guest_servers_add(&c.servers, &ip);
    }
    return c;
}
