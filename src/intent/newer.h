/* newer.h: finds the settings that a cluster may use only once every member runs version 0.3.
 *
 * An older node would ignore them, drop them in an edit, or send what they protect in the clear. */
#ifndef KAR_INTENT_NEWER_H
#define KAR_INTENT_NEWER_H

#include "intent/intent.h"

struct newer_setting {
    const char *field;
    const char *text; /* for messages: "Geneve". NULL: the field itself is new */
};

/* The first such setting of the object; its field is NULL if there is none. */
struct newer_setting newer_setting_of(const struct object *o);
/* Whether any object has one. An older host cannot join then. */
bool newer_settings_used(const struct intent *in);

#endif
