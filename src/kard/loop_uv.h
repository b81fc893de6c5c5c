/* loop_uv.h: the event loop around one agent. */
#ifndef KAR_KARD_LOOP_UV_H
#define KAR_KARD_LOOP_UV_H

#include "agent/agent.h"
#include "api/server_unix_uv.h"
#include "kard/echo_uv.h"
#include "kard/lldp_uv.h"
#include "kard/transport_uv.h"
#include "kard/web_uv.h"

struct loop_options {
    struct agent *agent;
    struct store *store; /* the agent's: for their descriptors only */
    struct kernel *kernel;
    struct transport *transport; /* to the other nodes */
    struct echo_uv *echo;
    struct lldp_uv *lldp;
    struct learning_wire *learning;
    struct guest_service_wire *guest_service;
    int vale_fd;      /* readable when the back ends of fast switches have news */
    const char *root; /* of --root; "" for none */
    struct server_unix_options server;
    struct web_options web;
};

/* Runs until SIGTERM or SIGINT. Errors: those of server_unix_open, ERR_IO. */
int loop_run(const struct loop_options *opt, struct err *e);

#endif
