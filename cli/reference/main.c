/*
 * Generate the reference from the models, in the current folder. The build makes the manual pages
 * noria.conf(5) and noria-alarms(7), and tools/reference makes the pages of docs/reference:
 *
 *     noria-reference man EXAMPLES YANG-FOLDER MODULE-FILE...
 *     noria-reference markdown MIB-FOLDERS YANG-FOLDER MODULE-FILE...
 */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/alloc.h"
#include "cli/reference/pages.h"
#include "distribution.h"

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
 * Load the given module files, and two standard modules. ietf-netconf-acm has configuration that
 * the agent serves. The features of ietf-netconf enable operations that our modules augment.
 * @param[out] modules Gets the module of each file.
 */
static bool load_modules(struct ly_ctx *ctx, char **files, const struct lys_module **modules)
{
    static const char *all[] = {"*", NULL};
    bool good = ly_ctx_load_module(ctx, "ietf-netconf-acm", NULL, NULL) &&
                ly_ctx_load_module(ctx, "ietf-netconf", NULL, all);
    for (; good && *files; files++, modules++) {
        const char *file = strrchr(*files, '/') ? strrchr(*files, '/') + 1 : *files;
        AUTO_FREE char *name = xstrndup(file, strcspn(file, "."));
        *modules = ly_ctx_load_module(ctx, name, NULL, all);
        good = *modules;
    }
    return good && !ly_ctx_compile(ctx);
}

/* Create a page in the current folder, or end the program. */
static FILE *open_page(const char *name, const char *extension)
{
    AUTO_FREE char *path = xformat("%s.%s", name, extension);
    FILE *out = fopen(path, "we");
    if (!out)
        err(EXIT_FAILURE, "%s", path);
    return out;
}

/* Close a page that has been written, or end the program. */
static void close_page(FILE *out)
{
    if (ferror(out) || fclose(out))
        err(EXIT_FAILURE, "cannot write a page");
}

static bool write_manual_pages(const struct ly_ctx *ctx, const char *examples)
{
    FILE *settings = open_page("noria.conf", "5"), *alarms = open_page("noria-alarms", "7");
    const bool good =
        page_write_settings(settings, ctx, examples) && page_write_alarms(alarms, ctx);
    close_page(settings);
    close_page(alarms);
    return good;
}

static bool write_markdown(const struct ly_ctx *ctx, const struct lys_module *const *modules,
                           const char *mib_folders)
{
    FILE *index = open_page("README", "md");
    page_write_index(index, modules);
    close_page(index);
    for (; *modules; modules++) {
        FILE *page = open_page((*modules)->name, "md");
        page_write_module(page, *modules);
        close_page(page);
    }
    FILE *alarms = open_page("alarms", "md"), *mib = open_page("mib", "md");
    const bool good = page_write_alarms_markdown(alarms, ctx) && page_write_mib(mib, mib_folders);
    close_page(alarms);
    close_page(mib);
    return good;
}

int main(int argc, char **argv)
{
    const unsigned options =
        LY_CTX_EXPLICIT_COMPILE | LY_CTX_DISABLE_SEARCHDIR_CWD | LY_CTX_SET_PRIV_PARSED;
    AUTO_FREE const struct lys_module **modules = xcalloc((size_t)argc, sizeof(void *));
    char standard[] = NORIA_STANDARD_YANG_DIRS;
    struct ly_ctx *ctx = NULL;
    ly_log_level(LY_LLERR);
    bool good = argc > 4 && !ly_ctx_new(NULL, options, &ctx) && add_folders(ctx, argv[3]) &&
                add_folders(ctx, standard) && load_modules(ctx, argv + 4, modules);
    if (good)
        good = !strcmp(argv[1], "man") ? write_manual_pages(ctx, argv[2])
                                       : write_markdown(ctx, modules, argv[2]);
    ly_ctx_destroy(ctx);
    if (!good)
        fputs("noria-reference: cannot write the pages\n", stderr);
    return good ? EXIT_SUCCESS : EXIT_FAILURE;
}
