/* manager_networkmanager.c: NetworkManager, also where netplan writes its profiles. The file is
 * written wherever it is installed: it would claim a NIC that ifupdown no longer lists. */
#include <stdlib.h>

#include "helper/manager.h"
#include "helper/system.h"

static const char CONF[] = "/etc/NetworkManager/conf.d/zz-kar.conf";
static const char STATES[] = "/run/NetworkManager/devices";

static bool is_installed(void)
{
    return system_exists("/etc/NetworkManager/conf.d");
}

static bool manages_any(const struct strings *links)
{
    bool any = false;
    for (size_t i = 0; i < links->n && !any; i++) {
        char *state = system_link_state(STATES, links->v[i]);
        any = text_after(state, "managed=true") != NULL;
        free(state);
    }
    return any;
}

static int inspect(const struct strings *links, struct findings *ret, struct err *e)
{
    (void)e;
    if (manages_any(links))
        strings_add(&ret->managers, "NetworkManager");
    if (is_installed())
        strings_add(&ret->files, CONF);
    return 0;
}

static int exclude(const struct strings *links, struct err *e)
{
    struct buf text = BUF_INIT;
    if (links->n == 0 || !is_installed())
        return system_remove(CONF, e);
    buf_add_str(&text, MANAGER_FILE_HEAD "[keyfile]\nunmanaged-devices+=");
    for (size_t i = 0; i < links->n; i++)
        buf_printf(&text, "%sinterface-name:=%s", i ? "," : "", links->v[i]);
    buf_add_byte(&text, '\n');
    int r = system_write(CONF, buf_cstr(&text), e);
    buf_done(&text);
    return r;
}

/* A reload would deactivate a device that becomes unmanaged. A restart leaves it as it is. */
static int detach(const struct strings *links, struct err *e)
{
    (void)links;
    if (!system_exists(STATES))
        return 0;
    return system_run(ARGV("systemctl", "try-restart", "NetworkManager.service"), NULL, NULL, e);
}

/* After a restart it would only observe a device that has addresses, and renew no lease. */
static int attach(const struct strings *links, struct err *e)
{
    (void)links;
    if (!system_exists(STATES))
        return 0;
    return system_run(
        ARGV("systemctl", "try-reload-or-restart", "NetworkManager.service"), NULL, NULL, e);
}

const struct manager manager_networkmanager = {inspect, exclude, detach, attach};
