/* section.h: a test case that cannot run everywhere reports whether it ran, as in check.sh. */
#ifndef KAR_TESTS_SECTION_H
#define KAR_TESTS_SECTION_H

#include <stdbool.h>
#include <stdio.h>

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
enum { SANITIZED = 1 };
#else
enum { SANITIZED = 0 };
#endif

/* `need` is a row of tests/needs. Returns `is_met`. */
static inline bool section_if(const char *name, const char *need, bool is_met)
{
    if (is_met)
        printf("section %s\n", name);
    else
        printf("skipped %s: needs %s\n", name, need);
    fflush(stdout);
    return is_met;
}

/* Skips the rest of a cmocka case unless the need is met. */
#define NEEDS(need, is_met) (section_if(__func__, need, is_met) ? (void)0 : skip())

#endif
