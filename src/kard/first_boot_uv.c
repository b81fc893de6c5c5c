/* first_boot_uv.c: see kard/first_boot_uv.h.
 *
 * The file is polled, because provisioning may write it after kard has started. A member polls only
 * when the loop is awake anyway. */
#include "kard/first_boot_uv.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/converge/address.h"
#include "agent/membership/init.h"
#include "agent/membership/join.h"
#include "agent/requests/reply.h"
#include "base/file.h"
#include "base/mem.h"

enum {
    FILE_BYTES_MAX = 4096,
    POLL_MS = 2000,
    RETRY_MAX_MS = 30000,      /* while no member responds */
    RETRY_REFUSED_MS = 300000, /* after a refusal; a new token is tried at once */
};

struct first_boot {
    struct agent *agent;
    char *path;
    uv_timer_t timer;
    time_ms poll_at, retry_at, retry_ms;
    uint8_t token_hash[HASH_BYTES]; /* of the file's contents at the last attempt */
    struct identity identity;       /* the same in all attempts with one token */
    bool joining;
};

static void report(struct first_boot *f, const struct err *e)
{
    struct err *shown = &f->agent->join.first_boot, was = *shown;
    *shown = *e;
    err_prefix(shown, "waiting to join with %s", f->path);
    shown->at[0] = '\0';
    if (strcmp(was.what, shown->what) != 0 || strcmp(was.why, shown->why) != 0)
        log_err(LOG_NOTE, NULL, shown);
}

static void forget(struct first_boot *f)
{
    f->agent->join.first_boot = (struct err){0};
    crypto_wipe(&f->identity, sizeof(f->identity));
    memset(f->token_hash, 0, sizeof(f->token_hash));
}

static void on_joined(void *ctx, struct value *result)
{
    struct first_boot *f = ctx;
    struct err e;
    value_free(result);
    f->joining = false;
    if (unlink(f->path) == 0 || errno == ENOENT) {
        log_line(LOG_INFO, "this node is a member of the token's cluster; deleted %s", f->path);
        forget(f);
        return;
    }
    err_set(&e, ERR_IO, what("cannot delete %s", f->path), why("%s", strerror(errno)),
        fix("delete the file: this node has joined, and the token may still be valid"));
    log_err(LOG_WARN, NULL, &e);
    f->agent->join.first_boot = e;
    f->retry_at = clock_monotonic() + RETRY_REFUSED_MS;
}

/* Random delays keep the hosts of a rack from retrying in step. */
static void on_failed(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct first_boot *f = ctx;
    struct err e = errs->v[0];
    uint32_t jitter;
    (void)warnings;
    f->joining = false;
    bool refused = e.code == ERR_DENIED || e.code == ERR_NAME_TAKEN || e.code == ERR_SYNTAX;
    if (e.code == ERR_NAME_TAKEN)
        e.fix = *fix("give this host another name, or set node in kard.yaml, and restart kard");
    else if (refused)
        e.fix = *fix("write a new token to the file, or delete the file");
    else if (e.code == ERR_CLUSTER_EXISTS)
        e.fix = *fix("delete the file if this node is in the right cluster");
    if (!f->agent->stopping)
        report(f, &e);
    crypto_random(&jitter, sizeof(jitter));
    f->retry_at = clock_monotonic() + (refused ? RETRY_REFUSED_MS : jitter % f->retry_ms);
    f->retry_ms = 2 * f->retry_ms < RETRY_MAX_MS ? 2 * f->retry_ms : RETRY_MAX_MS;
}

static int host_is_ready(struct agent *a, struct err *e)
{
    char name[NODE_NAME_MAX + 1];
    struct address_list at;
    if (a->founded || !a->opt.network)
        return 0; /* the join itself answers */
    if (!a->opt.node_name && strcmp(agent_name_own(a, name), "localhost") == 0)
        return err_set(e, ERR_NAME_INVALID, what("this host is still named localhost"),
            why("the node takes the name of its host"),
            fix("set the host name, or set node in kard.yaml, and restart kard"));
    agent_addresses(a, &at);
    if (at.n == 0)
        return err_set(e, ERR_UNREACHABLE, what("this host has no address yet"),
            why("other nodes could not reach this one"),
            fix("configure an address on an interface; kard then joins automatically"));
    return 0;
}

static bool attempt(struct first_boot *f, struct buf *text)
{
    struct agent *a = f->agent;
    uint8_t hash[HASH_BYTES];
    struct key_public key;
    struct err e;
    crypto_digest(hash, sizeof(hash), buf_cstr(text), text->n);
    if (memcmp(hash, f->token_hash, sizeof(hash)) != 0) {
        memcpy(f->token_hash, hash, sizeof(hash));
        identity_make(a, &f->identity, &key);
        a->join.first_boot.code = ERR_OK;
        f->retry_at = 0;
        f->retry_ms = POLL_MS;
    }
    if (f->retry_at > clock_monotonic())
        return false;
    if (host_is_ready(a, &e) < 0) {
        report(f, &e);
        return false;
    }
    if (!a->founded && (!a->join.first_boot.code || f->retry_at == 0)) {
        err_set(&e, ERR_BUSY, what("requesting admission"), NULL, NULL);
        report(f, &e);
    }
    f->joining = true;
    agent_join_as(a, buf_cstr(text), &f->identity,
        &(struct agent_sink){.ctx = f, .event = sink_skips, .done = on_joined, .fail = on_failed});
    return true;
}

static bool poll_file(struct first_boot *f)
{
    struct buf text = BUF_INIT;
    struct err e;
    bool started = false;
    int r = file_read(f->path, FILE_BYTES_MAX, &text, &e);
    if (r == 0) {
        started = attempt(f, &text);
        crypto_wipe(text.p, text.n);
    } else if (r == -ERR_NOT_FOUND) {
        forget(f);
    } else {
        e.fix = *fix("the file must contain only the token, and belong to the user kard");
        report(f, &e);
    }
    buf_done(&text);
    return started;
}

static void on_timer(uv_timer_t *t)
{
    (void)t; /* first_boot_work runs after every turn */
}

bool first_boot_work(struct first_boot *f)
{
    struct agent *a = f->agent;
    bool started = false;
    if (a->stopping || !agent_is_restored(a))
        return false;
    if (f->joining && a->founded) /* admitted: `catching_up` says the rest */
        a->join.first_boot = (struct err){0};
    if (!f->joining && f->poll_at <= clock_monotonic()) {
        f->poll_at = clock_monotonic() + POLL_MS;
        started = poll_file(f);
    }
    if (!a->founded && !uv_is_active((uv_handle_t *)&f->timer))
        uv_timer_start(&f->timer, on_timer, POLL_MS / 2, 0);
    return started;
}

struct first_boot *first_boot_open(uv_loop_t *loop, struct agent *agent, const char *store_dir)
{
    struct first_boot *f = MEM_NEW(struct first_boot);
    f->agent = agent;
    f->path = mem_printf("%s/join-token", store_dir);
    uv_timer_init(loop, &f->timer);
    f->timer.data = f;
    return f;
}

static void on_closed(uv_handle_t *h)
{
    struct first_boot *f = h->data;
    free(f->path);
    crypto_wipe(f, sizeof(*f));
    free(f);
}

void first_boot_close(struct first_boot *f)
{
    uv_close((uv_handle_t *)&f->timer, on_closed);
}
