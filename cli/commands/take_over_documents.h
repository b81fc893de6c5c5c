/* take_over_documents.h: what a take-over and a release derive from documents and objects. Pure. */
#ifndef KAR_CLI_COMMANDS_TAKE_OVER_DOCUMENTS_H
#define KAR_CLI_COMMANDS_TAKE_OVER_DOCUMENTS_H

#include "schema/value.h"

/* The names of the interfaces that imported documents configure, as a list that is the caller's. */
struct value *take_over_links(const struct value *docs);

/* Gives each document without DHCP the name servers that its interface or its ports have now.
 * `dns` is {LINK: {servers, search}}. Those that no field can hold are added to `warnings`. */
void take_over_add_dns(struct value *docs, const struct value *dns, struct value *warnings);

/* Adds the entries of an import's `omitted` that are about these links: the losses to `warnings`,
 * and the others to `notes`. */
void take_over_add_omitted(const struct value *omitted, const struct value *links,
    struct value *warnings, struct value *notes);

/* Whether a release of these links deletes an object of the node, as object.list shows it: an
 * adopted interface, the settings of a NIC, or an imported route or rule. */
bool release_deletes(const struct value *object, const char *node, const struct value *links);

#endif
