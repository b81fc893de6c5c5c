/* input.c: see input.h. */
#include "cli/input.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/mem.h"
#include "cli/command.h"
#include "schema/document.h"

static int add_error(struct errs *errs, const struct err *e, const char *place)
{
    struct err *row = errs_add(errs);

    *row = *e;
    if (place) /* '@': a place already, no pointer into the request */
        err_at(row, "@%s", place);
    return -(int)e->code;
}

static int read_stream(FILE *f, size_t max, struct buf *ret, struct err *e)
{
    char chunk[4096];
    size_t n;

    while ((n = fread(chunk, 1, sizeof(chunk), f)) > 0) {
        buf_add(ret, chunk, n);
        if (ret->n > max)
            return err_set(e, ERR_LIMIT, "the input is too long",
                why("this command can read at most %zu MiB", (max + (1 << 19)) >> 20),
                fix("apply the input in several parts"));
    }
    if (ferror(f))
        return err_set(e, ERR_IO, "cannot read standard input", strerror(errno), NULL);
    return 0;
}

int input_read_bytes(const char *path, FILE *stdin_, size_t max, struct buf *ret, struct err *e)
{
    return strcmp(path, "-") == 0 ? read_stream(stdin_, max, ret, e) : file_read(path, max, ret, e);
}

/* "net.yaml:3:5", or without the column where the line does not have the word as it is. */
static void place_of(
    const struct input *in, const struct value *v, const char *pointer, char ret_text[INPUT_PLACE])
{
    const struct input_file *f = &in->files.v[in->files.n - 1];
    unsigned line = yaml_line_of(&f->lines, pointer);
    char number[24] = "";
    if (value_is(v, VALUE_INT))
        snprintf(number, sizeof(number), "%lld", (long long)v->i);
    const char *word = value_is(v, VALUE_TEXT) ? v->s : number, *from = buf_cstr(in->text);
    for (unsigned i = 1; i < line && from; i++)
        from = (from = strchr(from, '\n')) ? from + 1 : NULL;
    const char *at = from && *word ? strstr(from, word) : NULL;
    if (at && at < from + strcspn(from, "\n"))
        snprintf(ret_text, INPUT_PLACE, "%s:%u:%zu", f->name, line, (size_t)(at - from) + 1);
    else
        snprintf(ret_text, INPUT_PLACE, "%s:%u", f->name, line);
}

static int take_document(
    struct input *in, const struct value *v, char *pointer, struct value *docs, struct errs *errs)
{
    size_t file = in->files.n - 1;
    struct input_doc doc = {file, pointer};
    struct value *taken;
    struct err e;

    if (document_from_file(v, &taken, &e) < 0) {
        char place[INPUT_PLACE];
        place_of(in, v, pointer, place);
        free(pointer);
        return add_error(errs, &e, place);
    }
    value_add(docs, taken);
    VEC_PUSH(&in->docs, doc);
    return 0;
}

static const char *why_nothing(const struct value *read, const struct buf *text)
{
    bool list = false;

    for (size_t i = 0; i < read->n; i++)
        list |= value_is(read->v[i], VALUE_LIST);
    if (text->n == 0)
        return "the file is empty";
    return list ? "the list in the file is empty"
                : "the file has only blank lines, comments and ---";
}

/* A file holds documents, or lists of them (`list -o json`). */
static int take_documents(
    struct input *in, const struct value *read, struct value *docs, struct errs *errs)
{
    size_t before = docs->n;
    int r = 0;

    for (size_t i = 0; i < read->n; i++) {
        const struct value *v = read->v[i];
        int one = 0;
        if (value_is(v, VALUE_NULL)) /* nothing between two --- */
            continue;
        if (!value_is(v, VALUE_LIST))
            one = take_document(in, v, mem_printf("/%zu", i), docs, errs);
        for (size_t k = 0; value_is(v, VALUE_LIST) && k < v->n; k++) {
            int each = take_document(in, v->v[k], mem_printf("/%zu/%zu", i, k), docs, errs);
            one = one ? one : each;
        }
        r = r ? r : one;
    }
    if (r == 0 && docs->n == before) {
        struct err e;
        err_set(&e, ERR_SYNTAX, "there is no object in the file", why_nothing(read, in->text),
            fix("karctl explain lists the kinds of objects"));
        return add_error(errs, &e, in->files.v[in->files.n - 1].name);
    }
    return r;
}

static int read_file(struct input *in, const char *path, const char *from, FILE *stdin_,
    struct value *docs, struct errs *errs)
{
    bool is_stdin = strcmp(path, "-") == 0;
    struct input_file file = {.name = mem_strdup(is_stdin ? "standard input" : path),
        .from = is_stdin ? NULL : mem_strdup(from)};
    struct buf b = BUF_INIT;
    struct value *read = NULL;
    struct err e = {0};
    int r;

    if (in->files.n >= INPUT_FILES_MAX) {
        free(file.name);
        free(file.from);
        err_set(&e, ERR_LIMIT, what("more than %d files", INPUT_FILES_MAX),
            "that is the limit for one command",
            fix("apply the files in several parts, or concatenate some with --- between them"));
        return add_error(errs, &e, NULL);
    }
    VEC_PUSH(&in->files, file);
    struct input_file *f = &in->files.v[in->files.n - 1];
    r = input_read_bytes(path, stdin_, INPUT_BYTES_MAX - in->bytes, &b, &e);
    const char *place = NULL;
    if (r == 0) {
        in->bytes += b.n;
        in->text = &b;
        place = f->name;
        r = value_from_yaml(buf_cstr(&b), b.n, &read, &f->lines, &e);
    }
    r = r < 0 ? add_error(errs, &e, place) : take_documents(in, read, docs, errs);
    value_free(read);
    in->text = NULL;
    buf_done(&b);
    return r;
}

/* --- directories ------------------------------------------------------------------------------ */

static int has_documents(const struct dirent *d)
{
    static const char *const endings[] = {".yaml", ".yml", ".json"};
    const char *dot = strrchr(d->d_name, '.');

    for (size_t i = 0; dot && dot != d->d_name && i < ARRAY_LEN(endings); i++)
        if (d->d_name[0] != '.' && strcasecmp(dot, endings[i]) == 0)
            return 1;
    return 0;
}

static int read_directory(
    struct input *in, const char *path, FILE *stdin_, struct value *docs, struct errs *errs)
{
    struct dirent **files = NULL;
    struct err e;
    int n = scandir(path, &files, has_documents, versionsort), r = 0;

    if (n < 0) {
        err_set(&e, ERR_IO, what("cannot read the directory %s", path), strerror(errno), NULL);
        return add_error(errs, &e, NULL);
    }
    if (n == 0) {
        err_set(&e, ERR_NOT_FOUND, what("there is no file to apply in %s", path),
            "only the *.yaml, *.yml and *.json files of a directory are read, not its "
            "subdirectories",
            fix("name the files, or another directory"));
        r = add_error(errs, &e, NULL);
    }
    for (int i = 0; i < n; i++) {
        size_t end = strlen(path);
        char *name = mem_printf(
            "%s%s%s", path, end && path[end - 1] == '/' ? "" : "/", files[i]->d_name);
        int one = read_file(in, name, path, stdin_, docs, errs);
        r = r ? r : one;
        free(name);
        free(files[i]);
    }
    free(files);
    return r;
}

int input_read(
    struct input *in, const char *path, FILE *stdin_, struct value *docs, struct errs *errs)
{
    struct stat st;

    if (strcmp(path, "-") != 0 && stat(path, &st) == 0 && S_ISDIR(st.st_mode))
        return read_directory(in, path, stdin_, docs, errs);
    return read_file(in, path, path, stdin_, docs, errs);
}

void input_add_typed(struct input *in, struct value *docs, struct value *doc)
{
    struct input_doc typed = {NO_FILE, NULL};

    value_add(docs, doc);
    VEC_PUSH(&in->docs, typed);
}

/* "spec/endpoints/0/vlan" → "spec.endpoints[0].vlan" */
static void path_of(const char *rest, char *ret, size_t n)
{
    size_t to = 0;

    for (const char *s = rest; *s && to + 4 < n;) {
        size_t len = strcspn(s, "/");
        bool index = len > 0 && strspn(s, "0123456789") == len;
        if (index)
            ret[to++] = '[';
        else if (to > 0)
            ret[to++] = '.';
        for (size_t i = 0; i < len && to + 3 < n; i++)
            ret[to++] = s[i];
        if (index)
            ret[to++] = ']';
        s += len + (s[len] == '/');
    }
    ret[to] = '\0';
}

/* The option of a field, which may be in the singular; NULL: no kind has the field. */
static const char *flag_of(const char *name, char ret_text[FLAG_TEXT])
{
    for (size_t k = 0; k < KIND_COUNT; k++) {
        const struct field *f = schema_field(schema_kinds[k].fields, name);
        if (f)
            return field_flag(f, ret_text);
    }
    return NULL;
}

static char *typed_place(const char *rest, char ret_text[INPUT_PLACE])
{
    if (strncmp(rest, "spec/", 5) == 0) {
        const char *flag = flag_of(
            what("%.*s", (int)strcspn(rest + 5, "/"), rest + 5), (char[FLAG_TEXT]){0});
        snprintf(ret_text, INPUT_PLACE, "%s", flag ? flag : "");
    } else if (strcmp(rest, "name") == 0) {
        snprintf(ret_text, INPUT_PLACE, "NAME");
    } else if (strncmp(rest, "node", 4) == 0) {
        snprintf(ret_text, INPUT_PLACE, "--node");
    }
    return ret_text;
}

char *input_place(const struct input *in, const char *at, char ret_text[INPUT_PLACE])
{
    static const char head[] = "/docs/";
    size_t head_n = sizeof(head) - 1;
    char *end;

    ret_text[0] = '\0';
    if (strncmp(at, head, head_n) != 0) {
        if (at[0] != '/')
            snprintf(ret_text, INPUT_PLACE, "%s", at + (at[0] == '@'));
        return ret_text;
    }
    unsigned long i = strtoul(at + head_n, &end, 10);
    if (end == at + head_n || (*end && *end != '/') || i >= in->docs.n)
        return ret_text;
    const struct input_doc *doc = &in->docs.v[i];
    const char *rest = *end ? end + 1 : end;
    if (doc->file == NO_FILE)
        return typed_place(rest, ret_text);

    const struct input_file *file = &in->files.v[doc->file];
    char *pointer = mem_printf("%s%s%s", doc->pointer, *rest ? "/" : "", rest);
    unsigned line = yaml_line_of(&file->lines, pointer);
    char path[256];
    path_of(rest, path, sizeof(path));
    int n = line ? snprintf(ret_text, INPUT_PLACE, "%s:%u", file->name, line)
                 : snprintf(ret_text, INPUT_PLACE, "%s", file->name);
    if (*path && n >= 0 && n < INPUT_PLACE)
        snprintf(ret_text + n, INPUT_PLACE - (size_t)n, " (%s)", path);
    free(pointer);
    return ret_text;
}

void input_done(struct input *in)
{
    for (size_t i = 0; i < in->files.n; i++) {
        free(in->files.v[i].name);
        free(in->files.v[i].from);
        yaml_lines_done(&in->files.v[i].lines);
    }
    for (size_t i = 0; i < in->docs.n; i++)
        free(in->docs.v[i].pointer);
    free(in->files.v);
    free(in->docs.v);
    *in = (struct input){0};
}
