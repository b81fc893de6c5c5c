/* resolv_conf.h: kar's lines in a plain /etc/resolv.conf. Pure.
 *
 * kar only adds lines, between two marker comments, so removing them restores the file. */
#ifndef KAR_HELPER_RESOLV_CONF_H
#define KAR_HELPER_RESOLV_CONF_H

#include "helper/text.h"

/* Appends `text` without kar's earlier lines, and with these servers and domains before its own. */
void resolv_conf_edit(
    const char *text, const struct strings *servers, const struct strings *search, struct buf *ret);
/* Adds the servers and search domains that the text names, apart from kar's lines. */
void resolv_conf_read(const char *text, struct strings *ret_servers, struct strings *ret_search);
/* Appends "nameserver" lines and a "search" line. */
void resolv_conf_lines(
    const struct strings *servers, const struct strings *search, struct buf *ret);

#endif
