/* view_project.h: the quotas, members and status of a project. */
#ifndef KAR_CLI_VIEWS_VIEW_PROJECT_H
#define KAR_CLI_VIEWS_VIEW_PROJECT_H

#include "cli/views/view.h"

extern const struct view view_projects, view_project_members, view_project_status;

/* "3/16" for one quota of a project. */
void cell_usage(struct table *t, const struct row *r, const char *quota);
/* The members `usage` and `members` of a project, where it has them. */
void project_print(struct screen *s, const struct value *project);

#endif
