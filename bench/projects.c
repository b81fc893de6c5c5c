/* projects.c: what a project's request costs among 10 and among 500 projects.
 *
 *     bench_projects [PROJECTS [ROUNDS]]
 *
 * Two agents in this process, each alone on the fake kernel, so only kard's own work counts. Each
 * project has a router, an overlay, a firewall and two ports. The agents take turns, and a figure
 * is the median of the processor time from a request until the agent is at rest. */
#include <time.h>

#include "agent_world.h"
#include "base/crypto.h"
#include "bench.h"

enum { FEW = 10, ROUNDS_MAX = 1000, ANSWER_MS = 60000 };
static const double TARGET = 1.3;

#define DOC(kind, name, spec) "{'kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define DELETION(kind, name) "{'op':'delete','kind':'" kind "','name':'" name "'}"
#define PORT(name) DOC("port", name, "'switch':'web','firewall':'https'")
#define DOCS(docs) "'yes':true,'docs':[" docs "]"

/* clang-format off */
/* The operator's documents, with # for the project's name. */
static const char TENANT[] =
    DOC("project", "#", "'underlay':'eth1','exit':'host'") ","
    DOC("router", "#.main", "'project':'#'") ","
    DOC("firewall", "#.https", "'project':'#','in':[{'tcp':443}]") ","
    DOC("overlay", "#.web", "'router':'#.main','subnet':'10.1.0.0/24'") ","
    DOC("port", "#.www1", "'switch':'#.web','firewall':'#.https'");

static const struct request {
    const char *title, *method, *params, *undo;
} requests[] = {
    {"list ports", "object.list", "'kind':'port'"},
    {"show a port", "object.show", "'kind':'port','name':'www1'"},
    {"create a port", "change.apply", DOCS(PORT("new")), DOCS(DELETION("port", "new"))},
    {"create an overlay", "change.apply", DOCS(DOC("overlay", "db", "'router':'main','subnet':'10.2.0.0/24'")),
        DOCS(DELETION("overlay", "db"))},
};
/* clang-format on */

/* --- the clock -------------------------------------------------------------------------------- */

static int64_t cpu_ns(void)
{
    struct timespec t;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
    return (int64_t)t.tv_sec * 1000000000 + t.tv_nsec;
}

/* The fake kernel scans its tables for each operation, so its time is subtracted. */
static const struct kernel_ops *fake;
static int64_t kernel_ns;

static int timed_look(struct kernel *k, const char *const *names, size_t n, struct netstate *ret,
    bool *ret_more, struct err *e)
{
    kernel_ns -= cpu_ns();
    int r = fake->look(k, names, n, ret, ret_more, e);
    kernel_ns += cpu_ns();
    return r;
}

static int timed_apply(
    struct kernel *k, const struct kop *ops, size_t n, struct kop_result *ret, struct err *e)
{
    kernel_ns -= cpu_ns();
    int r = fake->apply(k, ops, n, ret, e);
    kernel_ns += cpu_ns();
    return r;
}

static void timed_changes(struct kernel *k, struct link_changes *to)
{
    kernel_ns -= cpu_ns();
    fake->changes(k, to);
    kernel_ns += cpu_ns();
}

/* --- requests --------------------------------------------------------------------------------- */

static bool on_line(void *is_answered, struct buf *line, bool last)
{
    const char *text = buf_cstr(line);
    if (last &&
        (!strstr(text, "\"result\"") || strstr(text, "\"blocked\"") || strstr(text, "\"failed\"")))
        WORLD_FAIL("%s", text);
    *(bool *)is_answered = last;
    return true;
}

/* `params` are the members, with ' for ". */
static void call(struct test_agent *t, const char *method, const char *params)
{
    char *line = mem_printf("{'id':1,'method':'%s','params':{%s}}", method, params);
    bool is_answered = false;
    for (char *p = line; (p = strchr(p, '\'')) != NULL;)
        *p = '"';
    api_line(agent_api(t->agent), &t->peer, line, strlen(line), on_line, &is_answered);
    test_agent_work(t);
    for (int ms = 0; !is_answered; ms++) {
        if (ms == ANSWER_MS)
            WORLD_FAIL("no answer to %s", line);
        test_agent_wait(t, 1);
    }
    free(line);
}

static void call_in(struct test_agent *t, int project, const char *method, const char *params)
{
    char *all = mem_printf("'project':'p%d',%s", project, params);
    call(t, method, all);
    free(all);
}

static void create_projects(struct test_agent *t, int from, int to)
{
    struct buf params = BUF_INIT;
    buf_add_str(&params, "'yes':true,'docs':[");
    for (int i = from; i < to; i++) {
        for (const char *p = TENANT; *p; p++)
            buf_add_str(&params, *p == '#' ? what("p%d", i) : (char[]){*p, '\0'});
        buf_add_str(&params, i + 1 < to ? "," : "]");
    }
    call(t, "change.apply", buf_cstr(&params));
    buf_done(&params);
}

static void populate(struct test_agent *t, int projects)
{
    test_agent_open(t);
    test_agent_stop(t);
    t->renders_once = true;
    fake = t->kernel_real;
    t->kernel_ops.look = timed_look;
    t->kernel_ops.apply = timed_apply;
    t->kernel_ops.changes = timed_changes;
    test_agent_restart(t);
    call(t, "cluster.init", "'node':'n1'");
    call(t, "change.apply", DOCS(DOC("nic", "eth1", "'address':'192.0.2.1/24'")));
    for (int i = 0; i < projects; i += FEW)
        create_projects(t, i, i + FEW < projects ? i + FEW : projects);
    for (int i = 0; i < projects; i++) /* the history grows too */
        call_in(t, i, "change.apply", DOCS(PORT("www2")));
    test_agent_wait(t, 10000);
}

/* Not inlined, so that a profiler can be limited to it. */
__attribute__((noinline)) static int64_t measure(
    struct test_agent *t, int project, const struct request *r)
{
    int64_t began = cpu_ns() - kernel_ns;
    call_in(t, project, r->method, r->params);
    return cpu_ns() - kernel_ns - began;
}

int main(int argc, char **argv)
{
    static struct test_agent agents[2];
    static int64_t ns[2][ROUNDS_MAX];
    const int many = argc > 1 ? (int)strtol(argv[1], NULL, 10) : 500;
    const int rounds = argc > 2 ? (int)strtol(argv[2], NULL, 10) : 100;
    bool is_met = true;
    if (many < FEW || rounds < 1 || rounds > ROUNDS_MAX || crypto_init() < 0) {
        fprintf(stderr, "usage: bench_projects [PROJECTS (at least %d) [ROUNDS]]\n", FEW);
        return 2;
    }
    populate(&agents[0], FEW);
    populate(&agents[1], many);
    printf(
        "%-20s %9d %9d  ratio (ms among so many projects; target %.1f)\n", "", FEW, many, TARGET);
    for (const struct request *r = requests; r < requests + ARRAY_LEN(requests); r++) {
        for (int i = 0; i < 2 * rounds; i++) {
            struct test_agent *t = &agents[i % 2];
            ns[i % 2][i / 2] = measure(t, i / 2 % FEW, r);
            if (r->undo)
                call_in(t, i / 2 % FEW, r->method, r->undo);
            test_agent_wait(t, 100);
        }
        double few_ms = percentile_ms(ns[0], (size_t)rounds, 50);
        double many_ms = percentile_ms(ns[1], (size_t)rounds, 50);
        printf("%-20s %9.3f %9.3f %6.2f\n", r->title, few_ms, many_ms, many_ms / few_ms);
        is_met &= many_ms <= TARGET * few_ms;
    }
    test_agent_close(&agents[0]);
    test_agent_close(&agents[1]);
    return !is_met;
}
