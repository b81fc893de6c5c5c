/* protection.c: reports the nodes whose overlays and switches lack kar's packet filter. */
#include "agent/cluster/members.h"
#include "agent/state.h"
#include "api/method.h"
#include "intent/words.h"
#include "netcfg/kernel/kernel.h"

static const char remedy[] = "apt install nftables && systemctl restart kard";
static const char risk[] =
    "any machine can inject packets into overlays, and guests can reach the host";

/* Why this node cannot filter although it has overlays or switches; otherwise NULL. Nodes publish
 * it as `unprotected`. */
static const char *protection_lacking(const struct agent *a)
{
    const struct kernel_features *f = a->kernel->ops->features(a->kernel);
    for (int k = 0; a->founded && !f->has[KF_NFTABLES] && k < KIND_COUNT; k++)
        if (K_SWITCHES & 1u << k && intent_count_on(intent_in_effect(a), a->node, k) > 0)
            return f->nftables_error;
    return NULL;
}

static struct value *protection_value(const struct agent *a)
{
    struct words names = {0};
    const char *first = NULL;
    struct err e;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        const char *cause = ID_EQ(&m->is.id, &a->identity.self)
                                ? protection_lacking(a)
                                : value_get_text(m->fact, "unprotected");
        if (cause == NULL || m->is.removed)
            continue;
        words_add(&names, m->name);
        first = first != NULL ? first : cause;
    }
    if (first == NULL)
        return NULL;
    err_set(&e, ERR_KERNEL_LACKS,
        what("overlays and switches are unprotected on %s", words_text(&names)),
        why("without nftables, %s (%.100s)", risk, first),
        fix("on each of these nodes: %s", remedy));
    return err_to_value(&e);
}

static void protection_checks(const struct agent *a, struct checks *l)
{
    const struct kernel_features *f = a->kernel->ops->features(a->kernel);
    bool in_use = protection_lacking(a) != NULL;
    if (f->has[KF_NFTABLES])
        checks_add(
            l, "isolation", CHECK_OK, what("nftables is available to isolate tenants"), NULL, NULL);
    else
        checks_add(l, "isolation", in_use ? CHECK_FAIL : CHECK_WARN,
            what("overlays and switches %s unprotected", in_use ? "are" : "would be"),
            why("without nftables, %s (%.100s)", risk, f->nftables_error), fix("%s", remedy));
}

static struct value *protection_publish(const struct agent *a)
{
    const char *cause = protection_lacking(a);
    return cause ? value_text(cause) : NULL;
}

METRIC(unprotected, gauge, "",
    "Whether this node has overlays or switches, and no nftables to isolate them.");

static void sample(struct agent *a, struct exposition *x)
{
    exposition_add(x, M_unprotected, protection_lacking(a) != NULL, NULL);
}

const struct component protection_component = {
    .publish = {"unprotected", protection_publish},
    .status = {"unprotected", protection_value},
    .doctor = protection_checks,
    .metrics = METRIC_LIST(M_unprotected),
    .sample = sample,
};
