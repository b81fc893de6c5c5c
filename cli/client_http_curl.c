/* client_http_curl.c: see client_http.h.
 *
 * Happy path: one transfer at a time on a multi handle, which keeps the connection for the next.
 * Failure modes: a host that dies without a reset is noticed by TCP keepalives; a response without
 * line ends is cut off at CLIENT_LINE_MAX. */
#include "cli/client_http.h"

#include <curl/curl.h>
#include <dlfcn.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/client.h"

enum {
    KEEPALIVE_S = 2,
    UNACKNOWLEDGED_MS = 10000, /* after this, the connection counts as dead */
    POLL_MS = 1000,
};

#define CURL_FUNCTIONS(X)  \
    X(easy_cleanup)        \
    X(easy_getinfo)        \
    X(easy_init)           \
    X(easy_reset)          \
    X(easy_setopt)         \
    X(easy_strerror)       \
    X(multi_add_handle)    \
    X(multi_cleanup)       \
    X(multi_info_read)     \
    X(multi_init)          \
    X(multi_perform)       \
    X(multi_poll)          \
    X(multi_remove_handle) \
    X(slist_append)        \
    X(slist_free_all)      \
    X(url)                 \
    X(url_cleanup)         \
    X(url_get)             \
    X(url_set)             \
    X(free)

static struct {
    void *library;
#define X(name) __typeof__(curl_##name) *(name);
    CURL_FUNCTIONS(X)
#undef X
} curl;

struct http_client {
    CURLM *multi;
    CURL *easy;
    struct curl_slist *headers, *connect_to;
    char cause[CURL_ERROR_SIZE];
    bool is_running, has_sent, at_most_once;
    CURLcode result;
    struct buf in;
    size_t used;    /* of `in`: the line handed out last */
    size_t scanned; /* of `in`: no further line ends before it */
};

static int curl_load(struct err *e)
{
    if (curl.library)
        return 0;
    void *library = dlopen("libcurl.so.4", RTLD_LAZY);
    bool complete = library != NULL;
#define X(name) complete = complete && (*(void **)&curl.name = dlsym(library, "curl_" #name));
    CURL_FUNCTIONS(X)
#undef X
    if (!complete)
        return err_set(e, ERR_IO, "karctl --server requires libcurl", why("%s", dlerror()),
            fix("install the package libcurl4"));
    curl.library = library;
    return 0;
}

int http_client_new(struct http_client **ret, struct err *e)
{
    int r = curl_load(e);
    if (r < 0)
        return r;
    struct http_client *h = MEM_NEW(struct http_client);
    h->easy = curl.easy_init();
    h->multi = curl.multi_init();
    if (!h->easy || !h->multi)
        mem_exhausted();
    *ret = h;
    return 0;
}

static void abandon(struct http_client *h)
{
    curl.multi_remove_handle(h->multi, h->easy);
    curl.easy_reset(h->easy);
    curl.slist_free_all(h->headers);
    curl.slist_free_all(h->connect_to);
    buf_done(&h->in);
    *h = (struct http_client){.multi = h->multi, .easy = h->easy};
}

void http_client_free(struct http_client *h)
{
    if (!h)
        return;
    abandon(h);
    curl.easy_cleanup(h->easy);
    curl.multi_cleanup(h->multi);
    free(h);
}

/* --- the request ------------------------------------------------------------------------------ */

static size_t on_body(char *p, size_t size, size_t n, void *ctx)
{
    struct http_client *h = ctx;
    if (h->in.n > CLIENT_LINE_MAX)
        return 0;
    buf_add(&h->in, p, size * n);
    return size * n;
}

/* libcurl calls this before each attempt to send the request, once the certificate is verified. */
/* NOLINTNEXTLINE(readability-non-const-parameter): libcurl's signature */
static int on_connected(void *ctx, char *server, char *local, int server_port, int local_port)
{
    struct http_client *h = ctx;
    (void)server, (void)local, (void)server_port, (void)local_port;
    if (h->has_sent && h->at_most_once)
        return CURL_PREREQFUNC_ABORT;
    h->has_sent = true;
    return CURL_PREREQFUNC_OK;
}

static int on_socket(void *ctx, curl_socket_t fd, curlsocktype purpose)
{
    (void)ctx, (void)purpose;
    setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){UNACKNOWLEDGED_MS}, sizeof(int));
    return CURL_SOCKOPT_OK;
}

static void list_add(struct curl_slist **list, char *taken)
{
    *list = curl.slist_append(*list, taken);
    if (!*list)
        mem_exhausted();
    free(taken);
}

/* Requests `name`, but connects to the URL's host. */
static void set_url_as(struct http_client *h, const char *url, const char *name)
{
    CURLU *u = curl.url();
    char *host = NULL, *renamed = NULL;
    if (u && curl.url_set(u, CURLUPART_URL, url, 0) == CURLUE_OK &&
        curl.url_get(u, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
        curl.url_set(u, CURLUPART_HOST, name, 0) == CURLUE_OK &&
        curl.url_get(u, CURLUPART_URL, &renamed, 0) == CURLUE_OK) {
        list_add(&h->connect_to, mem_printf("::%s:", host));
        curl.easy_setopt(h->easy, CURLOPT_CONNECT_TO, h->connect_to);
        curl.easy_setopt(h->easy, CURLOPT_URL, renamed);
    }
    curl.free(host);
    curl.free(renamed);
    curl.url_cleanup(u);
}

void http_client_post(struct http_client *h, const struct http_post *p)
{
    abandon(h);
    CURL *c = h->easy;
    list_add(&h->headers, mem_printf("Authorization: Bearer %s", p->token));
    list_add(&h->headers, mem_strdup("Content-Type: application/json"));
    list_add(&h->headers, mem_strdup("Expect:"));
    curl.easy_setopt(c, CURLOPT_URL, p->url);
    if (p->verify_as)
        set_url_as(h, p->url, p->verify_as);
    /* A proxy would see a token without TLS, and NO_PROXY would be compared with the wrong name. */
    if (p->verify_as || strncmp(p->url, "https:", strlen("https:")) != 0)
        curl.easy_setopt(c, CURLOPT_PROXY, "");
    if (p->ca_file) {
        curl.easy_setopt(c, CURLOPT_CAINFO, p->ca_file);
        curl.easy_setopt(c, CURLOPT_CAPATH, NULL);
    }
    curl.easy_setopt(c, CURLOPT_HTTPHEADER, h->headers);
    curl.easy_setopt(c, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl.easy_setopt(c, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)p->body->n);
    curl.easy_setopt(c, CURLOPT_COPYPOSTFIELDS, p->body->p);
    curl.easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl.easy_setopt(c, CURLOPT_TCP_KEEPALIVE, 1L);
    curl.easy_setopt(c, CURLOPT_TCP_KEEPIDLE, (long)KEEPALIVE_S);
    curl.easy_setopt(c, CURLOPT_TCP_KEEPINTVL, (long)KEEPALIVE_S);
    curl.easy_setopt(c, CURLOPT_SOCKOPTFUNCTION, on_socket);
    curl.easy_setopt(c, CURLOPT_PREREQFUNCTION, on_connected);
    curl.easy_setopt(c, CURLOPT_PREREQDATA, h);
    curl.easy_setopt(c, CURLOPT_WRITEFUNCTION, on_body);
    curl.easy_setopt(c, CURLOPT_WRITEDATA, h);
    curl.easy_setopt(c, CURLOPT_ERRORBUFFER, h->cause);
    if (curl.multi_add_handle(h->multi, c) != CURLM_OK)
        mem_exhausted();
    h->at_most_once = p->at_most_once;
    h->is_running = true;
}

/* --- the response ----------------------------------------------------------------------------- */

static void perform(struct http_client *h)
{
    int n;
    if (curl.multi_perform(h->multi, &n) != CURLM_OK)
        mem_exhausted();
    const CURLMsg *done = curl.multi_info_read(h->multi, &n);
    if (done) {
        h->result = done->data.result;
        h->is_running = false;
    }
}

static bool has_line(struct http_client *h)
{
    size_t from = h->scanned > h->used ? h->scanned : h->used;
    const uint8_t *end = h->in.n > from ? memchr(h->in.p + from, '\n', h->in.n - from) : NULL;
    h->scanned = end ? (size_t)(end - h->in.p) : h->in.n;
    return end != NULL;
}

bool http_client_wait(struct http_client *h, time_ms deadline)
{
    while (h->is_running && !has_line(h)) {
        perform(h);
        if (!h->is_running || has_line(h))
            break;
        time_ms left = deadline - clock_monotonic();
        if (left <= 0)
            return false;
        curl.multi_poll(h->multi, NULL, 0, left < POLL_MS ? (int)left : POLL_MS, NULL);
    }
    return true;
}

static int failure(const struct http_client *h, struct err *e)
{
    const char *cause = h->cause[0] ? h->cause : curl.easy_strerror(h->result);
    switch (h->result) {
    case CURLE_OK:
    case CURLE_ABORTED_BY_CALLBACK:
        return err_set(e, ERR_UNREACHABLE, NULL, "the response ended early", NULL);
    case CURLE_PEER_FAILED_VERIFICATION:
        return err_set(e, ERR_SIGNATURE, NULL, cause, NULL);
    case CURLE_SSL_CACERT_BADFILE:
        return err_set(e, ERR_IO, NULL, cause, NULL);
    case CURLE_WRITE_ERROR:
        return err_set(
            e, ERR_LIMIT, NULL, why("a response has at most %d MiB", CLIENT_LINE_MAX >> 20), NULL);
    default:
        return err_set(e, ERR_UNREACHABLE, NULL, cause, NULL);
    }
}

int http_client_line(
    struct http_client *h, time_ms deadline, const char **ret, size_t *ret_n, struct err *e)
{
    buf_drop(&h->in, h->used);
    h->used = h->scanned = 0;
    if (!http_client_wait(h, deadline))
        return err_set(e, ERR_TIMEOUT, NULL, "there was no response in time", NULL);
    if (!has_line(h))
        return failure(h, e);
    *ret = (const char *)h->in.p;
    *ret_n = h->scanned;
    h->used = h->scanned + 1;
    return 0;
}

long http_client_status(const struct http_client *h)
{
    long status = 0;
    curl.easy_getinfo(h->easy, CURLINFO_RESPONSE_CODE, &status);
    return status;
}

bool http_client_has_sent(const struct http_client *h)
{
    return h->has_sent;
}
