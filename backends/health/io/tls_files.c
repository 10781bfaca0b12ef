#include "backends/health/io/tls_files.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/offload.h"
#include "base/path_probe.h"

#define FILES_MAX 3

struct tls_files {
    char *paths[FILES_MAX];
    size_t count, answered;
    struct offload *probe;
    struct check_job *job;
};

static bool names_file(const struct lyd_node *node)
{
    const char *name = LYD_NAME(node);
    return !strcmp(name, "ca-file") || !strcmp(name, "certificate-file") ||
           !strcmp(name, "key-file");
}

struct tls_files *tls_files_new(const struct lyd_node *config)
{
    const struct lyd_node *node;
    struct tls_files files = {0};
    LYD_TREE_DFS_BEGIN(config, node)
    {
        if (names_file(node) && files.count < FILES_MAX)
            files.paths[files.count++] = xstrdup(lyd_get_value(node));
        LYD_TREE_DFS_END(config, node);
    }
    return files.count ? xmemdup(&files, sizeof(files)) : NULL;
}

static void on_answer(void *arg, const void *unused);

static void probe_next(struct tls_files *files)
{
    const struct offload_call call = {.subject = files->paths[files->answered],
                                      .function = path_probe};
    files->probe = offload_start(files->job->loop, &call, on_answer, files);
    if (!files->probe)
        check_end_errno(files->job, "open", errno);
}

static void on_answer(void *arg, const void *unused)
{
    struct tls_files *files = arg;
    files->probe = NULL;
    if (++files->answered < files->count)
        probe_next(files);
    else
        files->job->checker->start(files->job);
}

void tls_files_start(struct tls_files *files, struct check_job *job)
{
    if (!files) {
        job->checker->start(job);
        return;
    }
    files->job = job;
    files->answered = 0;
    probe_next(files);
}

const char *tls_files_cancel(struct tls_files *files)
{
    if (!files || !files->probe)
        return NULL;
    offload_cancel(files->probe);
    files->probe = NULL;
    return files->paths[files->answered];
}

void tls_files_free(struct tls_files *files)
{
    for (size_t i = 0; files && i < files->count; i++)
        free(files->paths[i]);
    free(files);
}
