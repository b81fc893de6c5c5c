/* job_end.h: creates a job, changes its state and sends its one reply; for changes/job.c. */
#ifndef KAR_AGENT_CHANGES_JOB_END_H
#define KAR_AGENT_CHANGES_JOB_END_H

#include "agent/changes/job.h"

struct job *job_new(struct agent *a, const struct agent_sink *sink);
/* Copies the texts, takes the documents over. */
void job_take_ask(struct job *j, const struct agent_change_ask *ask);
void job_enter(struct job *j, enum job_state s);
/* Begins anew with its documents. */
void job_requeue(struct job *j);

/* The end of every job: one answer, if somebody still listens; then it is gone. */
void job_fail(struct agent *a, struct job *j, const struct errs *errs);
void job_fail_one(struct agent *a, struct job *j, const struct err *e);
void job_answer(struct agent *a, struct job *j, struct value *result); /* takes it over */
/* With what became of it. */
void job_done(struct agent *a, struct job *j, bool timed_out);
/* Without an answer: nothing has happened, and nothing will. */
void job_drop(struct agent *a, struct job *j);

#endif
