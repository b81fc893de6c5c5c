/* request_change.h: builds the requests for renames and for files given as arguments. For rows
 * of the command tree. */
#ifndef KAR_CLI_REQUEST_CHANGE_H
#define KAR_CLI_REQUEST_CHANGE_H

#include "cli/request.h"

void build_rename(const struct invocation *in, struct request *r);
/* The same as build_files, with files also as arguments: apply a.yaml b.yaml. */
void build_apply(const struct invocation *in, struct request *r);

#endif
