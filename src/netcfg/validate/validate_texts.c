/* validate_texts.c: the messages of validate*.c and kind_*.c as operators look them up: here those
 * about objects of several kinds, in the file of the kind those about one. validate_test holds them
 * to what is said. */
#include "netcfg/validate/validate_texts.h"

#include "base/mem.h"
#include "netcfg/kinds/kind.h"

/* clang-format off */
static const struct validate_text texts[] = {
    {K_INTERFACE | K(NIC), .refuses = "this kernel lacks …",
        .why = "the object requires a feature that the node's kernel does not have"},
    {K_PLACED, .warns = "… is the management interface of …\n… carries …, the management interface of …",
        .why = "the node is administered through this interface, and may be cut off"},
    {K_INTERFACE, .refuses = "the name … is taken on …",
        .why = "an interface that kar does not manage has that name or alternative name"},
    {K_ADDRESSED, .refuses = "address … is taken on …",
        .why = "an interface that kar does not manage has that address"},
    {K(NIC) | K(BOND) | K(VLAN) | K(OVERLAY) | K(SWITCH), .refuses = "there is no interface … on …",
        .why = "the object refers to an interface that the host does not have"},
    {K(BOND) | K(VLAN) | K(SWITCH), .warns = "… is inactive on …",
        .why = "the interface is down or has no link; the object works when the link comes up"},
    {K(NIC) | K(BOND) | K(PORT), .refuses = "MTU … does not fit …",
        .why = "the interface's driver does not support this MTU"},
};
/* clang-format on */

const struct validate_text *validate_text(size_t n)
{
    const struct kind_netcfg *kind;
    if (n < ARRAY_LEN(texts))
        return &texts[n];
    n -= ARRAY_LEN(texts);
    for (enum kind k = 0; k < KIND_COUNT; k++)
        for (const struct validate_text *t = (kind = netcfg_of(k)) ? kind->texts : NULL;
             t && t->why; t++)
            if (n-- == 0)
                return t;
    return NULL;
}
