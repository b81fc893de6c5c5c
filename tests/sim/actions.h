/* actions.h: every action that kar offers removes the complaint that offered it.
 *
 * A row gets a new cluster "lab" of whole agents n1, n2, … Each has eth0 (management), eth1 and
 * eth2 (a nic object with 10.50.0.N/24). Commands are karctl's, without that word; they run on n1
 * unless they begin with "@2 ". Words are separated by single spaces, without quoting. "call METHOD
 * JSON" calls the API directly, with ' for ".
 *
 *     {"free-uplink", .setup = {"switch create a --uplink eth1"},
 *         .ask = "switch create b --uplink eth1", .code = "uplink-taken"},
 *
 * The answer to `ask` must offer the action somewhere, as an error, warning, note, check or
 * finding. The row runs twice: once the action is called with its parameters, as a button does,
 * and once its command is run. Both accept warnings. Then `ask` must succeed without offering the
 * action again. In every answer, actions that only read must succeed, a destructive action must not
 * be first, and no sentence that the web UI shows may name karctl or an option.
 *
 *     actions_run [ID]     all rows, or those of one id, with their commands and answers */
#ifndef KAR_SIM_ACTIONS_H
#define KAR_SIM_ACTIONS_H

#include "ledger.h"

enum { ROW_SETUP_MAX = 8, ROW_INPUTS_MAX = 4 };

struct action_row {
    const char *id;                   /* for action_repeat("force"): "repeat-force" */
    unsigned nodes;                   /* 0: one */
    const char *setup[ROW_SETUP_MAX]; /* each must succeed; --yes is implied */
    void (*prepare)(struct cluster *c, struct cnode *n); /* after the setup: splits, crashes, … */
    const char *ask;
    const char *code;                   /* of the complaint; NULL: it has none */
    const char *inputs[ROW_INPUTS_MAX]; /* what the user supplies, in the order of `inputs` */
    bool replaces;    /* the action is an alternative to the request, which is not repeated */
    const char *then; /* the repeated request fails with this other code; NULL: it succeeds */
    void (*check)(struct cluster *c, struct cnode *n); /* further expectations at the end */
};

/* Registers an array of rows. */
#define ACTION_ROWS(rows)                                   \
    __attribute__((constructor)) static void rows_add(void) \
    {                                                       \
        action_rows_add(rows, ARRAY_LEN(rows));             \
    }
void action_rows_add(const struct action_row *rows, size_t n);

/* Runs a command as `setup` does. */
void must(struct cluster *c, const char *command);

/* --- actions_request.c --- */

/* The node that the command names, and the rest of the command. */
struct cnode *request_node(struct cluster *c, const char **command);
/* {method, params} as karctl would send them. NULL: the command is wrong, and the row has failed.
 */
struct value *request_of(struct cluster *c, const char *command);
/* The whole answer, {result} or {error}. Takes the request over. */
struct value *request_send(struct cnode *n, struct value *request);
/* Sets `yes` if the method has that parameter. Returns the request. */
struct value *request_accept(struct value *request);

#endif
