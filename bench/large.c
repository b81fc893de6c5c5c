/* large.c: what each command costs among 100,000 objects, and how long others wait meanwhile.
 *
 *   bench_large [OBJECTS-PER-CHANGE]
 *
 * n1 holds the history (large_past.c), n2 has joined it, and n1 is asked. `held` is the longest
 * that either took to answer agent.info or status: so long may another node's probe wait, too.
 * `CPU` is the same in kard's processor time, which other load on the machine changes less.
 * `queued` is the longest wait of a request that is not quick. The time of each command stands
 * beside that of kard's start, which reads every object once.
 *
 * Real processes on loopback, in a network namespace. Exits with 1 when the limit is missed. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "bench.h"
#include "intent/history/change.h"
#include "large_past.h"
#include "large_rig.h"

enum { DIFFERS = 1, TRIM_S = 4, WORDS_MAX = 12 };

/* LAST is the latest change. */
static const char *const commands[] = {
    "status",
    "doctor",
    "conflicts",
    "drift",
    "metrics",
    "top",
    "node list",
    "nic list",
    "overlay list",
    "port list --node host7",
    "port list",
    "port show " PAST_LAST_PORT,
    "why vm-99999",
    "export",
    "export port",
    "history",
    "history --name tap3i0",
    "history show LAST",
    "history diff LAST",
    "export --at LAST",
    "switch create lan --node n1,n2",
    "port create tap0 --switch lan --node n2",
    "undo LAST --yes",
    "port set " PAST_LAST_PORT " --vlan 7 --yes",
    "route create far --to 192.0.2.0/24 --via 10.100.0.254 --node host7",
    "cluster set --history-days 100",
    "node label host7 rack=a",
    "node rename host8 db8",
    "node remove host9 --force",
};
static const char *const page_methods[] = {"summary", "inventory", "rates"};

static double start_s;

static bool row(const char *name, double from, double held_ms)
{
    double took = now_s() - from;
    printf("%-44.44s %7.3f %8.2f %8.0f %8.0f %9.0f%s\n", name, took, took / start_s, held_ms,
        rig_waits().cpu_ms, rig_waits().queued_ms, held_ms <= HELD_MAX_MS ? "" : "  MISSED");
    return held_ms <= HELD_MAX_MS;
}

static bool command(const char *line)
{
    char last[RIG_LINE], *rest, *text = mem_strdup(line);
    const char *words[WORDS_MAX] = {0};
    size_t n = 0;
    KARCTL_ON(1, "history", "--limit", "1", "-o", "name");
    rig_lines("", last);
    for (char *w = strtok_r(text, " ", &rest); w; w = strtok_r(NULL, " ", &rest))
        words[n++] = strcmp(w, "LAST") == 0 ? last : w;
    double from = now_s();
    bool kept = row(line, from, rig_karctl(1, words, DIFFERS));
    free(text);
    return kept;
}

static void start(size_t per_change)
{
    char token[RIG_LINE];
    rig_open(false, per_change);
    double from = now_s();
    rig_start(1);
    KARCTL_ON(1, "token", "create", "-o", "name");
    start_s = now_s() - from;
    rig_lines("", token);
    rig_start(2);
    KARCTL_ON(2, "join", token);
}

int main(int argc, char **argv)
{
    size_t per_change = argc > 1 ? strtoul(argv[1], NULL, 10) : 1;
    bool kept = true;
    if (argc > 2 || per_change < 1 || per_change > CHANGE_OPS_MAX) {
        fprintf(stderr, "usage: bench_large [OBJECTS-PER-CHANGE, 1-%d]\n", CHANGE_OPS_MAX);
        return 2;
    }
    if (crypto_init() < 0)
        die("libsodium");
    setlinebuf(stdout);
    enter_namespace();
    start(per_change);
    printf("%d objects, %zu a change; kard starts in %.2f s; limit: held %d ms\n", PAST_OBJECTS,
        per_change, start_s, HELD_MAX_MS);
    printf("%-44s %7s %8s %8s %8s %9s\n", "", "s", "x start", "held ms", "CPU ms", "queued ms");
    rig_queue("api_token.list");
    for (size_t i = 0; i < ARRAY_LEN(page_methods); i++) {
        double from = now_s();
        kept &= row(page_methods[i], from, rig_call(1, page_methods[i]));
    }
    for (size_t i = 0; i < ARRAY_LEN(commands); i++)
        kept &= command(commands[i]);
    double from = now_s();
    kept &= row("(idle, while memory is given back)", from, rig_idle(1, TRIM_S));
    rig_close();
    return kept ? 0 : 1;
}
