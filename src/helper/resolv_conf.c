/* resolv_conf.c: the resolver asks the first servers of the file and uses its last search list
 * (resolv.conf(5)), so kar's servers go to the top and its search list to the bottom. */
#include "helper/resolv_conf.h"

#include <string.h>

static const char BEGIN[] = "# Added by kar. Change these lines with karctl.\n";
static const char END[] = "# End of kar's lines.\n";

/* Lines after a BEGIN that has lost its END are kept: they may be the operator's. */
static void strip(const char *text, struct buf *ret)
{
    while (*text) {
        const char *end = text_starts(text, BEGIN) ? text_after(text, END) : NULL;
        const char *next = end ? text_after(text + strlen(BEGIN), BEGIN) : NULL;
        size_t n = text_line_bytes(text);
        if (end && (!next || next > end))
            n = (size_t)(end - text);
        else if (!text_starts(text, BEGIN))
            buf_add(ret, text, n);
        text += n;
    }
}

static const char *argument_of(const char *line, const char *keyword)
{
    size_t n = strlen(keyword);
    return text_starts(line, keyword) && (line[n] == ' ' || line[n] == '\t') ? line + n : NULL;
}

void resolv_conf_read(const char *text, struct strings *ret_servers, struct strings *ret_search)
{
    struct buf own = BUF_INIT;
    const char *search = NULL, *p;
    strip(text, &own);
    for (const char *line = buf_cstr(&own); *line; line += text_line_bytes(line)) {
        struct strings words = {0};
        strings_split(&words, argument_of(line, "nameserver"));
        if (words.n)
            strings_add(ret_servers, words.v[0]);
        if ((p = argument_of(line, "search")) || (p = argument_of(line, "domain")))
            search = p;
        strings_done(&words);
    }
    strings_split(ret_search, search);
    buf_done(&own);
}

void resolv_conf_lines(const struct strings *servers, const struct strings *search, struct buf *ret)
{
    for (size_t i = 0; i < servers->n; i++)
        buf_printf(ret, "nameserver %s\n", servers->v[i]);
    size_t listed = 0;
    for (size_t i = 0; i < search->n; i++)
        if (search->v[i][0] != '~') /* only systemd-resolved has routing domains */
            buf_printf(ret, "%s %s", listed++ ? "" : "search", search->v[i]);
    if (listed)
        buf_add_byte(ret, '\n');
}

static void add_block(const struct strings *servers, const struct strings *search, struct buf *ret)
{
    if (ret->n && ret->p[ret->n - 1] != '\n')
        buf_add_byte(ret, '\n');
    buf_add_str(ret, BEGIN);
    resolv_conf_lines(servers, search, ret);
    buf_add_str(ret, END);
}

void resolv_conf_edit(
    const char *text, const struct strings *servers, const struct strings *search, struct buf *ret)
{
    const struct strings none = {0};
    struct strings own_servers = {0}, domains = {0};
    strings_merge(&domains, search);
    resolv_conf_read(text, &own_servers, &domains);
    const struct strings first = {own_servers.v, own_servers.n < servers->n ? 0 : servers->n};
    if (!strings_equal(&first, servers)) /* duplicates would use up the three that are asked */
        add_block(servers, &none, ret);
    strip(text, ret);
    if (search->n)
        add_block(&none, &domains, ret);
    strings_done(&own_servers);
    strings_done(&domains);
}
