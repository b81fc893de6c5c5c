/* mem.c: allocation that ends the process when the machine has no memory left.
 *
 * Knows nothing of limits: every size from outside was bounded before it got here
 * (docs/adr/0001). */
#include "base/mem.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* write(2) and not stdio: stdio may want memory itself. */
_Noreturn void mem_exhausted(void)
{
    static const char text[] = "kar: out of memory\n";
    ssize_t n = write(STDERR_FILENO, text, sizeof(text) - 1);
    (void)n;
    abort();
}

/* A request for no bytes gets one, so that NULL always means exhaustion. Not inlined, or the
 * compiler would make calloc of this and a memset. */
__attribute__((noinline)) static void *allocate(size_t bytes)
{
    void *p = malloc(bytes ? bytes : 1);
    if (!p)
        mem_exhausted();
    return p;
}

/* glibc's calloc passes by the thread's cache of small blocks, and takes a lock. */
void *mem_alloc(size_t bytes)
{
    enum { CACHED_BYTES_MAX = 1024 };
    if (bytes <= CACHED_BYTES_MAX)
        return memset(allocate(bytes), 0, bytes);
    void *p = calloc(1, bytes);
    if (!p)
        mem_exhausted();
    return p;
}

void *mem_resize(void *p, size_t bytes)
{
    void *q = realloc(p, bytes ? bytes : 1);
    if (!q)
        mem_exhausted();
    return q;
}

void *mem_dup(const void *p, size_t bytes)
{
    void *q = allocate(bytes);
    if (bytes)
        memcpy(q, p, bytes);
    return q;
}

char *mem_strndup(const char *s, size_t n)
{
    size_t len = strnlen(s, n);
    char *q = mem_alloc(len + 1);
    memcpy(q, s, len);
    return q;
}

char *mem_strdup(const char *s)
{
    return mem_dup(s, strlen(s) + 1);
}

char *mem_printf(const char *fmt, ...)
{
    va_list ap;
    char *text = NULL;
    va_start(ap, fmt);
    int n = vasprintf(&text, fmt, ap);
    va_end(ap);
    if (n < 0)
        mem_exhausted();
    return text;
}
