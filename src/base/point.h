/* point.h: named crash points, at which a test can kill the process.
 *
 * They exist only in builds with KAR_POINTS (presets dev and asan). In other builds POINT expands
 * to nothing, and the names are not in the binary. */
#ifndef KAR_BASE_POINT_H
#define KAR_BASE_POINT_H

#include <stdbool.h>

#ifdef KAR_POINTS
#define POINT(name) point_reach(name)
#define POINT_IS_ARMED(name) point_is_armed(name)
/* Dies by SIGKILL, saying so on standard error, when the file that the environment variable
 * KAR_POINT names holds "NAME" or "NAME N": the N-th time that the point is reached since it was
 * written there. With "NAME N MS" it stalls for that many milliseconds instead, as on an
 * overloaded host. A point may be reached by any thread, one name by one thread only. */
void point_reach(const char *name);
/* Whether that file holds exactly "NAME". For a fault that a test injects to prove that it would
 * detect it. */
bool point_is_armed(const char *name);
#else
#define POINT(name) ((void)sizeof(name))
#define POINT_IS_ARMED(name) false
#endif

#endif
