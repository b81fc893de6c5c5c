/* main.c: kard-filter, which holds the netlink socket that owns kar's nftables tables, and loads
 * rules over it (docs/adr/0069). */
#include <stdio.h>
#include <string.h>

#include "base/err.h"
#include "base/version.h"
#include "filter/filter.h"

static const char HELP[] =
    "usage: kard-filter [--socket PATH]\n\n"
    "Holds the netlink socket that owns the nftables tables of kar, so that no other program can\n"
    "flush them, also while kard is stopped. See kard-filter(8).\n\n"
    "  --socket PATH     listen on PATH instead of using the sockets from systemd\n"
    "  --load, --check   for kard: run or validate the nftables script on standard input\n"
    "  --version         print the version\n"
    "  --help            print this help\n";

int main(int argc, char **argv)
{
    const char *only = argc == 2 ? argv[1] : "";
    if (argc == 1 || (argc == 3 && strcmp(argv[1], "--socket") == 0))
        return filter_hold(argc == 3 ? argv[2] : NULL);
    if (strcmp(only, "--load") == 0 || strcmp(only, "--check") == 0)
        return filter_load(strcmp(only, "--check") == 0);
    if (strcmp(only, "--version") == 0) {
        fprintf(stdout, "kard-filter %s\n", kar_version);
        return EXIT_DONE;
    }
    bool asked = strcmp(only, "--help") == 0;
    fputs(HELP, asked ? stdout : stderr);
    return asked ? EXIT_DONE : EXIT_USAGE;
}
