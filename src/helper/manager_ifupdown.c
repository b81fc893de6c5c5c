/* manager_ifupdown.c: ifupdown and ifupdown2. Neither can exclude an interface by a file of kar's
 * own, so the stanzas are commented out (interfaces.h). Both also remember what they brought up,
 * and would take it down at their next restart. */
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "helper/interfaces.h"
#include "helper/manager.h"
#include "helper/request.h"
#include "helper/system.h"

enum { SOURCED_FILES_MAX = 4096 };

static bool is_ifupdown2(void)
{
    return system_exists("/usr/share/ifupdown2/__main__.py");
}

static void add_sources(const char *path, const struct strings *patterns, struct strings *files)
{
    int folder = (int)(strrchr(path, '/') + 1 - path);
    for (size_t i = 0; i < patterns->n; i++) {
        const char *p = patterns->v[i];
        char *absolute = mem_printf("%.*s%s", p[0] == '/' ? 0 : folder, path, p);
        system_glob(absolute, files);
        free(absolute);
    }
}

static void add_findings(const char *path, const struct interfaces_notes *n, struct findings *ret)
{
    for (size_t i = 0; i < n->warnings.n; i++)
        strings_add(&ret->warnings, what("%s %s", path, n->warnings.v[i]));
    if (n->links.n == 0)
        return;
    strings_add(&ret->managers, is_ifupdown2() ? "ifupdown2" : "ifupdown");
    strings_add(&ret->files, path);
    if (text_starts(path, "/run/"))
        strings_add(&ret->warnings, what("%s is generated again at each boot", path));
    if (system_exists("/etc/pve"))
        strings_add(&ret->warnings,
            "Proxmox VE will no longer list these interfaces, and may drop the disabled lines when "
            "it rewrites /etc/network/interfaces");
}

struct survey {
    struct findings *findings; /* NULL: the files are written */
    struct strings configured;
};

/* Visits the main file and all that it includes. */
static int each_file(const struct strings *links, struct survey *s, struct err *e)
{
    struct strings files = {0};
    int r = 0;
    strings_add(&files, "/etc/network/interfaces");
    for (size_t i = 0; r == 0 && i < files.n && i < SOURCED_FILES_MAX; i++) {
        struct interfaces_notes notes = {0};
        struct buf edited = BUF_INIT;
        const char *path = files.v[i];
        char *text;
        if ((r = system_read(path, &text, e)) < 0)
            break;
        interfaces_edit(text, links, &edited, &notes);
        add_sources(path, &notes.sources, &files);
        strings_merge(&s->configured, &notes.links);
        if (s->findings) {
            add_findings(path, &notes, s->findings);
            findings_add_addresses(s->findings, text);
        } else if (strcmp(text, buf_cstr(&edited)) != 0) {
            r = system_write(path, buf_cstr(&edited), e);
        }
        interfaces_notes_done(&notes);
        buf_done(&edited);
        free(text);
    }
    strings_done(&files);
    return r;
}

static int inspect(const struct strings *links, struct findings *ret, struct err *e)
{
    struct survey s = {.findings = ret};
    int r = each_file(links, &s, e);
    strings_done(&s.configured);
    return r;
}

static int exclude(const struct strings *links, struct err *e)
{
    struct survey s = {0};
    int r = each_file(links, &s, e);
    strings_done(&s.configured);
    return r;
}

/* The links that have a stanza, disabled or not. */
static int configured(const struct strings *links, struct strings *ret, struct err *e)
{
    struct findings f = {0};
    struct survey s = {.findings = &f};
    int r = each_file(links, &s, e);
    *ret = s.configured;
    findings_done(&f);
    return r;
}

/* SIGKILL: on any other signal some clients release the lease or remove the address. */
static int kill_client(const char *pid_file, const char *program, struct err *e)
{
    char *text = system_text(pid_file), path[PATH_MAX];
    long pid = text ? strtol(text, NULL, 10) : 0;
    snprintf(path, sizeof(path), "/proc/%ld/comm", pid);
    char *name = pid > 1 ? system_text(path) : NULL;
    if (name && text_starts(name, program))
        kill((pid_t)pid, SIGKILL);
    free(name);
    free(text);
    return system_remove(pid_file, e);
}

static int kill_clients(const char *link, struct err *e)
{
    static const struct {
        const char *program, *before, *after; /* its pid file, around the interface's name */
    } clients[] = {
        {"dhclient", "/run/dhclient.", ".pid"},
        {"dhclient", "/run/dhclient6.", ".pid"},
        {"udhcpc", "/run/udhcpc.", ".pid"},
        {"dhcpcd", "/run/dhcpcd/", ".pid"},
        {"dhcpcd", "/run/dhcpcd/", "-4.pid"},
        {"dhcpcd", "/run/dhcpcd/", "-6.pid"},
    };
    int r = 0;
    for (size_t i = 0; r == 0 && i < ARRAY_LEN(clients); i++)
        r = kill_client(
            what("%s%s%s", clients[i].before, link, clients[i].after), clients[i].program, e);
    return r;
}

/* ifupdown has a line "eth0=eth0" in this file, and a file of its own, for what is up. */
static int forget_state(const struct strings *links, struct err *e)
{
    static const char path[] = "/run/network/ifstate";
    struct buf kept = BUF_INIT;
    char *text = system_text(path);
    int r = 0;
    for (const char *p = text ? text : ""; r == 0 && *p; p += text_line_bytes(p)) {
        if (strings_has(links, what("%.*s", (int)strcspn(p, ":=\n"), p)))
            r = system_remove(what("%s.%.*s", path, (int)strcspn(p, "=/\n"), p), e);
        else
            buf_add(&kept, p, text_line_bytes(p));
    }
    if (r == 0 && text)
        r = system_write(path, buf_cstr(&kept), e);
    buf_done(&kept);
    free(text);
    return r;
}

/* ifupdown2 pickles the stanzas that it applied. Without that file it goes by its configuration. */
static int forget_state2(struct err *e)
{
    struct strings folder = {0};
    char *conf = system_text("/etc/network/ifupdown2/ifupdown2.conf");
    strings_split(&folder, text_after(conf, "state_dir="));
    bool set = folder.n && folder.v[0][0] == '/';
    int r = system_remove(what("%s/ifstatenew", set ? folder.v[0] : "/var/tmp/network"), e);
    strings_done(&folder);
    free(conf);
    return r;
}

static int detach(const struct strings *links, struct err *e)
{
    struct strings own;
    int r = configured(links, &own, e);
    if (r == 0 && own.n)
        r = is_ifupdown2() ? forget_state2(e) : forget_state(&own, e);
    for (size_t i = 0; r == 0 && i < own.n; i++)
        r = kill_clients(own.v[i], e);
    strings_done(&own);
    return r;
}

/* ifenslave sets each member down and relies on the bond to set it up when it joins. One that is a
 * member already would stay down. */
static void add_member_releases(const struct strings *links, struct strings *command)
{
    struct strings members = {0};
    for (size_t i = 0; i < links->n; i++) {
        char *text = system_text(what("/sys/class/net/%s/bonding/slaves", links->v[i]));
        strings_split(&members, text);
        free(text);
    }
    for (size_t i = 0; i < members.n; i++)
        if (request_link_valid(members.v[i]))
            strings_add(command,
                what("--property=ExecStartPre=-ip link set dev %s nomaster", members.v[i]));
    strings_done(&members);
}

/* ifup runs in a unit of its own, so that its DHCP clients outlive the helper. It finds links and
 * addresses that exist already, which ifupdown counts as errors. */
static int run_ifup(const struct strings *links, struct err *e)
{
    struct strings head = {0};
    strings_split(
        &head, "systemd-run --quiet --collect --service-type=oneshot --property=KillMode=process");
    if (!is_ifupdown2())
        add_member_releases(links, &head);
    strings_add(&head, "/sbin/ifup");
    strings_add(&head, is_ifupdown2() ? "--force" : "--ignore-errors");
    const char **argv = mem_alloc((head.n + links->n + 1) * sizeof(*argv));
    for (size_t i = 0; i < head.n + links->n; i++)
        argv[i] = i < head.n ? head.v[i] : links->v[i - head.n];
    int r = system_run(argv, NULL, NULL, e);
    free(argv);
    strings_done(&head);
    return r;
}

static int attach(const struct strings *links, struct err *e)
{
    struct strings own;
    int r = configured(links, &own, e);
    if (r == 0 && own.n && system_has_program("ifup"))
        r = run_ifup(&own, e);
    strings_done(&own);
    return r;
}

const struct manager manager_ifupdown = {inspect, exclude, detach, attach};
