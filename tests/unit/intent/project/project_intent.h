/* project_intent.h: an intent with the projects acme and globex, and objects of the operator. */
#ifndef KAR_TESTS_PROJECT_INTENT_H
#define KAR_TESTS_PROJECT_INTENT_H

#include "intent/project/project.h"
#include "world.h"

static struct world w;

static inline int open_projects(void **state)
{
    (void)state;
    world_open(&w);
    world_do(&w,
        "nic eth1 address=192.0.2.1/24\n"
        "vlan fabric nodes=n1,n2,n3 parent=eth1 tag=7\n"
        "switch public nodes=n1,n2\n"
        "project acme vlan=fabric exit=public exit_nodes=n1,n2 gateway=198.51.100.97/24 "
        "addresses=198.51.100.96/30 rate_mbit=100\n"
        "project globex vlan=fabric exit=host host_ports=20000-20099\n"
        "router acme.main project=acme exit=public exit_nodes=n1,n2 gateway=198.51.100.97 "
        "address=198.51.100.96/24 host_networks=block\n"
        "overlay acme.web nodes=n1,n2,n3 project=acme router=acme.main vlan=fabric "
        "subnet=10.1.0.0/24\n"
        "firewall acme.https project=acme in=tcp=443,from=acme.web\n"
        "port acme.www project=acme switch=acme.web firewall=acme.https rate_mbit=100 user=qemu\n"
        "port vm1 project=acme switch=acme.web type=existing\n"
        "router globex.main project=globex exit=host host_networks=block\n"
        "overlay payroll nodes=n1,n2,n3 project=globex router=globex.main vlan=fabric "
        "subnet=10.2.0.0/24\n"
        "port vm1 nodes=n2 project=globex switch=payroll\n"
        "router legacy\n"
        "firewall ssh in=tcp=22\n"
        "overlay old nodes=n1,n2,n3 router=legacy vlan=fabric subnet=10.3.0.0/24\n"
        "port vm2 switch=old firewall=ssh\n"
        "firewall acme.secret");
    return 0;
}

static inline int close_projects(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

#define PROJECTS(f) cmocka_unit_test_setup_teardown(f, open_projects, close_projects)

static inline const struct object *stored(enum kind kind, const char *name)
{
    return intent_find(w.in, kind, name, "n1", NULL);
}

/* `text` has ' for ". */
static inline struct value *parse(const char *text)
{
    char *json = mem_strdup(text);
    struct value *v = NULL;
    for (char *p = json; (p = strchr(p, '\''));)
        *p = '"';
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    free(json);
    return v;
}

/* `expected` has ' for ", and is NULL for no value. */
static inline void expect_json(const struct value *v, const char *expected)
{
    struct value *wanted = expected ? parse(expected) : NULL;
    struct buf json = BUF_INIT;
    if (v)
        value_to_json(v, 0, &json);
    if (v && wanted ? !value_equal(v, wanted) : v != wanted)
        fail_msg("%s\nis not\n%s", buf_cstr(&json), expected ? expected : "absent");
    buf_done(&json);
    value_free(wanted);
}

#endif
