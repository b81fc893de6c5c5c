/* takeover.c: the record of the interfaces that are taken over, and the steps that follow from it.
 *
 * The managers' files are a function of the record. A link is recorded before any file excludes it,
 * and stays recorded until no file does, so after a crash either verb completes or undoes the rest.
 *
 *     (none) ── take-over ──► taken ── release ──► released ── hand-back ──► (none) */
#include "helper/takeover.h"

#include <stdlib.h>

#include "base/addr.h"
#include "base/mem.h"
#include "helper/dns.h"
#include "helper/manager.h"
#include "helper/slaac.h"
#include "helper/system.h"

static const char RECORD[] = "/var/lib/kard-helper/interfaces"; /* kard reads it, too */

enum { ADDRESSES_MAX = 8192 };

static const struct manager *const managers[] = {
    &manager_networkmanager, &manager_networkd, &manager_ifupdown};

struct record {
    struct strings taken, released;
};

static void record_done(struct record *r)
{
    strings_done(&r->taken);
    strings_done(&r->released);
}

static void read_state(const char *text, const char *state, struct strings *ret)
{
    struct strings names = {0};
    while ((text = text_after(text, state)))
        strings_split(&names, text);
    for (size_t i = 0; i < names.n; i++)
        if (request_link_valid(names.v[i]))
            strings_add(ret, names.v[i]);
    strings_done(&names);
}

static int record_read(struct record *ret, struct err *e)
{
    char *text;
    int r = system_read(RECORD, &text, e);
    read_state(text, "taken ", &ret->taken);
    read_state(text, "released ", &ret->released);
    free(text);
    return r;
}

static int record_write(const struct record *rec, struct err *e)
{
    struct buf text = BUF_INIT;
    for (size_t i = 0; i < rec->taken.n; i++)
        buf_printf(&text, "taken %s\n", rec->taken.v[i]);
    for (size_t i = 0; i < rec->released.n; i++)
        if (!strings_has(&rec->taken, rec->released.v[i]))
            buf_printf(&text, "released %s\n", rec->released.v[i]);
    int r = text.n ? system_write(RECORD, buf_cstr(&text), e) : system_remove(RECORD, e);
    buf_done(&text);
    return r;
}

static void add_links(const struct request *q, struct strings *ret)
{
    for (size_t i = 0; i < q->n; i++)
        strings_add(ret, q->v[i].value);
}

static int exclude(const struct strings *links, struct err *e)
{
    int r = slaac_keep(links, e);
    for (size_t i = 0; r == 0 && i < ARRAY_LEN(managers); i++)
        r = managers[i]->exclude(links, e);
    return r;
}

void findings_add_addresses(struct findings *f, const char *text)
{
    char word[IP_TEXT];
    for (struct ip ip; text && f->addresses.n < ADDRESSES_MAX && ip_scan(&text, &ip);)
        strings_add(&f->addresses, ip_format(&ip, word));
}

void findings_done(struct findings *f)
{
    strings_done(&f->addresses);
    strings_done(&f->managers);
    strings_done(&f->files);
    strings_done(&f->warnings);
}

static int inspect(const struct strings *links, struct value *result, struct err *e)
{
    struct findings f = {0};
    int r = 0;
    for (size_t i = 0; r == 0 && links->n && i < ARRAY_LEN(managers); i++)
        r = managers[i]->inspect(links, &f, e);
    slaac_inspect(links, &f);
    value_set(result, "links", strings_value(links));
    value_set(result, "managers", strings_value(&f.managers));
    value_set(result, "files", strings_value(&f.files));
    value_set(result, "warnings", strings_value(&f.warnings));
    value_set(result, "addresses", strings_value(&f.addresses));
    findings_done(&f);
    return r;
}

static struct value *dns_value(const struct strings *links)
{
    struct value *all = value_map();
    for (size_t i = 0; i < links->n; i++) {
        struct strings servers = {0}, search = {0};
        dns_current(links->v[i], &servers, &search);
        if (servers.n == 0)
            networkmanager_dns(links->v[i], &servers, &search);
        struct value *v = value_set(all, links->v[i], value_map());
        value_set(v, "servers", strings_value(&servers));
        value_set(v, "search", strings_value(&search));
        strings_done(&servers);
        strings_done(&search);
    }
    return all;
}

int verb_take_over_check(const struct request *q, struct value *result, struct err *e)
{
    struct record rec = {0};
    struct strings links = {0};
    add_links(q, &links);
    int r = record_read(&rec, e);
    if (r == 0)
        r = inspect(&links, result, e);
    value_set(result, "taken", strings_value(&rec.taken));
    value_set(result, "dns", dns_value(&links));
    strings_done(&links);
    record_done(&rec);
    return r;
}

/* A failure to write a file takes back what this call wrote. */
static int take(const struct record *before, const struct record *after, struct err *e)
{
    int r = record_write(after, e);
    if (r == 0)
        r = exclude(&after->taken, e);
    if (r < 0 && exclude(&before->taken, NULL) == 0)
        record_write(before, NULL);
    for (size_t i = 0; r == 0 && i < ARRAY_LEN(managers); i++)
        r = managers[i]->detach(&after->taken, e);
    return r < 0 ? r : slaac_apply(&after->taken, e);
}

int verb_take_over(const struct request *q, struct value *result, struct err *e)
{
    struct record before = {0}, after = {0};
    int r = record_read(&before, e);
    strings_merge(&after.taken, &before.taken);
    strings_merge(&after.released, &before.released);
    add_links(q, &after.taken);
    if (r == 0)
        r = inspect(&after.taken, result, e);
    if (r == 0 && after.taken.n)
        r = take(&before, &after, e);
    value_set(result, "taken", strings_value(&after.taken));
    record_done(&before);
    record_done(&after);
    return r;
}

int verb_release(const struct request *q, struct value *result, struct err *e)
{
    struct record before = {0}, after = {0};
    struct strings links = {0};
    int r = record_read(&before, e);
    add_links(q, &links);
    for (size_t i = 0; r == 0 && i < links.n; i++)
        if (!strings_has(&before.taken, links.v[i]) && !strings_has(&before.released, links.v[i]))
            r = err_set(e, ERR_NOT_FOUND, what("%s was not taken over", links.v[i]), NULL,
                fix("choose an interface that was taken over; the node's checks list them"));
    strings_merge(&after.released, &before.released);
    for (size_t i = 0; i < before.taken.n; i++) {
        bool goes = links.n == 0 || strings_has(&links, before.taken.v[i]);
        strings_add(goes ? &after.released : &after.taken, before.taken.v[i]);
    }
    if (r == 0 && before.taken.n)
        r = exclude(&after.taken, e);
    if (r == 0)
        r = record_write(&after, e);
    value_set(result, "taken", strings_value(&after.taken));
    value_set(result, "released", strings_value(&after.released));
    strings_done(&links);
    record_done(&before);
    record_done(&after);
    return r;
}

/* One manager that fails does not keep the others from their links. It is not tried again: it has
 * its files back, and may fail on them every time. */
int verb_hand_back(const struct request *q, struct value *result, struct err *e)
{
    struct record rec = {0};
    (void)q;
    int r = record_read(&rec, e);
    if (r < 0)
        return r;
    for (size_t i = 0; rec.released.n && i < ARRAY_LEN(managers); i++) {
        int failed = managers[i]->attach(&rec.released, r < 0 ? NULL : e);
        r = r < 0 ? r : failed;
    }
    value_set(result, "taken", strings_value(&rec.taken));
    value_set(result, "released", strings_value(&rec.released));
    strings_done(&rec.released);
    int written = record_write(&rec, r < 0 ? NULL : e);
    record_done(&rec);
    return r < 0 ? r : written;
}
