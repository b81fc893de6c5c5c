/* collisions.h: a health check for objects that concurrent changes have made collide.
 *
 * Both objects keep running, since taking one down would cost its guests more than the collision.
 */
#ifndef KAR_AGENT_CONVERGE_COLLISIONS_H
#define KAR_AGENT_CONVERGE_COLLISIONS_H

#include "agent/state.h"

void collisions_make(struct agent *a);
/* true: there is news for collisions_judge. */
bool collisions_look(struct agent *a);
void collisions_judge(struct agent *a);
time_ms collisions_deadline(const struct agent *a);
void collisions_done(struct agent *a);

#endif
