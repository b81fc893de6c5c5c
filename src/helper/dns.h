/* dns.h: name servers, for systemd-resolved, resolvconf or a plain /etc/resolv.conf. */
#ifndef KAR_HELPER_DNS_H
#define KAR_HELPER_DNS_H

#include "helper/request.h"
#include "helper/text.h"

/* The request lists everything that is wanted: each link= is followed by its server=, search= and
 * its ports: from= if it inherits their settings in systemd-resolved, else port=. Whatever an
 * earlier request set beyond that is removed. Result: {resolver, links: {NAME: {servers, search,
 * error}}}. */
int verb_dns(const struct request *q, struct value *result, struct err *e);

/* Adds the name servers and domains that systemd-resolved or resolvconf has for an interface. */
void dns_current(const char *link, struct strings *ret_servers, struct strings *ret_search);

#endif
