/* cmd_project.h: results that karctl composes from the objects of a project. */
#ifndef KAR_CLI_COMMANDS_CMD_PROJECT_H
#define KAR_CLI_COMMANDS_CMD_PROJECT_H

#include "cli/cli.h"

extern const struct reading project_with_members, project_members_listed;
/* In a project, in place of the methods status and history.export. */
extern const struct reading project_status, project_export;

/* The object as a document with only what its project can set. The caller's. */
struct value *project_document(const struct value *object);

#endif
