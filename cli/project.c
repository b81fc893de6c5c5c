/* project.c: see project.h. */
#include "cli/project.h"

#include <string.h>

#include "base/mem.h"
#include "cli/client_request.h"

enum { DETECT_WAIT_MS = 1000 };

static int refuse(
    const struct cli *c, const char *subject, const char *cause, const char *other, struct err *e)
{
    static const char *const ways_out[] = {
        [PROJECT_FROM_TOKEN] = "ask the operator",
        [PROJECT_FROM_VARIABLE] = "run it as the operator, without KAR_PROJECT",
        [PROJECT_FROM_OPTION] = "run it as the operator, without --project",
    };
    int r = err_set(e, ERR_DENIED, what("%s is not available in project %s", subject, c->project),
        cause,
        fix("%s%s%s", other ? other : "", other ? "; or " : "", ways_out[c->err.project_from]));
    err_detail(e, "project");
    return r;
}

static int check_command(const struct cli *c, struct err *e)
{
    static const enum option_id overrides[] = {O_FORCE, O_PROVISIONAL, O_CONFIRM, O_DETAILS};
    const struct invocation *in = c->invocation;
    const char *subject = what("karctl %s", in->path);

    if (!in->command->in_project)
        return refuse(c, subject,
            "a project manages only its own routers, overlays, firewalls and ports",
            in->command->project_advice, e);
    if (in->command->build == build_why && !argument(in, 1))
        return refuse(c, "karctl why with one argument", "that path leads through the hosts",
            "follow a packet instead: karctl why FROM TO", e);
    if (given(in, O_AT))
        return refuse(c, "--at", "a project cannot read the history", "omit the option", e);
    if (given(in, O_SNIPPET))
        return refuse(
            c, "--for", "it prints the configuration of a host's hypervisor", "omit the option", e);
    for (size_t i = 0; i < ARRAY_LEN(overrides); i++)
        if (given(in, overrides[i]))
            return refuse(c, what("--%s", options[overrides[i]].name),
                "the option overrides checks or holds resources that all projects share",
                "omit the option", e);
    return 0;
}

static int enter(struct cli *c, const char *project, struct err *e)
{
    snprintf(c->project, sizeof(c->project), "%s", project);
    c->out.project = c->err.project = c->project;
    c->out.verbose = false; /* its plans have no operations */
    return check_command(c, e);
}

int project_enter(struct cli *c, struct invocation *in, struct err *e)
{
    bool is_option = given(in, O_PROJECT);
    const char *name = is_option ? given_text(in, O_PROJECT) : c->env_project;

    c->invocation = in;
    if (!name)
        return 0;
    if (!project_name_is_valid(name))
        return err_set(e, ERR_USAGE,
            what("%s is not the name of a project: '%.64s'",
                is_option ? "the value of --project" : "KAR_PROJECT", name),
            PROJECT_NAME_SYNTAX, fix("correct the name"));
    if (!is_option)
        VEC_PUSH(in, ((struct given){.option = &options[O_PROJECT], .text = name}));
    c->project_param = name;
    c->out.project_from = c->err.project_from = is_option ? PROJECT_FROM_OPTION
                                                          : PROJECT_FROM_VARIABLE;
    return enter(c, name, e);
}

int project_enter_by_token(void *ctx, const char *project, struct err *e)
{
    struct cli *c = ctx;

    return c->project_param ? 0 : enter(c, project, e); /* the server refuses another project */
}

int project_detect(struct cli *c, struct client *client, time_ms wait_ms, struct err *e)
{
    if (c->project[0] || !c->servers || c->servers->has_answered)
        return 0;
    return client_request(client, "agent.info", NULL, wait_ms, NULL, e);
}

void project_detect_quietly(struct cli *c)
{
    struct client client;
    struct err e;

    if (!c->remote.urls || cli_client(c, &client, &e) < 0)
        return;
    c->servers->warn = NULL;
    project_detect(c, &client, DETECT_WAIT_MS, &e);
    client_close(&client);
}
