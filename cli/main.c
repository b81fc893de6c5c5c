/* main.c: the process: its streams, its terminal, its environment. */
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/version.h"
#include "cli/browser.h"
#include "cli/cli.h"
#include "cli/login.h"

/* ✓ needs a terminal that shows it; without a word about it, ASCII is safe. */
static bool locale_is_utf8(void)
{
    static const char *const names[] = {"LC_ALL", "LC_CTYPE", "LANG"};

    for (size_t i = 0; i < 3; i++) {
        const char *v = getenv(names[i]);
        if (v && *v)
            return strcasestr(v, "utf-8") || strcasestr(v, "utf8");
    }
    return false;
}

static bool is_dumb(void)
{
    const char *term = getenv("TERM");
    return !term || !*term || strcmp(term, "dumb") == 0;
}

static struct screen screen_of(FILE *f)
{
    struct screen s = {.f = f, .is_terminal = isatty(fileno(f)) == 1, .utf8 = locale_is_utf8()};
    struct winsize size;

    if (s.is_terminal && ioctl(fileno(f), TIOCGWINSZ, &size) == 0) {
        s.columns = size.ws_col;
        s.lines = size.ws_row;
    }
    s.moves = s.is_terminal && !is_dumb();
    s.now = clock_wall();
    return s;
}

static const char *editor_of_operator(void)
{
    const char *visual = getenv("VISUAL"), *editor = getenv("EDITOR");
    if (visual && *visual)
        return visual;
    if (editor && *editor)
        return editor;
    return isatty(STDIN_FILENO) == 1 ? "vi" : NULL; /* it would wait for somebody for ever */
}

/* An empty variable counts as unset. */
static const char *variable(const char *name)
{
    const char *value = getenv(name);
    return value && *value ? value : NULL;
}

int main(int argc, char **argv)
{
    struct cli c = {.in = stdin, .out = screen_of(stdout), .err = screen_of(stderr)};
    const char *no_color = getenv("NO_COLOR");

    signal(SIGPIPE, SIG_IGN); /* `karctl watch | head` ends quietly, see cmd_watch.c */
    c.version = kar_version;
    c.in_terminal = isatty(STDIN_FILENO) == 1;
    c.no_color = (no_color && *no_color) || is_dumb();
    c.env_socket = getenv("KARD_SOCKET");
    c.env_root = getenv("KARD_ROOT");
    c.remote = (struct server_options){.urls = variable("KAR_SERVER"),
        .token_file = variable("KAR_TOKEN_FILE"),
        .token = variable("KAR_TOKEN"),
        .ca_file = variable("KAR_CA_FILE")};
    c.env_project = variable("KAR_PROJECT");
    c.login = login_find;
    c.browse = browser_open;
    c.editor = editor_of_operator();
    if (geteuid() == 0)
        c.typed_by = getenv("SUDO_USER") ? getenv("SUDO_USER") : getenv("DOAS_USER");
    return cli_run(&c, argc, argv);
}
