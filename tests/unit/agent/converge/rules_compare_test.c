/* rules_compare_test.c: a scope that misses a conflicting object of another tenant is detected.
 * The linker wraps the searches of intent/scope_rivals.h, and each row disables one of them. */
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent_cluster.h"
#include "intent/scope_rivals.h"

static const char *disabled = "";

#define WRAP(name, parameters, ...)                                        \
    __typeof__(name) __real_##name, __wrap_##name;                         \
    bool __wrap_##name parameters                                          \
    {                                                                      \
        return strcmp(disabled, #name) != 0 && __real_##name(__VA_ARGS__); \
    }

WRAP(router_has_rival, (const struct scope_search *s, const struct object *o), s, o)
WRAP(router_shares_host_port, (const struct intent *in, const struct object *o), in, o)
WRAP(overlay_has_port_rival, (const struct scope_search *s, const struct object *o), s, o)
WRAP(overlay_has_subnet_rival,
    (const struct scope_search *s, const struct change *k, const struct object *o), s, k, o)
WRAP(routes_have_public_rival,
    (const struct intent *in, const struct change *k, const struct object *o), in, k, o)
WRAP(may_announce_underlay,
    (const struct intent *in, const struct change *k, const struct object *o), in, k, o)

#define DOC(kind, name, spec) "{'kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define SET(kind, name, spec) "{'op':'set','kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define TENANT(name, subnet, spec) \
    DOC("router", name, spec)      \
    "," DOC("overlay", name "net", "'underlay':'eth1','router':'" name "','subnet':'" subnet "'")
#define BY_SWITCH(host) \
    "'exit':'pub','exit_nodes':['n1'],'gateway':'198.51.100.1','address':'198.51.100." host "/24'"
#define CHANGE(docs) "{'yes':true,'wait':false,'docs':[" docs "]}"

static int open_tenants(void **state)
{
    static const char *const changes[] = {
        CHANGE("{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':{'n1':'192.0.2.1/24',"
               "'n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
               "{'kind':'switch','name':'pub','nodes':'all','spec':{'mtu':1500}}"),
        CHANGE(TENANT("a", "10.1.0.0/24",
            "'exit':'host','forwards':[{'tcp':80,'to':'10.1.0.5'},{'udp':5000,'to':'10.1.0.5'}]")),
        CHANGE(TENANT("b", "10.2.0.0/24", "'exit':'host'")),
        CHANGE(TENANT("c", "10.3.0.0/24", BY_SWITCH("3") ",'nat':false")),
        CHANGE(TENANT("d", "10.4.0.0/24", BY_SWITCH("4") ",'nat':false")),
        CHANGE("{'kind':'nic','name':'eth2','nodes':'n2,n3','spec':{'address':{'n2':"
               "'203.0.113.2/24','n3':'203.0.113.3/24'}}},"
               "{'kind':'overlay','name':'far','nodes':'n2,n3','spec':{'underlay':'eth2'}}"),
    };
    open_cluster(state);
    for (size_t i = 0; i < ARRAY_LEN(changes); i++) {
        does(0, "change.apply", changes[i]);
        pass(i + 1 < ARRAY_LEN(changes) ? 3000 : 500); /* before the last underlay is published */
    }
    return 0;
}

/* In a child process, because the comparison aborts. */
static void expect_detection(const char *search, const char *change)
{
    struct buf log = BUF_INIT;
    char piece[512];
    int fds[2], status;
    assert_int_equal(pipe(fds), 0);
    const pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        setrlimit(RLIMIT_CORE, &(struct rlimit){0});
        dup2(fds[1], STDERR_FILENO);
        disabled = search;
        asks(0, "change.apply", change);
        _exit(0);
    }
    close(fds[1]);
    for (ssize_t n; (n = read(fds[0], piece, sizeof(piece))) > 0;)
        buf_add(&log, piece, (size_t)n);
    close(fds[0]);
    assert_int_equal(waitpid(child, &status, 0), child);
    if (!WIFSIGNALED(status) || WTERMSIG(status) != SIGABRT ||
        !strstr(buf_cstr(&log), "differ in their rules"))
        fail_msg("a scope without %s is not detected: %s", search, buf_cstr(&log));
    buf_done(&log);
}

static void test_a_missed_rival_is_detected(void **state)
{
    static const struct {
        const char *search, *change;
    } rows[] = {
        {"router_shares_host_port",
            CHANGE(SET("router", "b", "'forwards':[{'tcp':80,'to':'10.2.0.5'}]"))},
        {"overlay_has_port_rival", CHANGE(SET("overlay", "bnet", "'port':5000"))},
        {"overlay_has_subnet_rival", CHANGE(SET("overlay", "dnet", "'subnet':'10.3.0.0/23'"))},
        {"router_has_rival", CHANGE(SET("router", "d", "'address':'198.51.100.3/24'"))},
        {"routes_have_public_rival",
            CHANGE("{'kind':'port','name':'g','nodes':'n1','spec':{'switch':'dnet','routes':"
                   "'10.3.0.0/25'}}")},
        {"may_announce_underlay", CHANGE(SET("router", "b",
                                      BY_SWITCH("2") ",'announce':true,'forwards':[{'address':"
                                                     "'203.0.113.77','to':'10.2.0.5'}]"))},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        refuses(0, "change.apply", rows[i].change);
        expect_detection(rows[i].search, rows[i].change);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_missed_rival_is_detected, open_tenants, close_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
