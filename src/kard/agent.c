/* agent.c: one node's life: opened, worked, closed; and the table that the API calls.
 *
 * Owns the order of things: the kernel is converged before new changes are drafted, so that each is
 * judged against a host that is as it should be, and every piece of work is bounded. */
#include "agent/agent.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/alert_hook.h"
#include "agent/api_tokens.h"
#include "agent/change_log.h"
#include "agent/changes/commit.h"
#include "agent/changes/confirm.h"
#include "agent/changes/guard.h"
#include "agent/changes/job.h"
#include "agent/changes/node_rebuild.h"
#include "agent/changes/port_move.h"
#include "agent/changes/preflight.h"
#include "agent/changes/retry.h"
#include "agent/compaction/round.h"
#include "agent/confirmation.h"
#include "agent/converge/address_record.h"
#include "agent/converge/arrivals.h"
#include "agent/converge/baseline.h"
#include "agent/converge/boot.h"
#include "agent/converge/cabled_nics.h"
#include "agent/converge/converge.h"
#include "agent/converge/deferral.h"
#include "agent/converge/detached.h"
#include "agent/converge/dhcp.h"
#include "agent/converge/dns.h"
#include "agent/converge/encryption.h"
#include "agent/converge/exits.h"
#include "agent/converge/firewall.h"
#include "agent/converge/guest_service.h"
#include "agent/converge/health.h"
#include "agent/converge/host_addresses.h"
#include "agent/converge/hostrows.h"
#include "agent/converge/kept.h"
#include "agent/converge/learning.h"
#include "agent/converge/management.h"
#include "agent/converge/pause.h"
#include "agent/converge/preflight_incoming.h"
#include "agent/converge/presence.h"
#include "agent/converge/published_state.h"
#include "agent/converge/reachability.h"
#include "agent/converge/recovery.h"
#include "agent/converge/repair_log.h"
#include "agent/converge/rollback.h"
#include "agent/converge/tunnel_pair.h"
#include "agent/converge/vale.h"
#include "agent/converge/vni_reuse.h"
#include "agent/edit_lease/fresh_read.h"
#include "agent/edit_lease/grantor.h"
#include "agent/edit_lease/holder.h"
#include "agent/ledger/own_reserve.h"
#include "agent/ledger/queue.h"
#include "agent/ledger/vote.h"
#include "agent/ledger/voter_incarnation.h"
#include "agent/members.h"
#include "agent/membership/api_token.h"
#include "agent/membership/drain.h"
#include "agent/membership/init.h"
#include "agent/membership/join.h"
#include "agent/membership/leave.h"
#include "agent/membership/node.h"
#include "agent/membership/pause.h"
#include "agent/membership/pool_keeper.h"
#include "agent/membership/replace.h"
#include "agent/membership/reserve_keeper.h"
#include "agent/membership/take_over.h"
#include "agent/membership/token.h"
#include "agent/monitor/alerts.h"
#include "agent/monitor/monitor.h"
#include "agent/monitor/sampler.h"
#include "agent/neighbors.h"
#include "agent/peers/call.h"
#include "agent/peers/protocol.h"
#include "agent/peers/survey.h"
#include "agent/query/guest_search.h"
#include "agent/query/macs.h"
#include "agent/query/objects.h"
#include "agent/query/ping.h"
#include "agent/query/topology.h"
#include "agent/query/trace.h"
#include "agent/query/vale.h"
#include "agent/query/why.h"
#include "agent/reply.h"
#include "agent/root_helper.h"
#include "base/mem.h"
#include "base/version.h"
#include "kard/agent_actions.h"
#include "kard/agent_boot.h"
#include "rules/admission.h"

/* --- who we are ------------------------------------------------------------------------------- */

static int agent_info(void *ctx, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    (void)e;
    const struct kernel_features *f = a->kernel->ops->features(a->kernel);
    struct value *v = agent_identity_value(a), *kernel = value_map(), *paths = value_map();
    struct value *features = value_map();
    for (int i = 0; i < KF_COUNT; i++)
        value_set_bool(features, kernel_feature_text((enum kernel_feature)i), f->has[i]);
    value_set_text(kernel, "release", f->release);
    value_set(kernel, "features", features);
    value_set_text(paths, "config", a->opt.config_path);
    value_set_text(paths, "store", a->opt.store_path);
    value_set_text(paths, "socket", a->opt.socket_path);
    value_set_text(v, "version", a->opt.version);
    value_set_int(v, "pid", a->opt.pid);
    value_set_int(v, "uptime_ms", agent_now(a) - a->started);
    value_set(v, "kernel", kernel);
    value_set(v, "paths", paths);
    *ret = v;
    return 0;
}

/* --- the API ---------------------------------------------------------------------------------- */

static void forget(void *ctx, struct agent_task *task)
{
    struct agent *a = ctx;
    if (task->type == TASK_WATCH)
        watch_forget(a, (struct watch *)task);
    else if (task->type == TASK_ERRAND)
        deferred_reply_forget((struct deferred_reply *)task);
    else if (task->type == TASK_SURVEY)
        survey_forget((struct survey *)task);
    else if (task->type == TASK_PING)
        ping_forget(a, (struct ping *)task);
    else if (task->type == TASK_MOVE)
        port_move_forget((struct port_move *)task);
    else
        job_forget(a, (struct job *)task);
}

static void audit(void *ctx, const char *text)
{
    agent_log(ctx, LOG_INFO, "audit: %s", text);
}

struct agent_api *agent_api(struct agent *a)
{
    return &a->api;
}

static struct agent_api api_table(struct agent *a)
{
    return (struct agent_api){
        .ctx = a,
        .info = agent_info,
        .object_list = agent_object_list,
        .object_show = agent_object_show,
        .nic_list = agent_nic_list,
        .nic_show = agent_nic_show,
        .import = agent_import,
        .status = agent_status,
        .summary = agent_summary,
        .inventory = agent_inventory,
        .rates = agent_rates,
        .metrics = agent_metrics,
        .drift = agent_drift,
        .history_list = agent_history_list,
        .history_show = agent_history_show,
        .history_diff = agent_history_diff,
        .history_export = agent_history_export,
        .conflicts = agent_conflicts,
        .doctor = agent_doctor,
        .logged_in = agent_logged_in,
        .init = agent_init,
        .join = agent_join,
        .leave = agent_leave,
        .api_token_check = agent_api_token_check,
        .api_token_create = agent_api_token_create,
        .api_token_list = agent_api_token_list,
        .api_token_revoke = agent_api_token_revoke,
        .token_create = agent_token_create,
        .token_list = agent_token_list,
        .token_revoke = agent_token_revoke,
        .node_rename = agent_node_rename,
        .node_remove = agent_node_remove,
        .node_replace = agent_node_replace,
        .take_over = agent_take_over,
        .release_kept = agent_release_kept,
        .accept_restore = agent_accept_restore,
        .node_pause = agent_node_pause,
        .node_resume = agent_node_resume,
        .node_drain = agent_node_drain,
        .node_undrain = agent_node_undrain,
        .alert_test = agent_alert_test,
        .audit = audit,
        .node_retry = agent_node_retry,
        .node_rebuild = agent_node_rebuild,
        .overlay_hold = agent_overlay_hold,
        .port_move = agent_port_move,
        .overlay_unfreeze = agent_overlay_unfreeze,
        .object_elsewhere = agent_object_elsewhere,
        .list_elsewhere = agent_list_elsewhere,
        .switch_macs = agent_switch_macs,
        .topology = agent_topology,
        .vale_survey = agent_vale_survey,
        .is_elsewhere = agent_is_elsewhere,
        .ask = agent_ask_for_user,
        .lease = agent_lease,
        .catch_up = agent_catch_up,
        .change_check = agent_change_check,
        .change_state = agent_change_state,
        .confirm = agent_confirm,
        .change = agent_change,
        .watch = agent_watch,
        .ping = agent_ping,
        .way_to = agent_why,
        .trace = agent_trace,
        .forget = forget,
    };
}

/* --- who follows what ------------------------------------------------------------------------- */

static void fact_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    agent_fact_touch(a);
}

static void health_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    agent_health_kernel(a);
}

static void self_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    agent_self_touch(a);
}

static void first_exit_hears(struct agent *a, const struct agent_event *ev)
{
    if (host_addresses_are_missing(a))
        self_hears(a, ev);
}

static void join_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    agent_join_moved(a);
}

static void vale_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    agent_vale_rest(a);
}

static void taken_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    converge_look_again(a, FULL_HOST_ADDRESSES);
}

static void jobs_hear(struct agent *a, const struct agent_event *ev)
{
    if (ev->type == AE_AT_REST)
        jobs_quiet(a);
    else
        jobs_progress(a, ev->object, ev->state, ev->reason);
}

static void slot_hears(struct agent *a, const struct agent_event *ev)
{
    agent_moved(a, ev->nodes_changed);
}

static const struct agent_listener listeners[] = {
    {AE_GOSSIP_BEGAN, fact_hears},
    {AE_GOSSIP_BEGAN, self_hears},
    {AE_GOSSIP_BEGAN, pool_keeper_hears},
    {AE_GOSSIP_BEGAN, reserve_keeper_hears},
    {AE_GOSSIP_BEGAN, learning_hears},
    {AE_GOSSIP_ACTIONS, agent_actions_hear},
    {AE_SLOT_APPLIED, slot_hears},
    {AE_NODES_CHANGED, self_hears}, /* somebody may have spoilt our own */
    {AE_NODES_CHANGED, vni_reuse_hears},
    {AE_NODES_CHANGED, pool_keeper_hears},
    {AE_INTENT_CHANGED, pool_keeper_hears},
    {AE_INTENT_CHANGED, reserve_keeper_hears},
    {AE_INTENT_CHANGED, exits_hear},
    {AE_INTENT_CHANGED, first_exit_hears},
    {AE_AT_REST, exits_hear},
    {AE_INTENT_CHANGED, join_hears},
    {AE_GOSSIP_BEGAN, join_hears}, /* after a crash, it may have caught up already */
    {AE_INTENT_CHANGED, confirm_hears},
    {AE_INTENT_CHANGED, compaction_hears},
    {AE_KERNEL_SEEN, health_hears},
    {AE_KERNEL_SEEN, self_hears},
    {AE_KERNEL_SEEN, learning_hears},
    {AE_KERNEL_SEEN, guest_service_hears},
    {AE_PLAN_MADE, guard_hears},
    {AE_OBJECT_STATE, jobs_hear},
    {AE_OBJECT_STATE, agent_self_overlay_hears},
    {AE_OBJECT_STATE, guest_service_hears},
    {AE_TAKEN_CHANGED, taken_hears},
    {AE_AT_REST, baseline_hears},
    {AE_AT_REST, vale_hears}, /* before the jobs, which wait for what it orders */
    {AE_AT_REST, guest_service_hears},
    {AE_AT_REST, jobs_hear},
    {AE_AT_REST, vni_reuse_hears},
    {AE_AT_REST, dns_hears},
    {AE_AT_REST, learning_hears},
    {AE_AT_REST, address_record_hears},
    {AE_AT_REST, kept_hears},
};

/* --- parts ------------------------------------------------------------------------------------ */

struct part {                                    /* any of these may be NULL */
    void (*make)(struct agent *a);               /* allocates its state with PART_NEW */
    int (*load)(struct agent *a, struct err *e); /* what it keeps in the store */
    bool (*work)(struct agent *a);               /* one bounded piece; false: nothing was due */
    time_ms (*deadline)(const struct agent *a);
    void (*stop)(struct agent *a); /* who waits is told that the agent stops */
    void (*done)(struct agent *a); /* frees what its state owns, with store and kernel closed */
};

/* The state that all parts read. */
static void shared_make(struct agent *a)
{
    a->members = PART_NEW(a, struct members);
    a->history = PART_NEW(a, struct history);
    a->verdicts = PART_NEW(a, struct verdicts);
    a->intent = intent_new();
    a->ledger = ledger_new();
}

static void shared_done(struct agent *a)
{
    members_done(a->members);
    admission_done(a->verdicts);
    intent_free(a->intent);
    ledger_free(a->ledger);
    history_done(a->history);
}

static bool vote_work(struct agent *a)
{
    return ledger_vote_work(a, jobs_committing(a));
}

/* In the order in which they work; stopped and freed in the opposite one. */
static const struct part parts[] = {
    {.make = shared_make, .done = shared_done},
    {.make = recovery_make,
        .load = recovery_load,
        .work = recovery_work,
        .deadline = recovery_deadline},
    {.make = kept_make, .load = kept_load, .done = kept_done},
    {.make = deferred_replies_make, .stop = deferred_replies_done, .done = deferred_replies_done},
    {.stop = surveys_done},
    {.make = agent_echoes_make, .done = agent_echoes_done},
    {.work = pings_work, .deadline = pings_deadline, .stop = pings_stop},
    {.make = guest_searches_make, .work = guest_searches_work, .deadline = guest_searches_deadline},
    {.make = neighbors_make, .done = neighbors_free},
    {.make = cabled_nics_make,
        .work = cabled_nics_work,
        .deadline = cabled_nics_deadline,
        .stop = cabled_nics_stop,
        .done = cabled_nics_done},
    {.make = agent_dhcp_make, .load = agent_dhcp_load, .done = agent_dhcp_done},
    {.make = agent_token_make, .load = agent_token_load, .done = agent_token_done},
    {.make = agent_api_tokens_make, .done = agent_api_tokens_done},
    {.make = confirmations_make,
        .work = confirm_work,
        .deadline = confirm_deadline,
        .done = confirmations_clear},
    {.work = agent_pause_work, .deadline = agent_pause_deadline},
    {.make = learning_make,
        .work = learning_work,
        .deadline = learning_deadline,
        .done = learning_done},
    {.make = baseline_make,
        .load = baseline_load,
        .work = baseline_work,
        .deadline = baseline_deadline,
        .done = baseline_done},
    {.make = converge_make,
        .load = converge_load,
        .work = converge_work,
        .deadline = converge_deadline,
        .done = converge_done},
    {.make = repair_log_make, .load = repair_log_load},
    {.make = address_record_make, .load = address_record_load, .done = address_record_done},
    {.make = detached_make, .load = detached_load, .done = detached_done},
    {.make = firewall_make,
        .work = firewall_work,
        .deadline = firewall_deadline,
        .done = firewall_done},
    {.make = boot_make,
        .done = boot_done,
        .load = boot_load,
        .work = boot_work,
        .deadline = boot_deadline},
    {.work = deferral_work, .deadline = deferral_deadline},
    {.make = guard_make, .work = guard_work, .deadline = guard_deadline, .stop = guard_stop},
    {.make = agent_vale_make, .work = agent_vale_work, .done = agent_vale_done},
    {.make = guest_service_make,
        .work = guest_service_work,
        .deadline = guest_service_deadline,
        .done = guest_service_done},
    {.make = helper_make, .stop = helper_stop},
    {.make = dns_make, .work = dns_work, .deadline = dns_deadline, .done = dns_done},
    {.work = take_over_work, .deadline = take_over_deadline, .stop = take_over_stop},
    {.make = incoming_preflight_make, .done = incoming_preflight_done},
    {.make = tunnel_pair_make,
        .load = tunnel_pair_load,
        .work = tunnel_pair_work,
        .deadline = tunnel_pair_deadline,
        .done = tunnel_pair_done},
    {.make = vni_reuse_make,
        .load = vni_reuse_load,
        .work = vni_reuse_work,
        .deadline = vni_reuse_deadline,
        .done = vni_reuse_done},
    {.make = voter_incarnation_make, .load = voter_incarnation_load},
    {.make = ledger_queue_make, .done = ledger_queue_done},
    {.make = ledger_vote_make,
        .work = vote_work,
        .deadline = ledger_vote_deadline,
        .done = ledger_vote_done},
    {.work = agent_gossip_look},
    {.work = agent_actions_work, .done = intakes_done},
    {.make = agent_gossip_make,
        .work = agent_gossip_work,
        .deadline = agent_gossip_deadline,
        .done = agent_gossip_done},
    {.load = agent_join_load,
        .work = agent_join_work,
        .deadline = agent_join_deadline,
        .done = agent_join_done},
    {.make = exits_make, .work = exits_work, .deadline = exits_deadline, .done = exits_done},
    {.make = presence_make,
        .work = presence_work,
        .deadline = presence_deadline,
        .done = presence_done},
    {.make = arrivals_make,
        .work = arrivals_work,
        .deadline = arrivals_deadline,
        .done = arrivals_done},
    {.make = agent_fact_make,
        .work = agent_fact_work,
        .deadline = agent_fact_deadline,
        .done = agent_fact_done},
    {.make = encryption_make,
        .work = encryption_work,
        .deadline = encryption_deadline,
        .done = encryption_done},
    {.make = pool_keeper_make, .work = pool_keeper_work, .deadline = pool_keeper_deadline},
    {.make = own_reserve_make,
        .load = own_reserve_load,
        .work = own_reserve_work,
        .done = own_reserve_done},
    {.make = reserve_keeper_make,
        .work = reserve_keeper_work,
        .deadline = reserve_keeper_deadline,
        .done = reserve_keeper_done},
    {.work = agent_self_work, .deadline = agent_self_deadline},
    {.make = checking_make,
        .work = check_serve_work,
        .deadline = check_serve_deadline,
        .stop = check_serve_done,
        .done = checking_done},
    {.make = agent_calls_make,
        .work = agent_calls_work,
        .deadline = agent_calls_deadline,
        .stop = agent_calls_done},
    {.make = grantor_make, .work = grantor_work, .deadline = grantor_deadline},
    {.make = edit_leases_make,
        .work = edit_leases_work,
        .deadline = edit_leases_deadline,
        .stop = edit_leases_stop,
        .done = edit_leases_done},
    {.work = fresh_reads_work, .deadline = fresh_reads_deadline, .stop = fresh_reads_stop},
    {.make = watches_make, .stop = watches_done},
    {.make = jobs_make, .work = jobs_work, .deadline = jobs_deadline, .stop = jobs_done},
    {.work = port_moves_work, .deadline = port_moves_deadline, .stop = port_moves_stop},
    {.make = sampler_make,
        .load = sampler_load,
        .work = sampler_work,
        .deadline = sampler_deadline,
        .done = sampler_done},
    {.make = alert_hook_make,
        .load = alert_hook_load,
        .work = alerts_work,
        .deadline = alerts_deadline,
        .stop = alert_hook_stop,
        .done = alert_hook_clear},
    {.make = compaction_make,
        .work = compaction_work,
        .deadline = compaction_deadline,
        .done = compaction_clear},
};

int agent_parts_load(struct agent *a, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && i < ARRAY_LEN(parts); i++)
        if (parts[i].load)
            r = parts[i].load(a, e);
    return r;
}

static void parts_stop(struct agent *a)
{
    for (size_t i = ARRAY_LEN(parts); i-- > 0;)
        if (parts[i].stop)
            parts[i].stop(a);
}

/* --- life ------------------------------------------------------------------------------------- */

static void agent_free(struct agent *a)
{
    for (size_t i = ARRAY_LEN(parts); i-- > 0;)
        if (parts[i].done)
            parts[i].done(a);
    for (size_t i = 0; i < a->part_states.n; i++)
        free(a->part_states.v[i]);
    free(a->part_states.v);
    crypto_wipe(&a->identity, sizeof(a->identity));
    free(a);
}

int agent_open(const struct agent_options *opt, struct agent **ret, struct err *e)
{
    struct agent *a = MEM_NEW(struct agent);
    a->opt = *opt;
    a->opt.version = opt->version ? opt->version : KAR_RELEASE;
    a->store = opt->store;
    a->kernel = opt->kernel;
    a->api = api_table(a);
    a->listeners = listeners;
    a->listeners_n = ARRAY_LEN(listeners);
    a->started = agent_now(a);
    for (size_t i = 0; i < ARRAY_LEN(parts); i++)
        if (parts[i].make)
            parts[i].make(a);
    a->join.until = a->self_at = TIME_NEVER;
    a->self_last = -AGENT_SELF_GAP_MS; /* long ago */
    int r = agent_load(a, e);
    if (r < 0) {
        a->closing = true;
        a->store->ops->close(a->store);
        a->kernel->ops->close(a->kernel);
        agent_free(a);
        return r;
    }
    *ret = a;
    return 0;
}

bool agent_stop(struct agent *a)
{
    a->stopping = true;
    if (jobs_committing(a) || agent_ledger_committing(a))
        return false;
    agent_gossip_event(a, &(struct gossip_event){.type = GE_LEAVE});
    parts_stop(a);
    return true;
}

void agent_close(struct agent *a)
{
    if (!a)
        return;
    a->closing = true;
    a->store->ops->close(a->store); /* every commit under way is decided */
    parts_stop(a);
    a->kernel->ops->close(a->kernel);
    agent_free(a);
}

bool agent_work(struct agent *a)
{
    a->store->ops->dispatch(a->store);
    for (size_t i = 0; i < ARRAY_LEN(parts); i++)
        if (parts[i].work && parts[i].work(a))
            return true;
    return false;
}

time_ms agent_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER;
    for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
        time_ms due = parts[i].deadline ? parts[i].deadline(a) : TIME_NEVER;
        at = due < at ? due : at;
    }
    return at;
}
