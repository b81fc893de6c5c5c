/* import.c: the method host.import: this node's live network as documents. */
#include "netcfg/host/import.h"

#include "agent/converge/converge.h"
#include "agent/query/makers.h"
#include "agent/query/objects.h"
#include "agent/state.h"

int agent_import(void *ctx, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct netstate state = {0};
    struct host_files files;
    if (!a->founded)
        return err_set(e, ERR_NO_CLUSTER, what("this node is in no cluster"),
            why("the documents name the node"), fix("karctl init, or: karctl join TOKEN"));
    int r = converge_dump_stats(a, &state, e);
    if (r < 0)
        return r;
    agent_host_files(a, &files);
    *ret = import_documents(&(struct import_host){
        .node = a->node, .intent = a->intent, .state = &state, .files = &files});
    host_files_done(&files);
    netstate_done(&state);
    return 0;
}
