/* exit_changes.h: announces an exit's addresses on its switch when they change in this node's
 * kernel. */
#ifndef KAR_AGENT_TENANT_EXIT_CHANGES_H
#define KAR_AGENT_TENANT_EXIT_CHANGES_H

#include "agent/state.h"

struct exit_changes;

struct exit_changes *exit_changes_new(void);
void exit_changes_free(struct exit_changes *all);

/* Reads the kernel's last state, which must be at rest. */
void exit_changes_look(struct agent *a, struct exit_changes *all);
/* Announces the router's addresses again, if this node has them. */
void exit_changes_announce(struct agent *a, struct exit_changes *all, const object_id *router);
/* Cancels them: the addresses are about to move to another node. */
void exit_changes_silence(struct exit_changes *all, const object_id *router);
void exit_changes_work(struct agent *a, struct exit_changes *all);
time_ms exit_changes_deadline(const struct exit_changes *all);

#endif
