/* dhcp_files.c: lease and configuration files of DHCP clients, and their processes.
 *
 * A file that cannot be read is reported with an empty text. */
#include "kard/dhcp_files.h"

#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "netcfg/host/dhcp_identity.h"

enum { FILE_BYTES_MAX = 1 << 20, PROCESS_BYTES_MAX = 8192, PATH_BYTES = 300 };

static void add_file(const char *path, struct host_files *ret)
{
    struct buf b = BUF_INIT;
    struct stat st;
    if (stat(path, &st) != 0 || !S_ISREG(st.st_mode))
        return;
    if (file_read(path, FILE_BYTES_MAX, &b, NULL) < 0)
        b.n = 0;
    host_files_add(ret, path, buf_cstr(&b));
    buf_done(&b);
}

/* NUL bytes become newlines. Empty if the process has ended. */
static const char *process_text(const char *pid, const char *file, struct buf *b)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), "/proc/%s/%s", pid, file);
    buf_clear(b);
    if (file_read(path, PROCESS_BYTES_MAX, b, NULL) < 0)
        b->n = 0;
    for (size_t i = 0; i < b->n; i++)
        if (b->p[i] == '\0')
            b->p[i] = '\n';
    return buf_cstr(b);
}

/* Each network namespace has its own inode for this file, and anyone may look at it. */
static bool shares_network(const char *pid)
{
    char path[PATH_BYTES];
    struct stat its, ours;
    snprintf(path, sizeof(path), "/proc/%s/net/dev", pid);
    return stat(path, &its) == 0 && stat("/proc/self/net/dev", &ours) == 0 &&
           its.st_ino == ours.st_ino;
}

/* Any user can start a program of any name, so only those that root started count. */
static bool is_hosts_client(const char *pid, struct buf *b)
{
    char parent[32];
    snprintf(parent, sizeof(parent), "\nPPid:\t%ld\n", (long)getpid());
    const char *status = process_text(pid, "status", b);
    return strstr(status, "\nUid:\t0\t") != NULL && strstr(status, parent) == NULL &&
           shares_network(pid);
}

static bool runs_udhcpc_on(const char *arguments, const char *link)
{
    static const char *const forms[] = {
        "\n-i\n", "\n-i", "\n--interface\n", "\n--interface=", "i\n" /* as in -fi eth0 */};
    char text[64];
    if (strstr(arguments, "udhcpc\n") == NULL)
        return false;
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        snprintf(text, sizeof(text), "%s%s\n", forms[i], link);
        if (strstr(arguments, text) != NULL)
            return true;
    }
    return false;
}

static void add_processes(const char *link, struct host_files *ret)
{
    struct buf b = BUF_INIT;
    DIR *d = opendir("/proc");
    for (const struct dirent *row; d != NULL && (row = readdir(d)) != NULL;) {
        const char *pid = row->d_name;
        const char *name = isdigit((unsigned char)pid[0]) ? process_text(pid, "comm", &b) : "";
        bool dhcpcd = strcmp(name, "dhcpcd\n") == 0;
        bool udhcpc = strcmp(name, "udhcpc\n") == 0 || strcmp(name, "busybox\n") == 0;
        if (!(dhcpcd || udhcpc) || !is_hosts_client(pid, &b))
            continue;
        if (dhcpcd)
            host_files_add(ret, DHCP_PROCESS_DHCPCD, "");
        else if (runs_udhcpc_on(process_text(pid, "cmdline", &b), link))
            host_files_add(ret, DHCP_PROCESS_UDHCPC, buf_cstr(&b));
    }
    if (d != NULL)
        closedir(d);
    buf_done(&b);
}

void dhcp_files_read(const char *link, uint32_t index, struct host_files *ret)
{
    char path[PATH_BYTES];
    *ret = (struct host_files){0};
    snprintf(path, sizeof(path), DHCP_FILE_NETWORKD, index);
    add_file(path, ret);
    snprintf(path, sizeof(path), DHCP_FILE_NETWORKMANAGER, index);
    add_file(path, ret);
    snprintf(path, sizeof(path), DHCP_FILE_DHCLIENT_LINK, link);
    add_file(path, ret);
    snprintf(path, sizeof(path), DHCP_FILE_DHCPCD_LEASE, link);
    add_file(path, ret);
    add_file(DHCP_FILE_DHCLIENT, ret);
    add_file(DHCP_FILE_DHCLIENT_CONF, ret);
    add_file(DHCP_FILE_DHCPCD_DUID, ret);
    add_file(DHCP_FILE_DHCPCD_CONF, ret);
    add_processes(link, ret);
}
