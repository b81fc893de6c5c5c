/* host_files.c: reads what maker.c judges: configuration and state of ifupdown, systemd-networkd,
 * netplan, NetworkManager and libvirt.
 *
 * Happy path: some small files of a dozen folders. Failure modes: a folder that is not there has no
 * files; a file that may not be read (netplan's, libvirt's) counts by its name. */
#include "kard/host_files.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/file.h"

enum {
    HOST_FILE_MAX = 256 << 10, /* bytes: an interfaces file of a thousand VLANs has half of that */
    HOST_FILES_MAX = 2048,     /* one for each interface, and some */
    HOST_PATH_MAX = 512,
    HOST_LOCKS_MAX = 20000, /* lines of /proc/locks */
};

static void add_file(const char *root, const char *path, struct host_files *ret)
{
    char real[HOST_PATH_MAX];
    struct buf b = BUF_INIT;
    if (ret->n >= HOST_FILES_MAX ||
        (size_t)snprintf(real, sizeof(real), "%s%s", root, path) >= sizeof(real) ||
        access(real, F_OK) != 0)
        return;
    if (file_read(real, HOST_FILE_MAX, &b, NULL) < 0)
        b.n = 0;
    host_files_add(ret, path, buf_cstr(&b));
    buf_done(&b);
}

static void add_folder(const char *root, const char *path, struct host_files *ret)
{
    char real[HOST_PATH_MAX], file[HOST_PATH_MAX];
    const struct dirent *row;
    DIR *d = (size_t)snprintf(real, sizeof(real), "%s%s", root, path) < sizeof(real) ? opendir(real)
                                                                                     : NULL;
    while (d && ret->n < HOST_FILES_MAX && (row = readdir(d)))
        if (row->d_name[0] != '.' &&
            (size_t)snprintf(file, sizeof(file), "%s/%s", path, row->d_name) < sizeof(file))
            add_file(root, file, ret);
    if (d)
        closedir(d);
}

void host_files_read(const char *root, struct host_files *ret)
{
    static const char *const files[] = {
        "/etc/network/interfaces", "/etc/pve", "/run/network/ifstate", MAKER_TAKEN_OVER};
    static const char *const folders[] = {
        "/etc/network/interfaces.d",
        "/etc/systemd/network",
        "/run/systemd/network",
        "/usr/lib/systemd/network",
        "/run/systemd/netif/links",
        "/run/NetworkManager/devices",
        "/var/lib/libvirt/dnsmasq",
    };
    *ret = (struct host_files){0};
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
        add_file(root, files[i], ret);
    for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
        add_folder(root, folders[i], ret);
}

/* Testing the lock with flock(2) would hold it, and an ifreload that starts then would fail.
 * /run is a tmpfs; on overlayfs or btrfs the device in /proc/locks would not be that of stat(2). */
bool host_files_ifupdown2_is_running(void)
{
    char inode[64], line[256];
    struct stat st;
    bool held = false;
    FILE *locks = stat(IFUPDOWN2_LOCK, &st) == 0 ? fopen("/proc/locks", "re") : NULL;
    if (!locks)
        return false;
    snprintf(inode, sizeof(inode), " %02x:%02x:%llu ", major(st.st_dev), minor(st.st_dev),
        (unsigned long long)st.st_ino);
    for (int i = 0; !held && i < HOST_LOCKS_MAX && fgets(line, sizeof(line), locks); i++)
        held = strstr(line, inode) != NULL;
    fclose(locks);
    return held;
}
