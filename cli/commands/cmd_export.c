/* cmd_export.c: see cli/commands/cmd_export.h. */
#include "cli/commands/cmd_export.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/views/frr.h"

#define USAGE fix("karctl export --for frr --asn 65001 --peer 192.0.2.254")

static int asn_read(const struct invocation *in, enum option_id id, uint32_t *ret, struct err *e)
{
    const char *text = given_text(in, id);
    struct uint_range range = {0};
    if (text && (strchr(text, '-') || schema_range_parse(text, 1, UINT32_MAX - 1, &range) < 0))
        return err_set(e, ERR_USAGE, what("--%s cannot be %s", options[id].name, text),
            why("an AS number is from 1 to %u", UINT32_MAX - 1), USAGE);
    *ret = (uint32_t)range.first;
    return 0;
}

/* FRR reads any word that is no address as an interface. */
static bool is_interface(const char *text)
{
    return ifname_valid(text) && isalpha((unsigned char)text[0]) && !strpbrk(text, ":!#");
}

static int peer_add(const char *text, struct frr_session *s, struct err *e)
{
    struct ip ip = {0};
    if (!is_interface(text) && (ip_parse(text, &ip) < 0 || ip_is_multicast(&ip) ||
                                   (ip.family == 6 && ip_is_link_local(&ip))))
        return err_set(e, ERR_USAGE, what("--peer cannot be %s", text),
            why("a peer is an IPv4 address, a global IPv6 address, or an unnumbered interface"),
            USAGE);
    if (s->peers_n == FRR_PEERS_MAX)
        return err_set(e, ERR_USAGE, "there are too many peers",
            why("the limit is %d", FRR_PEERS_MAX), fix("add the others to the printed text"));
    struct frr_peer *peer = &s->peers[s->peers_n++];
    peer->family = ip.family;
    if (ip.family)
        ip_format(&ip, peer->name);
    else
        snprintf(peer->name, sizeof(peer->name), "%s", text);
    return 0;
}

static int session_read(const struct invocation *in, struct frr_session *ret, struct err *e)
{
    const char *text = given_text(in, O_EXPORT_FOR);
    if (text && strcmp(text, "frr") != 0)
        return err_set(
            e, ERR_USAGE, what("--for cannot be %s", text), "the only program is frr", USAGE);
    if (!text || !given(in, O_ASN) || !given(in, O_BGP_PEER))
        return err_set(e, ERR_USAGE, "--for, --asn and --peer require each other", NULL, USAGE);
    if (in->arguments.n > 0 || given(in, O_AT))
        return err_set(e, ERR_USAGE, "--for cannot be combined with a kind or --at",
            "it describes the current routers", USAGE);
    int r = asn_read(in, O_ASN, &ret->asn, e);
    r = r < 0 ? r : asn_read(in, O_PEER_ASN, &ret->peer_asn, e);
    for (size_t i = 0; r == 0 && (text = given_each(in, O_BGP_PEER, &i));) {
        char *copy = mem_strdup(text), *rest = copy;
        while (r == 0 && (text = strsep(&rest, ",")))
            r = peer_add(text, ret, e);
        free(copy);
    }
    return r;
}

static void print_text(struct screen *s, const struct value *result)
{
    screen_printf(s, "%s", value_get_text(result, "text"));
}

static int print_frr(struct cli *c, const struct frr_session *s, const struct value *routers)
{
    static const struct view view = {.print = print_text, .is_verbatim = true};
    struct value *result = value_map();
    struct buf text = BUF_INIT;
    const struct frr_counts n = frr_write(s, routers, &text);
    value_set_text(result, "text", buf_cstr(&text));
    int code = cli_print(c, &view, result);
    if (n.prefixes[0] + n.prefixes[1] == 0)
        screen_printf(
            &c->err, "note: no router announces a prefix; see karctl explain router.announce\n");
    for (uint8_t family = 4; family <= 6; family += 2)
        if (n.prefixes[family == 6] > 0 && !frr_has_peer(s, family))
            screen_printf(&c->err,
                "warning: the IPv%u prefixes need a --peer with an IPv%u address\n", family,
                family);
    if (n.listed > 0)
        screen_printf(
            &c->err, "note: this text lists prefixes; export it again when they change\n");
    value_free(result);
    buf_done(&text);
    return code;
}

int run_export(struct cli *c, const struct invocation *in)
{
    struct frr_session session = {0};
    struct answer a = {0};
    struct client client;
    struct request r;
    struct err e;

    if (!given(in, O_EXPORT_FOR) && !given(in, O_ASN) && !given(in, O_BGP_PEER) &&
        !given(in, O_PEER_ASN))
        return run_read(c, in);
    if (session_read(in, &session, &e) < 0)
        return cli_fail(c, &e);
    int code = cli_open(c, in, &r, &client);
    if (code != EXIT_DONE)
        return code;
    value_set_text(r.params, "kind", "router");
    value_set_bool(r.params, "live", false);
    if (c->project[0])
        err_set(&e, ERR_DENIED, "a project cannot export for FRR", "FRR runs on the hosts",
            fix("ask the operator"));
    if (c->project[0] || client_call(&client, "object.list", r.params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else
        code = a.error ? cli_fail_answer(c, &r, a.error)
                       : print_frr(c, &session, value_get(a.result, "objects"));
    answer_done(&a);
    client_close(&client);
    request_done(&r);
    return code;
}
