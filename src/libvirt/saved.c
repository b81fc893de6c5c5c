/* saved.c: see libvirt/saved.h. */
#include "libvirt/saved.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "base/addr.h"
#include "base/mem.h"
#include "libvirt/domain.h"
#include "libvirt/spec.h"

enum {
    OWNER_CUT = DOMAIN_NAME - 4, /* a name of this length may have been cut at a character */
    NOTES_BYTES_MAX = 900,       /* another note still fits the message of a change */
};

static bool has_file(const char *root, const char *dir, const char *owner, const char *suffix)
{
    struct buf pattern = BUF_INIT;
    glob_t found;
    buf_printf(&pattern, "%s/var/lib/libvirt/qemu/%s/", root, dir);
    for (const char *p = owner; *p; p++)
        buf_printf(&pattern, "\\%c", *p);
    buf_printf(&pattern, "%s%s", strlen(owner) >= OWNER_CUT ? "*" : "", suffix);
    bool exists = glob(buf_cstr(&pattern), GLOB_NOSORT, NULL, &found) == 0;
    globfree(&found);
    buf_done(&pattern);
    return exists;
}

bool saved_state_exists(const char *root, const char *owner)
{
    return owner && !strchr(owner, '/') &&
           (has_file(root, "save", owner, ".save") || has_file(root, "snapshot", owner, "/*.xml"));
}

/* NULL: such a port has no address. */
static const char *note_key(const struct value *spec, struct err_text *ret)
{
    const char *on = value_get_text(spec, "switch"), *mac = spec_guest_mac(spec);
    return on && mac ? err_text_format(ret, "; %s/%s=", on, mac) : NULL;
}

void saved_address_note(const struct value *port, struct buf *message)
{
    const char *address = value_get_text(value_get(port, "guest"), "ipv4");
    struct err_text key;
    if (address && note_key(value_get(port, "spec"), &key) && message->n < NOTES_BYTES_MAX)
        buf_printf(message, "%s%s", key.s, address);
}

struct value *saved_address_find(const struct value *changes, const struct value *spec)
{
    struct err_text key;
    for (size_t i = 0; note_key(spec, &key) && value_is(changes, VALUE_LIST) && i < changes->n;
         i++) {
        const char *message = value_get_text(changes->v[i], "message");
        const char *at = message ? strstr(message, key.s) : NULL;
        if (!at)
            continue;
        at += strlen(key.s);
        struct value *address = value_text_n(at, strspn(at, "0123456789."));
        if (ip_parse(address->s, &(struct ip){0}) == 0)
            return address;
        value_free(address);
    }
    return NULL;
}
