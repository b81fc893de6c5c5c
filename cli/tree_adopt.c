/* tree_adopt.c: the rows of adopt and release: interfaces that other programs made. */
#include "cli/kinds/kind.h"

#define ADOPT(k)                                                                             \
    .kind = &schema_kinds[k], .arguments = {{"NAME", OF_TEXT}},                              \
    .options = CHANGING_ONCE | O_BIT(O_NODE_ON), .run = run_adopt, .method = "change.apply", \
    .build = build_object, .op = "create"
#define RELEASE(k)                                                                             \
    .kind = &schema_kinds[k], .arguments = {{"NAME", OF_OBJECT}},                              \
    .options = CHANGING_ONCE | O_BIT(O_NODE_OF), .run = run_release, .method = "change.apply", \
    .build = build_object, .op = "delete"

const struct command adopt_commands[] = {
    {.name = "switch",
        ADOPT(KIND_SWITCH),
        .help = "manage an existing bridge as a switch",
        .about = "The bridge keeps its ports, addresses and guests, and traffic is not "
                 "interrupted. The program that created it may continue to create it at boot.",
        .example = "karctl adopt switch vmbr0\nkarctl adopt switch vmbr0 --node n2 --dry-run"},
    {.name = "bond",
        ADOPT(KIND_BOND),
        .help = "manage an existing bond",
        .about = "The bond keeps its members and addresses.",
        .example = "karctl adopt bond bond0"},
    {.name = "vlan",
        ADOPT(KIND_VLAN),
        .help = "manage an existing VLAN interface",
        .about = "The interface keeps its addresses.",
        .example = "karctl adopt vlan eno1.50"},
    {NULL},
};

const struct command release_commands[] = {
    {.name = "switch",
        RELEASE(KIND_SWITCH),
        .help = "stop managing an adopted bridge",
        .about = "The interface remains in the kernel, unchanged.",
        .example = "karctl release switch vmbr0"},
    {.name = "bond",
        RELEASE(KIND_BOND),
        .help = "stop managing an adopted bond",
        .about = "The interface remains in the kernel, unchanged.",
        .example = "karctl release bond bond0"},
    {.name = "vlan",
        RELEASE(KIND_VLAN),
        .help = "stop managing an adopted VLAN interface",
        .about = "The interface remains in the kernel, unchanged.",
        .example = "karctl release vlan eno1.50"},
    {NULL},
};
