/* The web server in front of a whole agent: what needs a clock that can be moved, a busy agent, or
 * full tables. tests/netns/web_test.sh has the rest, against kard. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "test_agent.h"

#include "agent/changes/job.h"
#include "agent/changes/project_limits.h"
#include "http_world.h"

#define CALL(method) "{\"id\":1,\"method\":\"" method "\"}"

static const struct api_peer READER = {.uid = 7, .user = "bob", .may_read = true};
static struct buf writer, reader, heard;

static int set_up(void **state)
{
    (void)state;
    world_open();
    world_session('1', &world.t.peer, &writer);
    world_session('2', &READER, &reader);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    world_close();
    buf_done(&writer);
    buf_done(&reader);
    buf_done(&heard);
    return 0;
}

static int request(struct buf *session, const char *route, const char *body)
{
    char *text = mem_printf("%s HTTP/1.1\r\nHost: localhost\r\n%sContent-Type: application/json\r\n"
                            "Content-Length: %zu\r\n\r\n%s",
        route, session ? buf_cstr(session) : "", strlen(body), body);
    int fd = world_connect();
    world_send(fd, text, strlen(text));
    free(text);
    return fd;
}

static bool is_open(int fd)
{
    buf_clear(&heard);
    return world_receive(fd, &heard);
}

static void expect(int fd, const char *part)
{
    is_open(fd);
    if (!strstr(buf_cstr(&heard), part))
        fail_msg("no %s in: %s", part, buf_cstr(&heard));
}

static void expect_last(int fd, const char *part)
{
    expect(fd, part);
    close(fd);
}

static void test_tickets_and_sessions_expire(void **state)
{
    (void)state;
    http_sessions_add(&world.site.tickets, "a", &READER, world.t.wall);
    http_sessions_add(&world.site.tickets, "b", &READER, world.t.wall);
    int events = request(&writer, "GET /events", "");
    expect(events, "data: {\"type\":\"watching\"");
    world_pass(HTTP_TICKET_MS - 1);
    expect_last(request(NULL, "POST /session", "{\"ticket\":\"a\"}"), "\"role\":\"read\"");
    world_pass(1);
    expect_last(request(NULL, "POST /session", "{\"ticket\":\"b\"}"), " 401 ");
    world_pass(HTTP_ALIVE_MS);
    expect(events, "data: {\"type\":\"alive\"}\n\n");
    world_pass(HTTP_SESSION_MS);
    expect_last(events, "0\r\n\r\n");
    expect_last(request(&writer, "GET /session", ""), " 401 ");
}

static void test_a_busy_agent_answers_only_quick_methods(void **state)
{
    (void)state;
    world.is_busy = true;
    int init = request(&writer, "POST /api", CALL("cluster.init"));
    expect_last(request(&writer, "POST /api", CALL("agent.info")), "\"cluster\":null");
    world_pass(2 * HTTP_SIGNED_IN_MS);
    assert_true(is_open(init));
    assert_int_equal(heard.n, 0);
    world.is_busy = false;
    world_work();
    expect_last(init, "\"result\"");
}

static void test_who_leaves_before_its_turn_has_asked_nothing(void **state)
{
    (void)state;
    world.is_busy = true;
    close(request(&writer, "POST /api", CALL("cluster.init")));
    world_pass(1000);
    assert_false(http_exchanges_wait(&world.site));
    int init = request(&writer, "POST /api", CALL("cluster.init"));
    expect_last(request(&writer, "DELETE /session", ""), "Max-Age=0");
    world.is_busy = false;
    world_work();
    expect_last(init, " 401 ");
    expect_last(request(&reader, "POST /api", CALL("agent.info")), "\"cluster\":null");
}

static void test_a_reader_is_denied_every_method_that_writes(void **state)
{
    (void)state;
    for (const struct method *const *m = api_methods; *m; m++) {
        char *line = mem_printf(CALL("%s"), (*m)->name);
        if ((*m)->writes)
            expect_last(request(&reader, "POST /api", line), "this session is read-only");
        free(line);
    }
}

static void test_health_needs_no_session_and_no_host(void **state)
{
    static const char probe[] = "GET /health HTTP/1.0\r\nOrigin: http://a\r\nCookie: a=b\r\n\r\n";
    (void)state;
    expect_last(request(NULL, "HEAD /health", ""), " 503 ");
    expect_last(request(NULL, "GET /health", ""), "{\"status\":\"no-cluster\"}");
    expect_last(request(&writer, "POST /api", CALL("cluster.init")), "\"result\"");
    int fd = world_connect();
    world_send(fd, probe, strlen(probe));
    expect_last(fd, "{\"status\":\"ok\"}");
    world.t.agent->join.told = true;
    expect_last(request(NULL, "GET /health", ""), "{\"status\":\"syncing\"}");
    world.t.agent->join.told = false;
}

static void test_trickling_does_not_move_the_deadline(void **state)
{
    (void)state;
    int fd = world_connect();
    for (time_ms passed = 0; passed < HTTP_ANONYMOUS_MS; passed += 1000) {
        assert_true(is_open(fd));
        world_send(fd, "G", 1);
        world_pass(1000);
    }
    assert_false(is_open(fd));
    close(fd);
    assert_int_equal(server_http_run(world.server, world.t.now), TIME_NEVER);
}

static void test_a_crowd_pushes_out_only_its_own(void **state)
{
    (void)state;
    int events = request(&writer, "GET /events", ""), fds[HTTP_SIGNED_IN_MAX + 1];
    for (int signed_in = 0; signed_in < 2; signed_in++) {
        size_t open = 0;
        for (size_t i = 0; i < ARRAY_LEN(fds); i++)
            fds[i] = request(signed_in ? &reader : NULL, "GET /events", "");
        for (size_t i = 0; i < ARRAY_LEN(fds); i++) {
            open += is_open(fds[i]);
            close(fds[i]);
        }
        assert_int_equal(open, signed_in ? HTTP_SIGNED_IN_MAX - 1 : HTTP_ANONYMOUS_MAX);
        assert_true(is_open(events));
    }
    close(events);
}

static void test_full_buffers_are_kept_for_writers(void **state)
{
    (void)state;
    world.site.bytes += HTTP_READERS_BYTES_MAX;
    expect_last(request(&reader, "POST /api", CALL("schema")), " 503 ");
    expect_last(request(&writer, "POST /api", CALL("schema")), " 200 ");
    world.site.bytes -= HTTP_READERS_BYTES_MAX;
}

/* Around the size at which the library has no room left for the cookies, or for its response. */
static void test_heads_near_the_limit(void **state)
{
    (void)state;
    for (int n = 15000; n < 34000; n += 61) {
        struct buf header = BUF_INIT;
        buf_printf(&header, "%s%s: a=%0*d\r\n", buf_cstr(&writer), n % 2 ? "Cookie" : "X", n, 0);
        int fd = request(&header, "GET /events", "");
        assert_true(!is_open(fd) || heard.n > 0);
        close(fd);
        buf_done(&header);
    }
    expect_last(request(NULL, "GET /", ""), "\r\n\r\npage");
}

/* Returns the hash of a new write token, and appends the header that uses it. */
static api_token_hash bearer_create(struct buf *ret)
{
    expect_last(request(&writer, "POST /api", CALL("cluster.init")), "\"result\"");
    expect_last(request(&writer, "POST /api",
                    "{\"id\":1,\"method\":\"api_token.create\","
                    "\"params\":{\"name\":\"ci\",\"role\":\"write\",\"expires_s\":600}}"),
        API_TOKEN_PREFIX);
    char token[API_TOKEN_TEXT];
    snprintf(token, sizeof(token), "%.*s", API_TOKEN_TEXT - 1,
        strstr(buf_cstr(&heard), API_TOKEN_PREFIX));
    buf_printf(ret, "authorization: bearer  %s\r\n", token);
    return api_token_hash_of(token);
}

static void test_guesses_are_throttled_and_valid_tokens_are_not(void **state)
{
    (void)state;
    struct buf valid = BUF_INIT, guess = BUF_INIT;
    bearer_create(&valid);
    buf_add_str(&guess, "Authorization: Bearer guess\r\n");
    for (int i = 0; i < HTTP_THROTTLE_BURST; i++)
        expect_last(request(&guess, "GET /metrics", ""), "WWW-Authenticate: Bearer");
    int fd = request(&guess, "POST /api", CALL("status"));
    assert_false(is_open(fd));
    assert_non_null(strstr(buf_cstr(&heard), "Retry-After: 6\r\n"));
    close(fd);
    expect_last(request(NULL, "POST /session", "{\"token\":\"guess\"}"), " 429 ");
    expect_last(request(&valid, "POST /api", CALL("status")), "\"result\"");
    buf_add_str(&guess, buf_cstr(&reader)); /* as through a reverse proxy */
    expect_last(request(&guess, "POST /api", CALL("status")), "\"result\"");
    world.t.wall -= 3600000; /* a clock that is set back does not prolong the wait */
    expect_last(request(NULL, "POST /session", "{\"token\":\"guess\"}"), "Retry-After: 6\r\n");
    world_pass(HTTP_THROTTLE_INTERVAL_MS);
    expect_last(request(NULL, "POST /session", "{\"token\":\"guess\"}"), " 401 ");
    buf_done(&valid);
    buf_done(&guess);
}

static void test_streams_and_sessions_end_with_their_token(void **state)
{
    (void)state;
    struct buf bearer = BUF_INIT, session = BUF_INIT;
    const struct api_peer user = {.may_read = true, .token = bearer_create(&bearer)};
    http_sessions_clear(&world.site.sessions);
    world_session('3', &user, &session);
    world_save(NULL);
    assert_non_null(strstr(buf_cstr(&world.saved), "\"sessions\":[]")); /* what 0.2 would load */
    int streams[] = {request(&bearer, "GET /events", ""), request(&session, "GET /events", "")};
    for (size_t i = 0; i < ARRAY_LEN(streams); i++)
        expect(streams[i], "watching");
    world_pass(600000);
    for (size_t i = 0; i < ARRAY_LEN(streams); i++)
        expect_last(streams[i], "0\r\n\r\n");
    for (int i = 0; i <= HTTP_THROTTLE_BURST; i++)
        expect_last(request(&bearer, "GET /metrics", ""), "token-expired");
    expect_last(request(&session, "GET /session", ""), "token-expired");
    buf_done(&bearer);
    buf_done(&session);
}

/* --- projects --------------------------------------------------------------------------------- */

/* Returns the response. `params` has ' for ". */
static const char *call(struct buf *session, const char *method, const char *params)
{
    char *line = mem_printf("{'id':1,'method':'%s','params':%s}", method, params);
    for (char *p = line; *p; p++)
        *p = *p == '\'' ? '"' : *p;
    expect_last(request(session, "POST /api", line), "HTTP/1.1");
    free(line);
    return buf_cstr(&heard);
}

static void expect_call(
    struct buf *session, const char *method, const char *params, const char *part)
{
    if (!strstr(call(session, method, params), part))
        fail_msg("no %s in: %s", part, buf_cstr(&heard));
}

static void project_create(const char *name, const char *spec)
{
    expect_call(&writer, "change.apply",
        what("{'docs':[{'kind':'project','name':'%s','spec':{'underlay':'eth1'%s}}]}", name, spec),
        "\"result\"");
}

/* Returns the hash of a new write token `ci`, and appends the header that uses it. */
static api_token_hash project_bearer(const char *project, struct buf *ret)
{
    expect_call(&writer, "api_token.create",
        what("{'name':'ci','role':'write','project':'%s'}", project), API_TOKEN_PREFIX);
    const char *token = what(
        "%.*s", API_TOKEN_TEXT - 1, strstr(buf_cstr(&heard), API_TOKEN_PREFIX));
    buf_printf(ret, "Authorization: Bearer %s\r\n", token);
    return api_token_hash_of(token);
}

static void test_a_token_of_a_project_stays_in_it(void **state)
{
    (void)state;
    struct buf admin = BUF_INIT, acme = BUF_INIT, globex = BUF_INIT;
    bearer_create(&admin);
    expect_call(&admin, "api_token.create", "{'name':'ci','project':'acme'}", "not-found");
    project_create("acme", "");
    project_create("globex", "");
    project_bearer("acme", &acme);
    project_bearer("globex", &globex);
    expect_call(&admin, "api_token.create", "{'name':'ci','project':'acme'}", "acme/ci already");
    expect_call(&admin, "api_token.list", "{'project':'globex'}", "\"project\":\"globex\"");
    assert_null(strstr(buf_cstr(&heard), "acme"));
    expect_last(
        request(&acme, "GET /session", ""), "\"project\":\"acme\",\"user\":\"token:acme/ci\"");
    expect_call(&acme, "change.apply", "{'docs':[{'kind':'firewall','name':'web'}]}", "\"result\"");
    expect_call(&admin, "object.show", "{'kind':'firewall','name':'acme.web'}", "token:acme/ci");
    expect_call(&globex, "object.show", "{'kind':'firewall','name':'web'}", "not-found");
    expect_call(&acme, "api_token.create", "{'name':'x','project':'acme'}", "\"denied\"");
    expect_call(&acme, "web.link", "{}", "\"denied\"");
    expect_last(request(&acme, "GET /metrics", ""), " 403 ");
    world.site.opt.metrics = true;
    expect_last(request(&acme, "GET /metrics", ""), " 403 ");

    expect_call(&admin, "api_token.revoke", "{'name':'acme/ci','project':'globex'}", "not-found");
    expect_call(&admin, "api_token.revoke", "{'name':'acme/ci'}", "\"result\"");
    expect_call(&acme, "agent.info", "{}", "token-revoked");
    expect_call(&writer, "api_token.revoke", "{'name':'ci'}", "\"result\""); /* the operator's */
    expect_call(&globex, "agent.info", "{}", "\"project\":\"globex\"");
    expect_call(&writer, "api_token.revoke", "{'name':'ci','project':'globex'}", "\"result\"");
    expect_call(&globex, "agent.info", "{}", "token-revoked");
    buf_done(&admin);
    buf_done(&acme);
    buf_done(&globex);
}

static void test_a_session_has_the_scope_of_its_token_and_ends_with_the_project(void **state)
{
    (void)state;
    struct buf bearer = BUF_INIT, session = BUF_INIT;
    expect_call(&writer, "cluster.init", "{}", "\"result\"");
    project_create("acme", "");
    const struct api_peer unscoped = {
        .may_read = true, .may_write = true, .token = project_bearer("acme", &bearer)};
    expect_last(request(NULL, "POST /session",
                    what("{\"token\":\"%.*s\"}", API_TOKEN_TEXT - 1,
                        strstr(buf_cstr(&bearer), API_TOKEN_PREFIX))),
        "\"project\":\"acme\"");
    assert_non_null(strstr(buf_cstr(&world.saved), "\"token_sessions\":[]")); /* read by 0.3 */
    http_sessions_clear(&world.site.sessions);
    http_sessions_load(&world.site.sessions, "policy", buf_cstr(&world.saved), world.saved.n);
    assert_int_equal(world.site.sessions.n, 3);
    world_session('3', &unscoped, &session);
    expect_call(&session, "status", "{}", "\"denied\"");

    expect_call(&writer, "change.apply",
        "{'docs':[{'op':'delete','kind':'project','name':'acme'}]}",
        "deleting project acme ends 1 API token\"");
    expect_call(&writer, "change.apply",
        "{'yes':true,'docs':[{'op':'delete','kind':'project','name':'acme'}]}", "\"result\"");
    expect_call(&writer, "change.undo",
        what("{'yes':true,'change':'%.12s'}", strstr(buf_cstr(&heard), "\"change\":\"") + 10),
        "\"result\"");
    expect_call(&writer, "agent.info", "{'project':'acme'}", "\"result\"");
    expect_call(&bearer, "agent.info", "{}", " 401 ");
    expect_last(request(&session, "GET /session", ""), "project-deleted");
    expect_call(&writer, "api_token.list", "{}", "\"tokens\":[]");
    buf_clear(&bearer);
    project_bearer("acme", &bearer);
    expect_call(&bearer, "agent.info", "{}", "\"project\":\"acme\"");
    buf_done(&bearer);
    buf_done(&session);
}

static void open_acme(const char *spec, struct buf *ret_bearer)
{
    expect_call(&writer, "cluster.init", "{}", "\"result\"");
    project_create("acme", spec);
    project_bearer("acme", ret_bearer);
}

static void test_a_project_has_an_allowance_of_changes_and_requests(void **state)
{
    static const char DOCS[] = "{'docs':[{'kind':'firewall','name':'web'}]}";
    (void)state;
    struct buf acme = BUF_INIT, globex = BUF_INIT;
    open_acme(",'changes_per_minute':2", &acme);
    project_create("globex", "");
    project_bearer("globex", &globex);
    for (int i = 0; i < 2; i++)
        expect_call(&acme, "change.apply", DOCS, "\"result\"");
    expect_call(&acme, "change.apply", DOCS, "\"retry_after_s\":30");
    assert_non_null(strstr(buf_cstr(&heard), "project acme has made too many changes"));
    for (int i = 0; i < 10; i++)
        expect_call(&acme, "change.plan", DOCS, "\"result\"");
    expect_call(&acme, "change.plan", DOCS, "\"retry_after_s\":6");
    expect_call(&acme, "status", "{}", "\"denied\"");
    expect_call(&globex, "change.apply", DOCS, "\"result\"");
    world_pass(30000);
    expect_call(&acme, "change.apply", DOCS, "\"result\"");
    expect_call(&acme, "change.apply", DOCS, "\"detail\":\"rate\"");

    static const char *const samples[] = {"usage{project=\"acme\",resource=\"firewalls\"} 1\n",
        "quota{project=\"acme\",resource=\"ports\"} 256\n",
        "requests_total{project=\"acme\",result=\"accepted\"} 13\n",
        "requests_total{project=\"acme\",result=\"denied\"} 1\n",
        "requests_total{project=\"acme\",result=\"limited\"} 3\n"};
    for (size_t i = 0; i < ARRAY_LEN(samples); i++)
        expect_last(request(&reader, "GET /metrics", ""), samples[i]);

    for (int i = 2; i < 2400; i++)
        expect_last(request(&acme, "GET /session", ""), " 200 ");
    expect_last(request(&acme, "GET /session", ""), "Retry-After: 1\r\n");
    expect_last(request(&globex, "GET /session", ""), " 200 ");
    buf_done(&acme);
    buf_done(&globex);
}

static void test_a_project_gets_only_its_share_of_the_server(void **state)
{
    (void)state;
    struct buf acme = BUF_INIT;
    int waiting[HTTP_PROJECT_EXCHANGES_MAX];
    open_acme("", &acme);
    world.site.bytes += HTTP_PROJECTS_BYTES_MAX;
    expect_call(&acme, "schema", "{}", " 503 ");
    expect_call(&reader, "schema", "{}", " 200 ");
    world.site.bytes -= HTTP_PROJECTS_BYTES_MAX;

    const char *large = what(
        "POST /api HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: %d\r\n\r\n", buf_cstr(&acme),
        API_LINE_MAX + 1);
    int fd = world_connect();
    world_send(fd, large, strlen(large));
    expect_last(fd, "limited to 1048576 bytes");

    world.is_busy = true;
    for (size_t i = 0; i < ARRAY_LEN(waiting); i++)
        waiting[i] = request(&acme, "POST /api", CALL("agent.info"));
    expect_call(&acme, "agent.info", "{}", " 429 ");
    expect_call(&reader, "agent.info", "{}", " 200 ");
    world.is_busy = false;
    world_work();
    for (size_t i = 0; i < ARRAY_LEN(waiting); i++)
        expect_last(waiting[i], " 200 ");
    assert_int_equal(world.site.shares.n, 0);
    buf_done(&acme);
}

static void test_many_projects_do_not_push_out_the_operator(void **state)
{
    (void)state;
    world_session('3', &READER, &heard); /* the user with the most sessions */
    for (int i = 1; i <= 2 * HTTP_SESSIONS_MAX; i++) {
        const struct api_peer tenant = {.project = {{(uint8_t)i, (uint8_t)(i >> 8)}}};
        http_sessions_add(&world.site.sessions, what("%d", i), &tenant, world.t.wall);
    }
    expect_last(request(&writer, "GET /session", ""), " 200 ");
    expect_last(request(&reader, "GET /session", ""), " 200 ");
}

/* Returns how many of its n changes are queued. The agent does not work meanwhile. */
static size_t queue_changes(const char *project, struct test_call *calls, size_t n)
{
    size_t before = world.t.agent->jobs->n;
    for (size_t i = 0; i < n; i++)
        test_begin(&world.t, &calls[i], "change.apply",
            what("{'project':%s,'docs':[{'kind':'firewall','name':'web'}]}", project));
    return world.t.agent->jobs->n - before;
}

static void test_projects_fill_at_most_half_of_the_job_queue(void **state)
{
    enum { LARGE = PROJECTS_JOBS_MAX / 4 * 3 / PROJECT_JOBS_MAX, SMALL = PROJECTS_JOBS_MAX / 4 };
    static struct test_call calls[LARGE + SMALL + 2][PROJECT_JOBS_MAX + 1];
    (void)state;
    expect_call(&writer, "cluster.init", "{}", "\"result\"");
    for (int i = 0; i <= LARGE + SMALL; i++)
        project_create(what("p%d", i), "");
    for (int i = 0; i <= LARGE + SMALL; i++)
        assert_int_equal(queue_changes(what("'p%d'", i), calls[i], ARRAY_LEN(calls[i])),
            i < LARGE           ? PROJECT_JOBS_MAX
            : i < LARGE + SMALL ? 1
                                : 0);
    expect_text(calls[0][PROJECT_JOBS_MAX].answer, "error/what",
        "project p0 already has 32 changes in progress");
    assert_int_equal(queue_changes("null", calls[LARGE + SMALL + 1], 2), 2);
    for (size_t i = 0; i < ARRAY_LEN(calls); i++)
        for (size_t k = 0; k < ARRAY_LEN(calls[i]); k++)
            test_end(&calls[i][k]);
}

static void test_a_large_plan_is_not_dropped(void **state)
{
    struct buf body = BUF_INIT;
    (void)state;
    buf_add_str(
        &body, "{\"id\":1,\"method\":\"change.apply\",\"params\":{\"progress\":true,\"docs\":[");
    for (int i = 0; body.n <= API_EVENTS_BYTES_MAX; i++) {
        buf_printf(
            &body, "%s{\"kind\":\"firewall\",\"name\":\"f%d\",\"spec\":{\"in\":[", i ? "," : "", i);
        for (int k = 0; k < 100; k++)
            buf_printf(&body, "%s{\"tcp\":%d,\"comment\":\"%0200d\"}", k ? "," : "", k + 1, k);
        buf_add_str(&body, "]}}");
    }
    buf_add_str(&body, "]}}");
    expect_last(request(&writer, "POST /api", CALL("cluster.init")), "\"result\"");
    expect_last(request(&writer, "POST /api", buf_cstr(&body)), "\"event\":{\"plan\"");
    buf_done(&body);
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(test_tickets_and_sessions_expire),
        TEST(test_a_large_plan_is_not_dropped),
        TEST(test_a_busy_agent_answers_only_quick_methods),
        TEST(test_who_leaves_before_its_turn_has_asked_nothing),
        TEST(test_a_reader_is_denied_every_method_that_writes),
        TEST(test_health_needs_no_session_and_no_host),
        TEST(test_trickling_does_not_move_the_deadline),
        TEST(test_a_crowd_pushes_out_only_its_own),
        TEST(test_full_buffers_are_kept_for_writers),
        TEST(test_heads_near_the_limit),
        TEST(test_guesses_are_throttled_and_valid_tokens_are_not),
        TEST(test_streams_and_sessions_end_with_their_token),
        TEST(test_a_token_of_a_project_stays_in_it),
        TEST(test_a_session_has_the_scope_of_its_token_and_ends_with_the_project),
        TEST(test_a_project_has_an_allowance_of_changes_and_requests),
        TEST(test_a_project_gets_only_its_share_of_the_server),
        TEST(test_many_projects_do_not_push_out_the_operator),
        TEST(test_projects_fill_at_most_half_of_the_job_queue),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
