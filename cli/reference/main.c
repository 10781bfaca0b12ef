/*
 * Generate the manual pages noria.conf(5) and noria-alarms(7) from the YANG modules. The build runs
 * this program as:
 *
 *     noria-reference SETTINGS-PAGE ALARMS-PAGE EXAMPLES FOLDERS MODULE-FILE...
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/reference/pages.h"

/*
 * Add the folders of a colon-separated list to libyang's module search path. Skip folders that do
 * not exist, or that the path has already: with libyang 6, it begins with libyang's own folder.
 */
static bool add_folders(struct ly_ctx *ctx, char *list)
{
    for (const char *folder; (folder = strsep(&list, ":"));) {
        const LY_ERR result = access(folder, X_OK) ? LY_SUCCESS : ly_ctx_set_searchdir(ctx, folder);
        if (result && result != LY_EEXIST)
            return false;
    }
    return true;
}

/*
 * Load the given module files and ietf-netconf-acm, which is the only standard module with
 * configuration that the agent serves.
 */
static bool load_modules(struct ly_ctx *ctx, char **files)
{
    static const char *all[] = {"*", NULL};
    bool good = ly_ctx_load_module(ctx, "ietf-netconf-acm", NULL, NULL);
    for (; good && *files; files++) {
        char name[128];
        const char *file = strrchr(*files, '/') ? strrchr(*files, '/') + 1 : *files;
        snprintf(name, sizeof(name), "%.*s", (int)strcspn(file, "."), file);
        good = ly_ctx_load_module(ctx, name, NULL, all);
    }
    return good && !ly_ctx_compile(ctx);
}

/* Close a page that has been written. */
static bool close_page(FILE *out)
{
    const bool good = out && !ferror(out);
    return out && !fclose(out) && good;
}

static bool write_pages(char **paths, const struct ly_ctx *ctx)
{
    FILE *settings = fopen(paths[0], "we"), *alarms = fopen(paths[1], "we");
    bool good = settings && alarms && page_write_settings(settings, ctx, paths[2]) &&
                page_write_alarms(alarms, ctx);
    good = close_page(settings) && good;
    return close_page(alarms) && good;
}

int main(int argc, char **argv)
{
    struct ly_ctx *ctx = NULL;
    ly_log_level(LY_LLERR);
    bool good = argc > 5 &&
                !ly_ctx_new(NULL, LY_CTX_EXPLICIT_COMPILE | LY_CTX_DISABLE_SEARCHDIR_CWD, &ctx) &&
                add_folders(ctx, argv[4]) && load_modules(ctx, argv + 5) &&
                write_pages(argv + 1, ctx);
    ly_ctx_destroy(ctx);
    if (!good)
        fputs("noria-reference: cannot write the pages\n", stderr);
    return good ? EXIT_SUCCESS : EXIT_FAILURE;
}
