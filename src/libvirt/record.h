/* record.h: what the hook remembers of one domain between its calls, in
 * ROOT/run/kard-libvirt/UUID.json. The file exists from the start of the domain until its ports
 * have been removed, and does not survive a reboot. */
#ifndef KAR_LIBVIRT_RECORD_H
#define KAR_LIBVIRT_RECORD_H

#include "libvirt/domain.h"

struct record {
    const char *root; /* KARD_ROOT, or "" */
    char uuid[DOMAIN_UUID];
    int lock_fd;
    struct value *all;     /* the file's content; the others point into it */
    struct value *ports;   /* name → spec of the ports that it needs; empty once it has stopped */
    struct value *applied; /* name → true: the object was made to match; later edits are kept */
    struct value *stand_ins; /* name → spec of the ports that the hook made without the agent */
    struct value *switches;  /* name → true: the same for fast switches */
    struct value *joined;    /* name → true: this node was added to the port of another */
};

/* Waits for other processes that work on this domain, then reads the record or starts an empty
 * one. Errors: ERR_IO, ERR_DENIED, ERR_STORE_FULL. */
int record_open(const char *root, const char *uuid, struct record *ret, struct err *e);
/* An empty record is deleted if `finished`. Errors: those of file_write_atomic. */
int record_save(const struct record *r, bool finished, struct err *e);
void record_close(struct record *r);
/* Takes `ports` over. */
void record_set_ports(struct record *r, struct value *ports);
bool record_exists(const char *root, const char *uuid);

/* Why the domain starts: libvirt's operation "migrate" or "restore", or NULL. */
void record_set_cause(struct record *r, const char *operation);
bool record_cause_is(const struct record *r, const char *operation);
/* Forgets a cause that no start has followed, such as an offline migration. */
void record_expire_cause(struct record *r);

/* The right to retry for this domain: a descriptor to inherit and to close, or -1 if another
 * process has it. Both taking and closing it need the open record, so that no work is missed. */
int record_claim_retry(const struct record *r);

#endif
