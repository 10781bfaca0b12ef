/*
 * noria-checks YANG-DIRS: the unprivileged process that runs, for noriad, the health checks that
 * parse data from servers (backends/health/child.h).
 *
 * The agent starts it with a message socket as standard input. When the agent exits, the socket
 * closes, and this process exits too.
 */
#include <errno.h>
#include <fcntl.h>
#include <libyang/libyang.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/schema/one_form.h"
#include "agent/schema/schema.h"
#include "backends/health/io/tls_settings.h"
#include "backends/health/noria-checks/runner.h"
#include "base/descriptor_limit.h"
#include "base/memory.h"
#include "base/sandbox.h"

/* Load the YANG modules that define checks, from a colon-separated list of folders. */
static struct ly_ctx *load_models(char *folders)
{
    struct ly_ctx *models = NULL;
    char *rest = NULL;
    ly_log_level(LY_LLERR);
    if (ly_ctx_new(NULL, LY_CTX_DISABLE_SEARCHDIR_CWD | LY_CTX_NO_YANGLIBRARY, &models))
        return NULL;
    for (char *one = strtok_r(folders, ":", &rest); one; one = strtok_r(NULL, ":", &rest))
        if (!access(one, X_OK)) /* libyang would log an error for a missing folder */
            ly_ctx_set_searchdir(models, one);
    if (ly_ctx_load_module(models, "noria-health", NULL, NULL)) {
        schema_use_one_form(models);
        return models;
    }
    ly_ctx_destroy(models);
    return NULL;
}

int main(int argc, char **argv)
{
    signal(SIGPIPE, SIG_IGN);
    if (argc != 2) {
        fprintf(stderr, "noria-checks is started by noriad.\n");
        return 2;
    }
    struct ly_ctx *models = load_models(argv[1]);
    if (!models) {
        fprintf(stderr, "cannot load the module noria-health from %s\n", argv[1]);
        return 1;
    }
    /* libmariadb would parse the system's authorities for each connection without verification. */
    setenv("SSL_CERT_FILE", TLS_NO_FILE, 1);
    descriptor_limit_raise();
    memory_set_up();
    if (!sandbox_enter(SANDBOX_CONNECTIONS)) {
        fprintf(stderr, "cannot give up its rights: %s\n", strerror(errno));
        return 1;
    }
    return runner_run(models, STDIN_FILENO);
}
