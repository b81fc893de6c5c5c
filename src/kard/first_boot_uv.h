/* first_boot_uv.h: joins a cluster with the token in the file join-token of the state directory,
 * and then deletes that file. Retries until it succeeds; `status` shows why it waits. */
#ifndef KAR_KARD_FIRST_BOOT_UV_H
#define KAR_KARD_FIRST_BOOT_UV_H

#include <stdbool.h>
#include <uv.h>

struct agent;
struct first_boot;

struct first_boot *first_boot_open(uv_loop_t *loop, struct agent *agent, const char *store_dir);
/* Between two turns of the loop. true: a join was started. */
bool first_boot_work(struct first_boot *f);
/* After agent_stop, which ends a join in progress. Freed when its timer has closed. */
void first_boot_close(struct first_boot *f);

#endif
