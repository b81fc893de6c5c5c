/* published_test.c: what a node publishes of its objects is kept and only brought up to date: the
 * same bytes as a walk over all of them writes, whatever states they had before. The states are the
 * test's, the objects are real. */
#include "agent/status/published_objects.h"
#include "test_agent.h"

enum { PORTS = 200, MOMENTS = 4000, ROOM_MAX = 6000 };

/* --- states ----------------------------------------------------------------------------------- */

struct state {
    enum object_state state;
    time_ms since;
    unsigned reason; /* of those in trouble */
};

static struct map states; /* object → its state; none: it is active since 500 */

void __wrap_object_status(struct agent *a, const struct object *o, struct object_status *ret);
void __wrap_object_status(struct agent *a, const struct object *o, struct object_status *ret)
{
    const struct state *s = map_get(&states, o->id.b, sizeof(o->id.b));
    *ret = (struct object_status){.state = OBJ_ACTIVE, .since_mono = 500};
    if (s) {
        ret->state = s->state;
        ret->since_mono = s->since;
        if (s->state != OBJ_ACTIVE)
            err_set(&ret->reason, ERR_BUSY, what("reason %u", s->reason), NULL, NULL);
    }
    ret->since = agent_wall(a) - agent_now(a) + ret->since_mono;
}

static struct state *state_of(const object_id *id)
{
    struct state *s = map_get(&states, id->b, sizeof(id->b));
    if (!s) {
        s = MEM_NEW(struct state);
        *s = (struct state){.state = OBJ_ACTIVE, .since = 500};
        map_set(&states, id->b, sizeof(id->b), s);
    }
    return s;
}

/* --- the walk over all objects ---------------------------------------------------------------- */

struct walk {
    struct buf bytes;
    size_t n, room;
    int64_t more, counts[OBJ_STATES];
};

static void walk_object(struct walk *w, const struct object *o, const struct object_status *s)
{
    struct value *v = value_list();
    struct buf b = BUF_INIT;
    value_add(v, value_text(ID_TEXT(&o->id)));
    value_add(v, value_text(object_state_text(s->state)));
    value_add(v, value_int(s->since / 1000));
    if (s->reason.what[0])
        value_add(v, err_to_value(&s->reason));
    value_to_msgpack(v, &b);
    if (w->more || w->bytes.n + b.n > w->room) {
        w->more++;
    } else {
        buf_add(&w->bytes, b.p, b.n);
        w->n++;
    }
    buf_done(&b);
    value_free(v);
}

/* First what is in trouble, then what is active. */
static void walk_all(struct agent *a, struct walk *w)
{
    struct object_status s;
    const struct object *o;
    for (int active = 0; active < 2; active++) {
        for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));) {
            if (schema_kinds[o->kind].is_managed)
                continue;
            object_status(a, o, &s);
            if ((s.state == OBJ_ACTIVE) != active)
                continue;
            w->counts[s.state]++;
            walk_object(w, o, &s);
        }
    }
}

static void expect_the_same(struct agent *a, struct published *p, size_t room)
{
    struct walk w = {.room = room};
    published_compose(a, p, room);
    walk_all(a, &w);
    assert_int_equal(p->n, w.n);
    assert_int_equal(p->more, w.more);
    assert_memory_equal(p->counts, w.counts, sizeof(w.counts));
    assert_int_equal(p->bytes.n, w.bytes.n);
    if (w.bytes.n)
        assert_memory_equal(p->bytes.p, w.bytes.p, w.bytes.n);
    buf_done(&w.bytes);
}

/* --- histories -------------------------------------------------------------------------------- */

static object_id some_object(struct test_agent *t)
{
    const struct intent *in = t->agent->intent;
    size_t i = 0, n = intent_count_on(in, t->agent->node, -1);
    const struct object *o = NULL;
    for (size_t k = 0, at = rng_below(&t->rng, n); k <= at;) {
        o = intent_each_on(in, t->agent->node, -1, &i);
        k += !schema_kinds[o->kind].is_managed;
    }
    return o->id;
}

static void state_moves(struct test_agent *t, struct published *p, bool ill)
{
    object_id id = some_object(t);
    struct state *s = state_of(&id);
    s->state = ill ? (enum object_state)rng_below(&t->rng, OBJ_STATES) : OBJ_ACTIVE;
    s->since = t->now;
    published_moved(p, &id);
}

/* Others' names stand in them. Nobody says so. */
static void reasons_move(void)
{
    void *s;
    for (size_t i = 0; map_each(&states, &i, NULL, NULL, &s);)
        ((struct state *)s)->reason++;
}

static void port_comes_or_goes(struct test_agent *t, struct published *p)
{
    char name[16], docs[160];
    snprintf(name, sizeof(name), "p%u", (unsigned)rng_below(&t->rng, PORTS));
    const struct object *o = intent_find(t->agent->intent, KIND_PORT, name, t->agent->node, NULL);
    object_id id = o ? o->id : (object_id){0};
    snprintf(docs, sizeof(docs),
        o ? "{'docs':[{'op':'delete','kind':'port','name':'%s'}]}"
          : "{'docs':[{'kind':'port','name':'%s','spec':{'switch':'lan'}}]}",
        name);
    must(t, "change.apply", docs);
    if (!o)
        id = intent_find(t->agent->intent, KIND_PORT, name, t->agent->node, NULL)->id;
    published_moved(p, &id);
}

static void something_moves(struct test_agent *t, struct published *p)
{
    unsigned dice = (unsigned)rng_below(&t->rng, 100);
    bool calm = t->now / 500000 % 2; /* for minutes nothing comes into trouble */
    t->now += 700;
    t->wall += 700;
    if (dice < 10)
        port_comes_or_goes(t, p);
    else if (dice < 12)
        reasons_move();
    else if (dice < 13)
        t->wall += 5000; /* somebody sets the clock */
    else if (dice < 14)
        for (int i = 0; i < 4 * PUBLISHED_MOVED_MAX; i++)
            state_moves(t, p, false);
    else
        state_moves(t, p, !calm && rng_below(&t->rng, 12) == 0);
}

static void test_it_is_what_a_walk_over_all_writes(void **state)
{
    struct test_agent *t = *state;
    struct published p = {0};
    struct buf docs = BUF_INIT;
    buf_add_str(&docs, "{'docs':[{'kind':'switch','name':'lan','spec':{}}");
    for (int i = 0; i < PORTS; i++)
        buf_printf(&docs, ",{'kind':'port','name':'p%d','spec':{'switch':'lan'}}", i);
    buf_add_str(&docs, "]}");
    must(t, "change.apply", buf_cstr(&docs));
    buf_done(&docs);
    for (int i = 0; i < MOMENTS; i++) {
        for (uint64_t n = rng_below(&t->rng, 3); n > 0; n--)
            something_moves(t, &p);
        expect_the_same(t->agent, &p, i % 200 < 100 ? ROOM_MAX : rng_below(&t->rng, ROOM_MAX));
    }
    published_done(&p);
    map_done_with(&states, free);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_it_is_what_a_walk_over_all_writes, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
