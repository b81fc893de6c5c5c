/* traffic_file.h: keeps the traffic history in the run directory, so that it survives a crash,
 * restart or upgrade of kard without writes to the disk. */
#ifndef KAR_KARD_TRAFFIC_FILE_H
#define KAR_KARD_TRAFFIC_FILE_H

#include "agent/agent.h"

struct traffic_file {
    struct agent *agent;
    char *path;
    time_ms due; /* monotonic */
    bool failed; /* the last write did, and that was logged */
};

/* Gives the agent the saved history, before its first sample. */
void traffic_file_open(struct traffic_file *f, struct agent *a, const char *run_dir);
/* Saves the history if that is due. It needs no timer: the agent's samples wake the loop. */
void traffic_file_work(struct traffic_file *f);
/* Saves it a last time. */
void traffic_file_close(struct traffic_file *f);

#endif
