/* manager.h: a network manager of the host, which can be told to leave interfaces alone. */
#ifndef KAR_HELPER_MANAGER_H
#define KAR_HELPER_MANAGER_H

#include "base/err.h"
#include "helper/text.h"

struct findings {
    struct strings managers;  /* that configure any of the links */
    struct strings files;     /* that a take-over writes */
    struct strings warnings;  /* what it does for them that kar will not do */
    struct strings addresses; /* all IP addresses in the managers' files */
};

void findings_add_addresses(struct findings *f, const char *text);
void findings_done(struct findings *f);

struct manager {
    /* Adds what a take-over of these links would do. Changes nothing. */
    int (*inspect)(const struct strings *links, struct findings *ret, struct err *e);
    /* Makes its files exclude exactly these links; with none, they are as before kar. */
    int (*exclude)(const struct strings *links, struct err *e);
    /* Makes the running manager forget excluded links, leaving them as they are. */
    int (*detach)(const struct strings *links, struct err *e);
    /* Makes it configure links again that are no longer excluded. */
    int (*attach)(const struct strings *links, struct err *e);
};

extern const struct manager manager_ifupdown, manager_networkd, manager_networkmanager;

/* Adds the name servers and domains that NetworkManager has for a link that it manages. */
void networkmanager_dns(const char *link, struct strings *ret_servers, struct strings *ret_search);

#define MANAGER_FILE_HEAD \
    "# Written by \"karctl import --take-over\". \"karctl release\" removes it.\n"

#endif
