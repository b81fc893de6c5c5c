/* web_uv.h: the web server in kard's process. */
#ifndef KAR_KARD_WEB_UV_H
#define KAR_KARD_WEB_UV_H

#include "api/agent.h"
#include "kard/config.h"

struct uv_loop_s;
struct web;

struct web_options { /* borrowed */
    const struct config *config;
    const char *store_dir, *run_dir; /* for the certificate; for the sessions */
};

/* Sets agent->site. NULL, which all functions here take: kard.yaml turns the server off. Never
 * fails: what keeps it from listening is logged, shown by doctor, and tried again. */
struct web *web_open(
    struct uv_loop_s *loop, const struct web_options *opt, struct agent_api *agent);

/* As server_unix_work, server_unix_work_quick and server_unix_waits. */
bool web_work(struct web *w);
void web_work_quick(struct web *w);
bool web_waits(const struct web *w);

void web_stop(struct web *w);
void web_free(struct web *w); /* after web_stop, when the loop has closed the handles */

#endif
