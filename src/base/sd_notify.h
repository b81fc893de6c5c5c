/* sd_notify.h: sends sd_notify(3) messages without libsystemd. */
#ifndef KAR_BASE_SD_NOTIFY_H
#define KAR_BASE_SD_NOTIFY_H

#include "base/time.h"

/* "READY=1", "STOPPING=1", "WATCHDOG=1", "STATUS=…". Nothing happens without NOTIFY_SOCKET. */
void sd_notify_send(const char *state);
/* Leaves a copy of fd in the unit's descriptor store, where it stays even if it hangs up. Errors
 * are -errno. */
int sd_notify_store(const char *name, int fd);
/* The descriptor that systemd passed, if it is the only one and has that name; else -1. */
int sd_passed_fd(const char *name);
/* The same of one from the store, from which it is removed. */
int sd_stored_fd(const char *name);
/* How often WATCHDOG=1 is due (half of what the unit says); 0: never. */
time_ms sd_watchdog_ms(void);

#endif
