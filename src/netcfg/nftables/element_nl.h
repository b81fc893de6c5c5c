/* element_nl.h: elements as netlink attributes. Has no socket; what it reads is treated
 * as hostile. */
#ifndef KAR_NETCFG_NFTABLES_ELEMENT_NL_H
#define KAR_NETCFG_NFTABLES_ELEMENT_NL_H

#include "netcfg/kernel/kernel.h"
#include "netcfg/nftables/part.h"

struct nl_msg;
struct nlattr;

/* Appends the attributes of an NFTA_LIST_ELEM; a deletion has only the key. */
void element_encode(const struct netelement *e, bool adds, struct nl_msg *m);
/* An addition whose counter and expiry start at these values. */
void element_encode_count(const struct element_count *c, struct nl_msg *m);
/* Reads an NFTA_LIST_ELEM of the set that ret->element names; the rest of ret is zero. false: kar
 * does not write such an element. */
bool element_decode(struct nlattr *a, struct element_count *ret);

/* The user data of nft is a list of type, length and value; kar's has one item, the comment. */
void comment_encode(int type, const char link[IFNAME_BYTES], struct nl_msg *m);
void comment_decode(const struct nlattr *a, char ret[NFT_COMMENT]);
/* A big-endian number of four or eight bytes; 0 where it is absent. */
uint64_t number_decode(const struct nlattr *a);
/* "" where it is absent, unterminated or too long. */
const char *name_decode(const struct nlattr *a);

#endif
