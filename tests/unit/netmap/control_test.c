/* control_test.c: the netmap back end against recording.txt, which has every request of these tests
 * with the real module's answer:
 *
 *     TYPE "NAME" BODY… -> ERRNO "NAME" BODY…       bodies in 32-bit words, without trailing zeros
 *
 * With `--record FILE` they run against /dev/netmap and write that file: tests/vm/netmap_test.sh
 * does so, with the interfaces tap0 to tap8, veth0 and veth1.7, and compares the two. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/mem.h"
#include "vale/netmap.h"
#include "vale/netmap_abi.h"

enum { LINE_BYTES = 1024 };

static FILE *recording;
static int fd = -1; /* the real device, while recording */
static struct err e;

int __real_ioctl(int device, unsigned long request, struct nm_header *h);
int __wrap_ioctl(int device, unsigned long request, struct nm_header *h);

static void describe(int number, const struct nm_header *h, char ret[LINE_BYTES])
{
    const union nm_body *body = (void *)(uintptr_t)h->body;
    size_t n = body ? ARRAY_LEN(body->words) : 0;
    int at = sprintf(ret, "%d \"%s\"%s", number, h->name, body ? "" : " none");
    while (n > 0 && body->words[n - 1] == 0)
        n--;
    for (size_t i = 0; i < n; i++)
        at += sprintf(ret + at, " %u", body->words[i]);
}

static int replay(const char *asked, struct nm_header *h)
{
    union nm_body *body = (void *)(uintptr_t)h->body;
    char line[LINE_BYTES];
    assert_non_null(fgets(line, sizeof(line), recording));
    char *answer = strstr(line, " -> ");
    *answer++ = '\0';
    assert_string_equal(asked, line);
    int error = atoi(strsep(&answer, "\"") + strlen("->"));
    snprintf(h->name, sizeof(h->name), "%s", strsep(&answer, "\""));
    for (size_t i = 0; body && i < ARRAY_LEN(body->words); i++)
        body->words[i] = (uint32_t)strtoul(answer, &answer, 10);
    return error;
}

static int record(const char *asked, struct nm_header *h)
{
    char answer[LINE_BYTES];
    int error = __real_ioctl(fd, NM_CONTROL, h) < 0 ? errno : 0;
    describe(error, h, answer);
    fprintf(recording, "%s -> %s\n", asked, answer);
    return error;
}

int __wrap_ioctl(int device, unsigned long request, struct nm_header *h)
{
    char asked[LINE_BYTES];
    assert_int_equal(device, fd);
    assert_int_equal(request, 0xc0586997);
    assert_int_equal(h->version, 14);
    describe(h->type, h, asked);
    errno = fd < 0 ? replay(asked, h) : record(asked, h);
    return errno ? -1 : 0;
}

#define DONE(call) assert_int_equal(call, 0)
#define REFUSED(call, code)                                  \
    do {                                                     \
        assert_int_equal(call, -(code));                     \
        assert_true(e.what[0] && e.why[0] && e.fix.text[0]); \
    } while (0)

static void expect_ports(const char *expected)
{
    struct netmap_port *v;
    size_t n;
    char text[LINE_BYTES] = "";
    DONE(netmap_list(fd, &v, &n, &e));
    for (size_t i = 0; i < n; i++)
        sprintf(text + strlen(text), "%s%s:%s", i ? " " : "", v[i].vale, v[i].name);
    free(v);
    assert_string_equal(text, expected);
}

static void interfaces_are_attached_listed_and_detached(void **state)
{
    (void)state;
    expect_ports("");
    DONE(netmap_attach(fd, "fast", "tap0", &e));
    DONE(netmap_attach(fd, "fast", "tap0", &e));
    DONE(netmap_attach(fd, "fast", "veth1.7", &e));
    DONE(netmap_attach(fd, "eleven_long", "veth0", &e));
    REFUSED(netmap_attach(fd, "other", "tap0", &e), ERR_IN_USE);
    REFUSED(netmap_attach(fd, "fast", "missing", &e), ERR_NOT_FOUND);
    struct netmap_port_info info;
    DONE(netmap_port_info(fd, "fast", "tap0", &info, &e));
    assert_true(info.tx_slots == 1024 && info.rx_slots == 1024);
    assert_true(info.tx_rings == 1 && info.rx_rings == 1 && info.memory_bytes > 2048 * 2048);
    expect_ports("fast:tap0 fast:veth1.7 eleven_long:veth0");
    DONE(netmap_detach(fd, "fast", "tap0", &e));
    DONE(netmap_detach(fd, "fast", "tap0", &e));
    expect_ports("fast:veth1.7 eleven_long:veth0");
    DONE(netmap_detach(fd, "fast", "veth1.7", &e));
    DONE(netmap_detach(fd, "eleven_long", "veth0", &e));
    expect_ports("");
}

static void a_persistent_port_is_made_and_deleted(void **state)
{
    (void)state;
    struct netmap_port_info info;
    DONE(netmap_newif(fd, "vm1", 256, &e));
    REFUSED(netmap_newif(fd, "vm1", 256, &e), ERR_NAME_TAKEN);
    REFUSED(netmap_port_info(fd, "fast", "vm1", &info, &e), ERR_NOT_FOUND);
    DONE(netmap_attach(fd, "fast", "vm1", &e));
    REFUSED(netmap_port_info(fd, "fast", "vm1", &info, &e), ERR_KERNEL_LACKS);
    expect_ports("fast:vm1");
    REFUSED(netmap_polling(fd, "fast", "vm1", 0, &e), ERR_KERNEL_LACKS);
    REFUSED(netmap_delif(fd, "vm1", &e), ERR_IN_USE);
    DONE(netmap_detach(fd, "fast", "vm1", &e));
    DONE(netmap_delif(fd, "vm1", &e));
    DONE(netmap_delif(fd, "vm1", &e));
    REFUSED(netmap_delif(fd, "tap0", &e), ERR_NAME_TAKEN);
}

static void polling_is_set_again_and_ends_with_the_port(void **state)
{
    (void)state;
    REFUSED(netmap_polling(fd, "fast", "tap0", 0, &e), ERR_NOT_FOUND);
    DONE(netmap_attach(fd, "fast", "tap0", &e));
    REFUSED(netmap_polling(fd, "fast", "tap0", 100000, &e), ERR_FIELD_RANGE);
    DONE(netmap_polling(fd, "fast", "tap0", 0, &e));
    DONE(netmap_polling(fd, "fast", "tap0", VALE_CPU_ANY, &e));
    DONE(netmap_polling(fd, "fast", "tap0", 0, &e));
    DONE(netmap_polling(fd, "fast", "tap0", 0, &e));
    DONE(netmap_detach(fd, "fast", "tap0", &e));
    expect_ports("");
}

static void the_ninth_switch_is_refused(void **state)
{
    (void)state;
    for (char name[] = "tap0"; name[3] < '8'; name[3]++)
        DONE(netmap_attach(fd, name + 3, name, &e));
    REFUSED(netmap_attach(fd, "8", "tap8", &e), ERR_LIMIT);
    for (char name[] = "tap0"; name[3] < '8'; name[3]++)
        DONE(netmap_detach(fd, name + 3, name, &e));
}

static void bad_names_do_not_reach_the_module(void **state)
{
    (void)state;
    REFUSED(netmap_attach(fd, "a-b", "tap0", &e), ERR_NAME_INVALID);
    REFUSED(netmap_attach(fd, "twelve_chars", "tap0", &e), ERR_NAME_INVALID);
    REFUSED(netmap_attach(fd, "fast", "sixteen_letters_", &e), ERR_NAME_INVALID);
    REFUSED(netmap_detach(fd, "fast", "", &e), ERR_NAME_INVALID);
    REFUSED(netmap_newif(fd, "vale1", 0, &e), ERR_NAME_INVALID);
    REFUSED(netmap_delif(fd, "a:b", &e), ERR_NAME_INVALID);
}

static void an_opened_persistent_port_is_still_found(void **state)
{
    (void)state;
    union nm_body b = {0};
    struct nm_header opening = {NM_API, .type = 1, .name = "valefast:vm2", .body = (uintptr_t)&b};
    b.attach.mode = NM_MODE_ALL_RINGS;
    DONE(netmap_newif(fd, "vm2", 0, &e));
    DONE(netmap_attach(fd, "fast", "vm2", &e));
    DONE(ioctl(fd, NM_CONTROL, &opening));
    DONE(netmap_attach(fd, "fast", "vm2", &e));
    expect_ports(":vm2");
    REFUSED(netmap_detach(fd, "fast", "vm2", &e), ERR_KERNEL);
}

static void the_whole_recording_was_asked_for(void **state)
{
    (void)state;
    assert_int_equal(fgetc(recording), EOF);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(interfaces_are_attached_listed_and_detached),
        cmocka_unit_test(a_persistent_port_is_made_and_deleted),
        cmocka_unit_test(polling_is_set_again_and_ends_with_the_port),
        cmocka_unit_test(the_ninth_switch_is_refused),
        cmocka_unit_test(bad_names_do_not_reach_the_module),
        cmocka_unit_test(an_opened_persistent_port_is_still_found),
        cmocka_unit_test(the_whole_recording_was_asked_for),
    };
    bool real = argc == 3 && strcmp(argv[1], "--record") == 0;
    recording = real ? fopen(argv[2], "w+") : fopen(RECORDING, "r");
    if (!recording || (real && netmap_open(&fd, &e) < 0)) {
        perror(recording ? e.what : "the recording");
        return 1;
    }
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    return fclose(recording) != 0 || failed;
}
