/* document_spec.h: what a document's spec takes over from the stored object, around the schema's
 * check. */
#ifndef KAR_AGENT_DRAFT_DOCUMENT_SPEC_H
#define KAR_AGENT_DRAFT_DOCUMENT_SPEC_H

#include "agent/state.h"

struct document_edit {
    const struct agent *a;
    const struct kind_info *kind;
    const struct object *live; /* NULL: there is none yet */
    bool is_put, undoes, is_in_project;
};

/* An edit that gives every node its own value replaces the one that they share. Removes those
 * fields from `spec`, a copy of the object's, before `edit` is merged into it. */
void shared_values_drop(
    const struct intent *in, const struct object *o, struct value *spec, const struct value *edit);
/* Before the check, and after it. */
void document_spec_prepare(const struct document_edit *doc, struct value *spec);
void document_spec_keep_read_only(const struct document_edit *doc, struct value *spec);

#endif
