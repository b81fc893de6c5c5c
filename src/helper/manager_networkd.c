/* manager_networkd.c: systemd-networkd, also where netplan writes its files. kar only adds files:
 * a .network that comes first and leaves the links unmanaged, and a drop-in for each .netdev that
 * would create one of them. */
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "helper/manager.h"
#include "helper/network_file.h"
#include "helper/system.h"

#define FOLDER "/etc/systemd/network"
#define WAIT_ONLINE_FOLDER "/etc/systemd/system/systemd-networkd-wait-online.service.d"
static const char NETWORK[] = FOLDER "/00-kar.network";
static const char WAIT_ONLINE[] = WAIT_ONLINE_FOLDER "/zz-kar.conf";
static const char STATES[] = "/run/systemd/netif/links";

static bool is_in_use(void)
{
    return system_exists(STATES) || system_exists(NETWORK);
}

static bool state_is_managed(const char *state)
{
    return text_after(state, "NETWORK_FILE=/") && !text_after(state, "ADMIN_STATE=unmanaged");
}

/* The name of the program that configures the link now; NULL: networkd does not. */
static const char *managed_by(const char *link)
{
    char *state = system_link_state(STATES, link);
    const char *by = !state_is_managed(state)     ? NULL
                     : strstr(state, "-netplan-") ? "netplan"
                                                  : "systemd-networkd";
    free(state);
    return by;
}

static bool manages_any(const struct strings *links)
{
    for (size_t i = 0; i < links->n; i++)
        if (managed_by(links->v[i]))
            return true;
    return false;
}

/* Adds the links that networkd manages, apart from `links`. */
static void other_links(const struct strings *links, struct strings *ret)
{
    struct strings all = {0};
    system_glob("/sys/class/net/*/ifindex", &all);
    for (size_t i = 0; i < all.n; i++) {
        const char *name = all.v[i] + strlen("/sys/class/net/");
        char *link = mem_strndup(name, strcspn(name, "/"));
        if (!strings_has(links, link) && managed_by(link))
            strings_add(ret, link);
        free(link);
    }
    strings_done(&all);
}

static bool manages_others(const struct strings *links)
{
    struct strings others = {0};
    other_links(links, &others);
    bool any = others.n > 0;
    strings_done(&others);
    return any;
}

static bool creates_one_of(const char *path, const struct strings *links)
{
    char *text = system_text(path);
    struct strings name = {0};
    const char *value = text_after(text_after(text, "[NetDev]"), "Name");
    if (value)
        strings_split(&name, value + strspn(value, " \t="));
    bool creates = name.n && strings_has(links, name.v[0]);
    strings_done(&name);
    free(text);
    return creates;
}

static void drop_ins(const struct strings *links, struct strings *ret)
{
    struct strings netdevs = {0};
    system_glob(FOLDER "/*.netdev", &netdevs);
    system_glob("/run/systemd/network/*.netdev", &netdevs);
    system_glob("/usr/lib/systemd/network/*.netdev", &netdevs);
    for (size_t i = 0; i < netdevs.n; i++)
        if (creates_one_of(netdevs.v[i], links))
            strings_add(ret, what(FOLDER "%s.d/zz-kar.conf", strrchr(netdevs.v[i], '/')));
    strings_done(&netdevs);
}

static void inspect_file(const char *path, struct findings *ret)
{
    struct strings losses = {0};
    char *text = system_text(path);
    findings_add_addresses(ret, text);
    network_file_losses(text, &losses);
    for (size_t i = 0; i < losses.n; i++) {
        char *warning = text_sanitize(mem_printf("%s %s", path, losses.v[i]));
        strings_add(&ret->warnings, warning);
        free(warning);
    }
    strings_done(&losses);
    free(text);
}

/* The .network file of a managed link, and its drop-ins. */
static void inspect_link(const char *link, struct findings *ret)
{
    static const char *const folders[] = {
        FOLDER, "/run/systemd/network", "/usr/lib/systemd/network"};
    struct strings paths = {0};
    char *state = system_link_state(STATES, link);
    strings_split(&paths, state_is_managed(state) ? text_after(state, "NETWORK_FILE=") : NULL);
    const char *name = paths.n ? strrchr(paths.v[0], '/') : NULL;
    for (size_t i = 0; name && i < ARRAY_LEN(folders); i++)
        system_glob(what("%s%s.d/*.conf", folders[i], name), &paths);
    for (size_t i = 0; i < paths.n; i++)
        inspect_file(paths.v[i], ret);
    strings_done(&paths);
    free(state);
}

static int inspect(const struct strings *links, struct findings *ret, struct err *e)
{
    (void)e;
    for (size_t i = 0; i < links->n; i++) {
        if (managed_by(links->v[i]))
            strings_add(&ret->managers, managed_by(links->v[i]));
        inspect_link(links->v[i], ret);
    }
    if (!is_in_use())
        return 0;
    strings_add(&ret->files, NETWORK);
    drop_ins(links, &ret->files);
    if (!manages_others(links))
        strings_add(&ret->files, WAIT_ONLINE);
    return 0;
}

static int exclude_netdevs(const struct strings *links, struct err *e)
{
    struct strings wanted = {0}, present = {0};
    int r = 0;
    drop_ins(links, &wanted);
    system_glob(FOLDER "/*.netdev.d/zz-kar.conf", &present);
    for (size_t i = 0; r == 0 && i < wanted.n; i++)
        r = system_write(wanted.v[i],
            MANAGER_FILE_HEAD "# No host matches: kar creates this interface.\n"
                              "[Match]\nHost=\nHost=!*\n",
            e);
    for (size_t i = 0; r == 0 && i < present.n; i++) {
        if (strings_has(&wanted, present.v[i]))
            continue;
        r = system_remove(present.v[i], e);
        *strrchr(present.v[i], '/') = '\0';
        system_prune(present.v[i]);
    }
    strings_done(&wanted);
    strings_done(&present);
    return r;
}

/* With no link of its own left, systemd-networkd-wait-online would delay each boot by two minutes
 * and fail. It waits for one of kar's instead. */
static int redirect_wait_online(const struct strings *links, struct err *e)
{
    struct buf text = BUF_INIT;
    int r;
    if (links->n == 0 || manages_others(links)) {
        r = system_remove(WAIT_ONLINE, e);
        system_prune(WAIT_ONLINE_FOLDER);
        return r;
    }
    buf_add_str(&text,
        MANAGER_FILE_HEAD "[Service]\nExecStart=\n"
                          "ExecStart=/lib/systemd/systemd-networkd-wait-online --any "
                          "--operational-state=routable");
    strings_join(links, " --interface=", &text);
    buf_add_byte(&text, '\n');
    r = system_write(WAIT_ONLINE, buf_cstr(&text), e);
    buf_done(&text);
    return r;
}

/* NETWORK is written first and removed last: it shows that the other files may exist. */
static int exclude(const struct strings *links, struct err *e)
{
    struct buf text = BUF_INIT;
    if (!is_in_use())
        return 0;
    buf_add_str(&text, MANAGER_FILE_HEAD "[Match]");
    strings_join(links, "\nName=", &text);
    buf_add_str(&text, "\n\n[Link]\nUnmanaged=yes\n");
    int r = links->n ? system_write(NETWORK, buf_cstr(&text), e) : 0;
    if (r == 0)
        r = exclude_netdevs(links, e);
    if (r == 0)
        r = redirect_wait_online(links, e);
    if (r == 0 && links->n == 0)
        r = system_remove(NETWORK, e);
    buf_done(&text);
    return r;
}

enum setup { SETUP_DONE, SETUP_RUNNING, SETUP_FAILED };

static enum setup link_setup(const char *link)
{
    char *state = system_link_state(STATES, link);
    const char *value = text_after(state, "ADMIN_STATE=");
    enum setup setup = SETUP_DONE;
    if (value && !text_starts(value, "configured") && !text_starts(value, "unmanaged"))
        setup = text_starts(value, "failed") ? SETUP_FAILED : SETUP_RUNNING;
    free(state);
    return setup;
}

/* When networkd starts, it sets the members of its bonds down and up. A link above a bond can lose
 * its carrier between its address and its routes, and systemd 252 then leaves it failed for good.
 * A link without a carrier never finishes, so the wait is bounded. */
static void retry_failed_links(const struct strings *links)
{
    enum { ROUND_MS = 2000, ROUNDS_MAX = 6 };
    bool unfinished = links->n > 0;
    for (int round = 1; unfinished; round++) {
        poll(NULL, 0, ROUND_MS);
        unfinished = false;
        for (size_t i = 0; i < links->n && round < ROUNDS_MAX; i++) {
            enum setup setup = link_setup(links->v[i]);
            if (setup == SETUP_FAILED)
                system_run(ARGV("networkctl", "reconfigure", "--", links->v[i]), NULL, NULL, NULL);
            unfinished |= setup != SETUP_DONE;
        }
    }
}

/* Restarts networkd to make it drop `links`, or to configure them if they are `released`. The
 * restart also disturbs its other links; those that had failed before are not retried. */
static int restart(const struct strings *links, bool released, struct err *e)
{
    struct strings others = {0}, watched = {0};
    other_links(links, &others);
    for (size_t i = 0; i < others.n; i++)
        if (link_setup(others.v[i]) != SETUP_FAILED)
            strings_add(&watched, others.v[i]);
    if (released)
        strings_merge(&watched, links);
    /* systemd restarts the wait-online unit with it, and has to know its drop-in by then. */
    int r = system_run(ARGV("systemctl", "daemon-reload"), NULL, NULL, e);
    if (r == 0)
        r = system_run(ARGV("systemctl", "try-restart", "systemd-networkd.service"), NULL, NULL, e);
    if (r == 0)
        retry_failed_links(&watched);
    strings_done(&others);
    strings_done(&watched);
    return r;
}

/* A reload would remove the addresses of a link that becomes unmanaged. A restart keeps them. */
static int detach(const struct strings *links, struct err *e)
{
    return manages_any(links) ? restart(links, false, e) : 0;
}

static int attach(const struct strings *links, struct err *e)
{
    int r = system_exists(STATES) ? restart(links, true, e) : 0;
    for (size_t i = 0; r == 0 && i < links->n; i++)
        if (link_setup(links->v[i]) == SETUP_FAILED)
            r = err_set(e, ERR_IO, what("systemd-networkd failed to configure %s", links->v[i]),
                why("the interface is released, but may lack addresses or routes"),
                fix("correct the cause that \"journalctl -u systemd-networkd\" shows, then run "
                    "\"networkctl reload\" and \"networkctl reconfigure %s\"",
                    links->v[i]));
    return r;
}

const struct manager manager_networkd = {inspect, exclude, detach, attach};
