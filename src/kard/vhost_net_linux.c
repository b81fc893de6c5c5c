/* vhost_net_linux.c: see kard/vhost_net_linux.h. */
#include "kard/vhost_net_linux.h"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>

enum { GROUPS_MAX = 1024, READ_WRITE = 06 };

static bool is_in_group(uid_t uid, gid_t group)
{
    char space[4096];
    struct passwd row, *found = NULL;
    gid_t groups[GROUPS_MAX];
    int n = GROUPS_MAX;
    if (getpwuid_r(uid, &row, space, sizeof(space), &found) != 0 || !found ||
        getgrouplist(row.pw_name, row.pw_gid, groups, &n) < 0)
        return false;
    for (int i = 0; i < n; i++)
        if (groups[i] == group)
            return true;
    return false;
}

/* systemd creates the node if the module is installed, and opening it loads the module. In a user
 * namespace, uid 0 is not the device's owner and has no privilege over it. */
enum vhost_net vhost_net_access(void *ctx, uint32_t uid)
{
    struct stat s;
    (void)ctx;
    if (stat("/dev/vhost-net", &s) != 0 || !S_ISCHR(s.st_mode))
        return VHOST_NET_MISSING;
    unsigned shift = s.st_uid == uid ? 6 : is_in_group(uid, s.st_gid) ? 3 : 0;
    return (s.st_mode >> shift & READ_WRITE) == READ_WRITE ? VHOST_NET_USABLE : VHOST_NET_DENIED;
}
