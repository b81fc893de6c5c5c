/* One member says what is malformed, absurd or untrue of the others. */
#include "member_cluster.h"

static int give(struct cluster *c, enum message_type type, const void *body, size_t n)
{
    struct message msg = {.type = type, .body = body, .n = n};
    struct outbox out = {0};
    struct member_news news = {0};
    const uint8_t *summary;
    size_t summary_n;
    node_id from = id_of(2);
    int rc = members_message(c->node[1].m, &from, &msg, c->now, &out, &news, &summary, &summary_n);
    member_news_done(&news);
    outbox_done(&out);
    return rc;
}

/* Every message that n2 would send, cut off anywhere: refused, and nothing in it is believed. */
static void a_message_cut_short_is_refused(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    struct buf body = BUF_INIT;
    struct rumor r = {.member = id_of(3), .by = id_of(2), .state = MEMBER_DEAD, .epoch = 1};
    node_id id = id_of(3);
    pack_bool(&body, false);
    rumor_pack(&body, &r);
    for (size_t n = 0; n < body.n; n++) {
        if (n == 1)
            continue; /* a list of no rumors */
        assert_int_equal(give(c, MESSAGE_RUMOR, body.p, n), -ERR_SYNTAX);
    }
    assert_int_equal(members_get(c->node[1].m, &id)->state, MEMBER_ALIVE);
    assert_int_equal(give(c, MESSAGE_RUMOR, body.p, body.n), 0);
    assert_int_equal(members_get(c->node[1].m, &id)->state, MEMBER_SUSPECT);
    buf_done(&body);
    cluster_stop(c);
}

static void noise_is_refused_or_harmless(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    static const enum message_type types[] = {
        MESSAGE_PING, MESSAGE_ACK, MESSAGE_PING_REQ, MESSAGE_RUMOR, MESSAGE_NACK};
    struct rng rng;
    rng_seed(&rng, 1);
    for (int i = 0; i < 100000; i++) {
        uint8_t body[64];
        size_t n = rng_below(&rng, sizeof(body));
        rng_bytes(&rng, body, n);
        give(c, types[i % 5], body, n);
    }
    run_until(c, 60 * 1000);
    assert_true(agree(c, MEMBER_DEAD));
    cluster_stop(c);
}

/* What is said of who is no member here is nothing; what is said of us as if in a life to come
 * cannot silence us. */
static void absurd_rumors_do_no_harm(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    struct buf body = BUF_INIT;
    const struct rumor absurd[] = {
        {.member = id_of(200), .state = MEMBER_DEAD, .epoch = 1},
        {.member = id_of(1), .state = MEMBER_DEAD, .epoch = 1, .incarnation = UINT32_MAX},
        {.member = id_of(1), .state = MEMBER_LEFT, .epoch = 7, .incarnation = 7},
    };
    pack_bool(&body, true);
    for (size_t i = 0; i < ARRAY_LEN(absurd); i++)
        rumor_pack(&body, &absurd[i]);
    assert_int_equal(give(c, MESSAGE_RUMOR, body.p, body.n), 0);
    assert_int_equal(c->node[1].m->epoch, 7);
    assert_int_equal(c->node[1].m->incarnation, 8);
    run_until(c, 60 * 1000);
    assert_true(agree(c, MEMBER_DEAD));
    assert_int_equal(c->dead_news, 0);
    buf_done(&body);
    cluster_stop(c);
}

/* n2 says this to everybody, again and again, and says nothing of itself. */
static void lie(struct cluster *c, const struct rumor *r, bool whole)
{
    struct buf body = BUF_INIT;
    pack_bool(&body, whole);
    rumor_pack(&body, r);
    for (int again = 0; again < 5; again++) {
        for (unsigned to = 1; to <= c->n; to++) {
            struct packet p = {.at = c->now + HOP_MS, .from = 2, .to = to, .port = 1};
            message_add(&p.message, MESSAGE_RUMOR, body.p, body.n);
            if (to != 2)
                VEC_PUSH(&c->wire, p);
            else
                buf_done(&p.message);
        }
        run_until(c, c->now + 700);
    }
    buf_done(&body);
}

/* Whether everybody holds the same of everybody, to the incarnation. */
static bool same_table(const struct cluster *c)
{
    bool same = true;
    for (unsigned i = 2; i <= c->n; i++)
        same &= members_digest(c->node[i].m) == members_digest(c->node[1].m);
    return same;
}

/* Whatever one member says of another, also what leaves nothing above it to refute it with: who
 * lives is a member of all others again, by its own word, and they come to rest. */
static void what_one_says_takes_nobody_out(void **state)
{
    (void)state;
    static const uint32_t of[][2] = {{0, 0}, {1, 0}, {1, 9}, {2, 0}, {1, UINT32_MAX},
        {2, UINT32_MAX}, {UINT32_MAX, 0}, {UINT32_MAX, UINT32_MAX - 1}, {UINT32_MAX, UINT32_MAX}};
    for (unsigned i = 0; i < ARRAY_LEN(of) * 4 * 3; i++) {
        struct cluster *c = cluster_start(9);
        struct rumor r = {.member = id_of(3),
            .by = id_of(2),
            .state = MEMBER_ALIVE + i % 4,
            .epoch = of[i / 12][0],
            .incarnation = of[i / 12][1]};
        unsigned starts = i / 4 % 3; /* nobody, who hears it, whom it is about */
        lie(c, &r, i % 8 < 4);
        if (starts) {
            node_kill(c, starts == 1 ? 1 : 3);
            run_until(c, c->now + 300);
            node_start(c, starts == 1 ? 1 : 3);
        }
        run_until(c, c->now + 60 * 1000);
        if (!agree(c, MEMBER_DEAD) || !same_table(c))
            fail_msg("n3 %u, epoch %u, incarnation %u, %u starts: %s", r.state, r.epoch,
                r.incarnation, starts, buf_cstr(&c->trace));
        c->rumors = 0;
        run_until(c, c->now + 60 * 1000);
        assert_int_equal(c->rumors, 0);
        cluster_stop(c);
    }
}

/* Not even for a moment, and also where most nodes have not heard from n3 lately. */
static void a_false_verdict_buries_nobody(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(NODES);
    for (unsigned i = 0; i < 8; i++) {
        struct rumor r = member_self_rumor(c->node[3 + i].m);
        r.by = id_of(2);
        r.state = MEMBER_DEAD;
        lie(c, &r, i % 2);
    }
    run_until(c, c->now + 30 * 1000);
    assert_int_equal(c->dead_news, 0);
    assert_true(agree(c, MEMBER_DEAD));
    cluster_stop(c);
}

static void one_member_is_one_accuser(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(9);
    struct buf body = BUF_INIT;
    struct rumor r = {.member = id_of(3), .state = MEMBER_SUSPECT, .epoch = 1};
    pack_bool(&body, false);
    for (unsigned i = 0; i < 18; i++) {
        r.by = id_of(1 + i % 9);
        rumor_pack(&body, &r);
    }
    assert_int_equal(give(c, MESSAGE_RUMOR, body.p, body.n), 0);
    const struct members *m = c->node[1].m;
    assert_int_equal(member_watch(m, members_get(m, &r.member))->suspicion.accusers.n, 1);
    buf_done(&body);
    cluster_stop(c);
}

/* n2 says this of itself, with a PING. Whether it is held to run on two hosts now. */
static bool shows_two_hosts(struct cluster *c, uint32_t epoch, uint32_t incarnation)
{
    struct buf body = BUF_INIT;
    struct outbox out = {0};
    struct member_news news = {0};
    const uint8_t *summary;
    size_t summary_n;
    node_id from = id_of(2);
    bool shows = false;
    const uint64_t numbers[] = {1, epoch, incarnation, 0};
    for (size_t i = 0; i < ARRAY_LEN(numbers); i++)
        pack_uint(&body, numbers[i]);
    pack_bin(&body, NULL, 0);
    struct message msg = {.type = MESSAGE_PING, .body = body.p, .n = body.n};
    assert_int_equal(
        members_message(c->node[1].m, &from, &msg, c->now, &out, &news, &summary, &summary_n), 0);
    for (size_t i = 0; i < news.n; i++)
        shows |= news.v[i].two_hosts;
    member_news_done(&news);
    outbox_done(&out);
    buf_done(&body);
    return shows;
}

/* One key on two hosts is two starts of kard that speak by turns; what else makes a member say less
 * of itself than before is none of that. */
static void who_runs_on_two_hosts_is_named(void **state)
{
    (void)state;
    static const struct {
        const char *what;
        uint32_t said[8][2]; /* epoch, incarnation */
        time_ms apart;
        bool two_hosts;
        bool overtaken; /* each packet was sent before one that is here */
    } cases[] = {
        {"two starts", {{9, 0}, {9, 0}, {5, 0}, {9, 0}, {5, 0}, {9, 0}, {5, 0}}, 1000, true},
        {"two that refute", {{9, 1}, {9, 0}, {9, 2}, {9, 0}, {9, 2}, {9, 0}}, 3000, true},
        {"seldom", {{9, 0}, {5, 0}, {9, 0}, {5, 0}, {9, 0}, {5, 0}}, 100000, false},
        {"restarts", {{5, 0}, {6, 0}, {7, 1}, {8, 0}, {9, 0}, {10, 0}, {11, 0}}, 3000, false},
        {"overtaken", {{9, 1}, {9, 0}, {9, 2}, {9, 1}, {9, 3}, {9, 2}, {9, 4}, {9, 3}}, 500, false},
        {"we slept", {{9, 2}, {9, 1}, {9, 0}, {9, 1}, {9, 0}, {9, 2}, {9, 0}}, 3000, false, true},
        {"an old backup", {{9, 0}, {5, 0}, {9, 1}, {6, 0}, {9, 2}, {7, 0}, {9, 3}}, 3000, false},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct cluster *c = cluster_start(3);
        const struct endpoint at = endpoint_of(&c->node[2]);
        const node_id n2 = id_of(2);
        bool named = false;
        node_kill(c, 2);
        for (size_t k = 0; k < ARRAY_LEN(cases[i].said) && cases[i].said[k][0]; k++) {
            run_until(c, c->now + cases[i].apart);
            members_heard(c->node[1].m, &n2, cases[i].overtaken ? NULL : &at, c->now);
            named |= shows_two_hosts(c, cases[i].said[k][0], cases[i].said[k][1]);
        }
        if (named != cases[i].two_hosts)
            fail_msg("%s: named %d", cases[i].what, named);
        cluster_stop(c);
    }
}

/* What is absurd is told from a node that was started again and again while it was out of reach. */
static void who_started_often_is_believed_to_live(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    struct buf body = BUF_INIT;
    node_id id = id_of(3);
    struct rumor r = {
        .member = id, .by = id, .state = MEMBER_ALIVE, .epoch = 1 + 100 * EPOCH_STEP_MAX};
    node_kill(c, 3);
    run_until(c, 60 * 1000);
    assert_int_equal(members_get(c->node[1].m, &id)->state, MEMBER_DEAD);
    pack_bool(&body, false);
    rumor_pack(&body, &r);
    assert_int_equal(give(c, MESSAGE_RUMOR, body.p, body.n), 0);
    assert_int_equal(members_get(c->node[1].m, &id)->state, MEMBER_ALIVE);
    buf_done(&body);
    cluster_stop(c);
}

static const struct CMUnitTest tests[] = {
    cmocka_unit_test(a_message_cut_short_is_refused),
    cmocka_unit_test(noise_is_refused_or_harmless),
    cmocka_unit_test(absurd_rumors_do_no_harm),
    cmocka_unit_test(what_one_says_takes_nobody_out),
    cmocka_unit_test(a_false_verdict_buries_nobody),
    cmocka_unit_test(one_member_is_one_accuser),
    cmocka_unit_test(who_runs_on_two_hosts_is_named),
    cmocka_unit_test(who_started_often_is_believed_to_live),
};

int main(void)
{
    return cmocka_run_group_tests(tests, NULL, NULL);
}
