/* plugin.h: what the CNI and netavark plug-ins share: the steps that attach a container, and the
 * process's input and output. */
#ifndef KAR_CNI_PLUGIN_H
#define KAR_CNI_PLUGIN_H

#include "cni/container.h"
#include "cni/port.h"

struct operation {
    const struct attachment *attachment;
    struct agent_session agent;
    struct container container;
    struct value *overlay, *port, *result;
    struct router_networks networks;
    struct guest guest;
    struct err error;
};

struct operation operation_begin(const struct attachment *a);
/* Prints the result, if there is one, and frees everything. false: it could not be printed. */
bool operation_end(struct operation *x);

/* Reads x->port again. Errors: those of port_get. */
int read_port(struct operation *x);

/* The following return 0, or the class of x->error as an enum cni_code. */

/* `r` is the result of a call to kard. */
int from_agent(const struct operation *x, int r);
int open_container(struct operation *x);
/* Connects to kard, and reads x->overlay. */
int open_overlay(struct operation *x);
/* After these two: gives the container its port, or repairs its interface, and fills x->guest. A
 * failed attempt deletes the port that it has created. */
int attach(struct operation *x);

/* The error's cause and fix as one text, the caller's. NULL: it has neither. */
struct value *error_details(const struct err *e);

void plugin_start(void);
/* Reads standard input, and stops once it has more than PLUGIN_INPUT_MAX. */
void plugin_read(struct buf *ret);

#endif
