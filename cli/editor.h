/* editor.h: runs the user's editor on a text. */
#ifndef KAR_CLI_EDITOR_H
#define KAR_CLI_EDITOR_H

#include "base/buf.h"
#include "base/err.h"

/* Writes `text` to a file of its own, for the operator only, and waits for `editor` (words as in
 * $EDITOR) to end. ret_path is the caller's; the file stays: editor_drop when it is no longer
 * needed. Errors: ERR_IO, ERR_NOT_FOUND (no such editor), ERR_DENIED (it gave up). */
int editor_run(const char *editor, const char *text, char **ret_path, struct err *e);
void editor_drop(char *path); /* removes the file, frees the path */

#endif
