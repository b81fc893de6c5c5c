/* dhcp_child.c: kard's binary as part of a DHCP client.
 *
 *     kard ──spawns──► kard (client: asks to end with its parent) ══execs══► udhcpc
 *       ▲                                                                      │ runs as its script
 *       └──────────────── descriptor 9: "bound 10.0.0.5 24 10.0.0.1 3600" ◄── kard (event)
 *
 * Nothing here decides anything: the line is checked where it is read (netcfg/host/lease.c). */
#include "kard/dhcp_child.h"

#include <linux/capability.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "netcfg/host/lease.h"

static const char *word(const char *variable, const char *otherwise)
{
    const char *s = getenv(variable);
    return s != NULL && s[0] != '\0' ? s : otherwise;
}

/* Appends " key=A,B,C". The server chose the text: anything but a visible ASCII character becomes a
 * separator or a question mark, and an item that does not fit is left out whole. */
static void option_add(struct buf *line, const char *key, const char *variable, size_t bytes_max)
{
    const char *s = word(variable, "");
    size_t n = strlen(s);
    if (n > bytes_max)
        for (n = bytes_max; n > 0 && s[n] != ' ';)
            n--;
    if (n > 0)
        buf_printf(line, " %s=", key);
    for (size_t i = 0; i < n; i++)
        buf_printf(line, "%c", s[i] == ' ' ? ',' : s[i] > ' ' && s[i] <= '~' ? s[i] : '?');
}

/* udhcpc gives its script the event as argument and the lease in its environment, as far as the
 * server said it. `router` may list several, the first is the one to use (RFC 2132 §3.5); a lease
 * without a time is renewed after an hour (busybox, dhcpc.c). */
static int event_say(const char *event)
{
    const char *router = word("router", "-");
    struct buf line = BUF_INIT;
    buf_add_str(&line, event);
    if (strcmp(event, "bound") == 0 || strcmp(event, "renew") == 0) {
        buf_printf(&line, " %s %s %.*s %s", word("ip", "-"), word("mask", "-"),
            (int)strcspn(router, " "), router, word("lease", "3600"));
        option_add(&line, "mtu", "mtu", 8);
        option_add(&line, "dns", "dns", LEASE_LINE_BYTES / 16);
        option_add(&line, "search", "search", LEASE_LINE_BYTES / 4);
        option_add(&line, "search", "domain", LEASE_DOMAIN_BYTES);
        option_add(&line, "routes", "staticroutes", LEASE_LINE_BYTES / 2);
    }
    buf_add_str(&line, "\n");
    bool said = line.n < LEASE_LINE_BYTES &&
                write(DHCP_CHILD_FD, line.p, line.n) == (ssize_t)line.n;
    buf_done(&line);
    return said ? 0 : 1;
}

/* It reads what strangers send: raw packets and port 68 are all that it gets. As root the set that
 * programs can have is cut, as another user what they are given. */
static void rights_drop(void)
{
    for (unsigned long cap = 0; prctl(PR_CAPBSET_READ, cap, 0, 0, 0) >= 0; cap++) {
        if (cap == CAP_NET_RAW || cap == CAP_NET_BIND_SERVICE)
            continue;
        prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_LOWER, cap, 0, 0);
        prctl(PR_CAPBSET_DROP, cap, 0, 0, 0);
    }
}

static int client_become(char **argv)
{
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (getppid() != strtol(word(DHCP_CHILD_PARENT, "0"), NULL, 10))
        return 1; /* kard ended before we could ask */
    rights_drop();
    setenv(DHCP_CHILD_VARIABLE, DHCP_CHILD_EVENT, 1);
    execvp("udhcpc", argv);
    return DHCP_CHILD_NO_CLIENT;
}

int dhcp_child_main(int argc, char **argv)
{
    const char *role = getenv(DHCP_CHILD_VARIABLE);
    if (role == NULL)
        return -1;
    if (strcmp(role, DHCP_CHILD_CLIENT) == 0)
        return client_become(argv);
    return argc > 1 ? event_say(argv[1]) : 1;
}
