/* schema_walk.h: shared by the schema's source files, and private to them. */
#ifndef KAR_SCHEMA_SCHEMA_WALK_H
#define KAR_SCHEMA_SCHEMA_WALK_H

#include "base/map.h"
#include "schema/schema.h"

/* One walk over a spec: where it stands and what it found. */
struct check {
    const struct kind_info *kind;
    const struct field *inside; /* the F_STRUCT field whose members are walked, or NULL */
    struct buf at;              /* JSON pointer */
    struct errs *errs;
    int first;             /* the first error's code, 0 */
    size_t range_prefixes; /* that address ranges have become so far */
    bool keeps_lengths;    /* of guests' addresses, for the agent to compare with the subnet */
    bool selects;          /* entries that are stored, so a forward may lack its target */
};

/* Adds an error at the place where the walk stands. */
void check_fail(struct check *c, enum err_code code, const char *what_, const char *why_,
    const struct fix *fix_);
/* The same about a field, which `todo` names a way out of; NULL. */
struct value *check_refuse(struct check *c, const struct field *f, enum err_code code,
    const char *what_, const char *why_, const char *todo);
/* The same: the value is of another type than the field's; NULL. */
struct value *check_wrong_type(struct check *c, const struct field *f, const struct value *v);

/* Why a program or person may have spelled a value so that it is not the field's: "; 012 is octal
 * to some programs", to end a sentence with; "" when nothing is known. */
const char *check_spelling_text(const struct field *f, const struct value *v, struct err_text *ret);
#define check_spelling(f, v) check_spelling_text(f, v, &(struct err_text){{0}})

/* A value as a sentence can show it: short, on one line. */
enum { SHOWN_MAX = 64 };
struct shown {
    char s[SHOWN_MAX + 8];
};
const char *check_shown(const struct value *v, struct shown *ret);
#define SHOWN(v) check_shown(v, &(struct shown){{0}})

/* What a VNI may name: neither "auto" nor a number. */
bool check_pool_name_valid(const char *s);

/* The normal form of a single value of any type but F_STRUCT; NULL when it is wrong (told). */
struct value *check_scalar(struct check *c, const struct field *f, const struct value *v);
/* The normal form of one field's value; NULL when it is wrong (told) or comes to nothing. */
struct value *check_field(struct check *c, const struct field *f, const struct value *v);
/* The normal form of a whole map; never NULL, c->first says whether it is good. */
struct value *check_fields(struct check *c, const struct field *fields, const struct value *spec);

/* One entry of a list of maps, as after a flag: tcp=22,from=web. NULL: the text lacks that shape.
 */
struct value *entry_from_text(const struct field *f, const char *text);
/* The member of a F_STRUCT field, by its name in any case; NULL: none. */
const struct field *entry_member(const struct field *f, const char *name);

/* What one element of a field takes: "an integer from 1 to 4094". Appended to ret. */
void schema_element_text(const struct field *f, struct buf *ret);

#endif
