/* option_fuzz.c: values as typed after an option. The input is a label selector, or a kind followed
 * by lines of "FIELD TEXT". The normal form of an accepted value is accepted unchanged. A refusal
 * has a reason and leaves the spec alone. */
#include <string.h>

#include "base/mem.h"
#include "fuzz.h"
#include "schema/label_selector.h"
#include "schema/schema.h"

static void try_option(const struct kind_info *kind, struct value *spec, char *line)
{
    const char *field = strsep(&line, " ");
    struct value *before = value_clone(spec);
    struct err e = {0};
    if (schema_set_from_text(kind, spec, field, line ? line : "", &e) < 0)
        FUZZ_CHECK(e.code != ERR_OK && e.what[0] && value_equal(spec, before));
    value_free(before);
}

static void check_normal_form(const struct kind_info *kind, const struct value *spec)
{
    struct value *first = NULL, *second = NULL;
    struct errs errs = {0};
    if (schema_check(kind, spec, "", &first, &errs) == 0)
        FUZZ_CHECK(
            schema_check(kind, first, "", &second, &errs) == 0 && value_equal(first, second));
    errs_done(&errs);
    value_free(first);
    value_free(second);
}

static void try_selector(const char *text)
{
    char *first = NULL, *second = NULL;
    struct err e = {0};
    if (label_selector_parse(text, "selector", &first, &e) == 0)
        FUZZ_CHECK(label_selector_parse(first, "selector", &second, &e) == 0 &&
                   strcmp(first, second) == 0);
    free(first);
    free(second);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    char *text = mem_strndup((const char *)p, n), *rest = text;
    try_selector(text);
    const struct kind_info *kind = schema_kind(strsep(&rest, "\n"));
    if (kind) {
        struct value *spec = value_map();
        while (rest)
            try_option(kind, spec, strsep(&rest, "\n"));
        check_normal_form(kind, spec);
        value_free(spec);
    }
    free(text);
    return 0;
}
