/* project.c: see intent/project/project.h. */
#include "intent/project/project.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/intent_inner.h"

/* --- names ------------------------------------------------------------------------------------ */

/* Without "." and "_", a qualified name of one project is no spelling of a name of another. */
bool project_name_is_valid(const char *name)
{
    size_t n = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
    return name[0] >= 'a' && name[0] <= 'z' && name[n] == '\0' && n <= PROJECT_NAME_MAX;
}

const char *object_project(const struct object *o)
{
    return o && K_IN_PROJECT & 1u << o->kind ? value_get_text(o->spec, "project") : NULL;
}

bool object_is_in(const struct object *o, const char *project)
{
    const char *its = object_project(o);
    return o && (its && project ? strcmp(its, project) == 0 : its == project);
}

const char *project_short_name(const char *project, const char *name)
{
    size_t n = project ? strlen(project) : 0;
    bool is_qualified = n > 0 && strncasecmp(name, project, n) == 0 && name[n] == '.' &&
                        name_valid(name + n + 1);
    return is_qualified ? name + n + 1 : name;
}

char *project_qualify(const char *project, const char *name, char ret[QUALIFIED_BYTES])
{
    snprintf(ret, QUALIFIED_BYTES, "%.*s.%.*s", PROJECT_NAME_MAX, project, LONG_NAME_BYTES, name);
    return ret;
}

char *project_source(const char *project, const char *source)
{
    return mem_printf("project/%s/%s", project, source);
}

bool project_is_author(const char *project, const char *author)
{
    const char *prefix = what("token:%s/", project);
    return strncmp(author, prefix, strlen(prefix)) == 0;
}

/* --- lookups ---------------------------------------------------------------------------------- */

const struct object *project_find(const struct intent *in, const char *name)
{
    return name && project_name_is_valid(name) ? intent_find(in, KIND_PROJECT, name, NULL, NULL)
                                               : NULL;
}

const struct object *project_with_id(const struct intent *in, const object_id *id)
{
    const struct object *o = intent_get(in, id);
    return o && o->kind == KIND_PROJECT && project_find(in, o->name) == o ? o : NULL;
}

/* --- members ---------------------------------------------------------------------------------- */

struct project project_open(const struct intent *in, const struct object *project)
{
    return (struct project){.in = in,
        .object = project,
        .name = project->name,
        .by_short_name = MAP_INIT_SEEDED(in->seed)};
}

void project_close(struct project *p)
{
    free(p->members.v);
    map_done(&p->by_short_name);
    *p = (struct project){0};
}

static void add_member(void *ctx, const struct object *o)
{
    struct project *p = ctx;
    if (object_is_in(o, p->name))
        VEC_PUSH(&p->members, o);
}

static int by_kind_and_rank(const void *a, const void *b, void *in)
{
    const struct object *x = *(const struct object *const *)a;
    const struct object *y = *(const struct object *const *)b;
    yield();
    if (x->kind != y->kind)
        return x->kind < y->kind ? -1 : 1;
    return item_rank(intent_item(in, &x->id), intent_item(in, &y->id));
}

static char *lower_case(const char *name, char ret[LONG_NAME_BYTES])
{
    size_t n = 0;
    for (; n < LONG_NAME_MAX && name[n]; n++)
        ret[n] = (char)(name[n] >= 'A' && name[n] <= 'Z' ? name[n] | 0x20 : name[n]);
    ret[n] = '\0';
    return ret;
}

const struct members_of_project *project_members(struct project *p)
{
    char key[LONG_NAME_BYTES];
    if (p->has_members)
        return &p->members;
    p->has_members = true;
    mentions_each_of_project(p->in, p->name, add_member, p);
    if (p->members.n > 1)
        qsort_r(p->members.v, p->members.n, sizeof(*p->members.v), by_kind_and_rank, (void *)p->in);
    for (size_t i = 0; i < p->members.n; i++) {
        const struct object *o = p->members.v[i];
        const char *name = project_short_name(p->name, o->name);
        yield();
        /* After a race between an adoption and a creation, the qualified name wins. */
        if (!map_get_str(&p->by_short_name, lower_case(name, key)) || name != o->name)
            map_set_str(&p->by_short_name, key, (void *)o);
    }
    return &p->members;
}

const struct object *project_member_named(struct project *p, const char *name)
{
    project_members(p);
    return name_valid(name)
               ? map_get_str(&p->by_short_name, lower_case(name, (char[LONG_NAME_BYTES]){0}))
               : NULL;
}

static bool is_adopted(const struct project *p, const struct object *o)
{
    return o && project_short_name(p->name, o->name) == o->name;
}

const char *project_full_name(struct project *p, const char *name, char ret[QUALIFIED_BYTES])
{
    return is_adopted(p, project_member_named(p, name)) ? name
                                                        : project_qualify(p->name, name, ret);
}

const char *project_lookup_name(struct project *p, enum kind kind, const char *name,
    const char *node, char ret[QUALIFIED_BYTES])
{
    const struct object *only = NULL;
    object_id id;
    if (strlen(name) == ID_HEX && hex_decode(name, id.b, sizeof(id.b)) == 0 &&
        object_is_in(intent_get(p->in, &id), p->name))
        return name;
    if (!is_adopted(p, project_member_named(p, name)))
        return project_qualify(p->name, name, ret);
    for (size_t i = 0; i < p->members.n; i++) {
        const struct object *o = p->members.v[i];
        if (o->kind != kind || strcasecmp(o->name, name) != 0 ||
            (node && !intent_on_node(p->in, o, node)))
            continue;
        if (only)
            return name;
        only = o;
    }
    return only ? hex_encode(only->id.b, sizeof(only->id.b), ret)
                : project_qualify(p->name, name, ret);
}
