/* takeover.h: configures the host's network managers to leave interfaces to kar, and undoes
 * that. */
#ifndef KAR_HELPER_TAKEOVER_H
#define KAR_HELPER_TAKEOVER_H

#include "helper/request.h"

/* Changes nothing. Result: {taken, links, managers, files, warnings,
 * dns: {LINK: {servers, search}}}. */
int verb_take_over_check(const struct request *q, struct value *result, struct err *e);
/* Adds the links to those that are taken over. Result: the same without dns. */
int verb_take_over(const struct request *q, struct value *result, struct err *e);
/* Restores the managers' files for the links, or for all. Result: {taken, released}. */
int verb_release(const struct request *q, struct value *result, struct err *e);
/* Has the running managers configure the released links again. Result: {taken, released}. */
int verb_hand_back(const struct request *q, struct value *result, struct err *e);

#endif
