/* client_http.h: one HTTP connection that posts a request and reads the response line by line.
 *
 * libcurl is loaded on first use: with its dependencies it takes longer to load than most local
 * commands take to run. */
#ifndef KAR_CLI_CLIENT_HTTP_H
#define KAR_CLI_CLIENT_HTTP_H

#include "base/buf.h"
#include "base/err.h"
#include "base/time.h"

struct http_client;

struct http_post {         /* all of it is copied */
    const char *url;       /* https://HOST:PORT/PATH; http only for loopback */
    const char *verify_as; /* the name that the certificate must have; NULL: the URL's host */
    const char *ca_file;   /* the only trusted certificates; NULL: the system's */
    const char *token;
    const struct buf *body;
    bool at_most_once; /* not sent again if a reused connection turns out to be dead */
};

/* Errors: ERR_IO (libcurl is not installed). */
int http_client_new(struct http_client **ret, struct err *e);
void http_client_free(struct http_client *h);

/* Begins a request, and abandons the previous one. */
void http_client_post(struct http_client *h, const struct http_post *p);
/* The next line of the body, valid until the next call. An error has only the cause, in `why`.
 * Errors: ERR_UNREACHABLE, ERR_TIMEOUT, ERR_LIMIT, ERR_SIGNATURE (the server's certificate),
 * ERR_IO (ca_file). */
int http_client_line(
    struct http_client *h, time_ms deadline, const char **ret, size_t *ret_n, struct err *e);
/* Whether a line or the end of the response is there by the deadline. */
bool http_client_wait(struct http_client *h, time_ms deadline);
/* 0 before the response has begun. */
long http_client_status(const struct http_client *h);
/* Whether the server may have received the request. */
bool http_client_has_sent(const struct http_client *h);

#endif
