/* level.h: feature levels: what a release of kar supports.
 *
 * Every node publishes its level, and kinds, fields and values state the one that introduced them.
 * The numbers are part of the protocol. */
#ifndef KAR_SCHEMA_LEVEL_H
#define KAR_SCHEMA_LEVEL_H

enum feature_level {
    LEVEL_NONE, /* of a node: not known; of a setting: every release has it */
    LEVEL_0_1,
    LEVEL_0_2,
    LEVEL_0_3,
    LEVEL_0_4,
    LEVEL_0_5,
    LEVEL_0_6,
    LEVEL_CURRENT = LEVEL_0_6,
};

/* The nodes that need the level before the setting may be used. */
enum level_scope {
    SCOPE_ALL_NODES,
    SCOPE_ITS_NODES, /* those on which the object has the setting */
    SCOPE_NO_NODES,  /* older nodes may ignore it */
};

struct since {
    enum feature_level level;
    enum level_scope scope;
};

/* The release, such as "0.3". NULL for LEVEL_NONE. */
const char *level_text(enum feature_level level);
/* Of a version such as "0.4" or "0.4.0+1a2b3c4"; at most LEVEL_CURRENT. LEVEL_NONE: it is none. */
enum feature_level level_of_version(const char *version);

#endif
