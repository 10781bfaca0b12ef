#include "cli/modules.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/string_match.h"
#include "distribution.h"
#include "view/data.h"

/* The maximum size of a module's file, in bytes. */
#define MODULE_MAX (16 << 20)

static void read_module(const struct lyd_node *node, struct module *module)
{
    size_t features = 0;
    module->name = xstrdup(data_text(node, "name"));
    module->revision = xstrdup(data_text(node, "revision"));
    module->implemented = !strcmp(data_text(node, "conformance-type"), "implement");
    module->features = xcalloc(data_count(node, "feature") + 1, sizeof(*module->features));
    DATA_FOR(node, "feature", feature)
        module->features[features++] = xstrdup(lyd_get_value(feature));
}

enum outcome module_list_read(const struct lyd_node *library, struct module_list *modules,
                              struct error *err)
{
    const char *id = data_text(library, "module-set-id");
    modules->list = xcalloc(data_count(library, "module") + 1, sizeof(*modules->list));
    if (*id)
        modules->id = xstrdup(id);
    DATA_FOR(library, "module", node)
        read_module(node, &modules->list[modules->count++]);
    if (!modules->count)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "The agent does not say which YANG modules it has: access control may hide "
                    "ietf-yang-library from you.");
    return DONE;
}

/*
 * Return whether a module's source has the wanted revision. Only the first revision statement is
 * checked, because YANG lists the newest revision first.
 */
static bool has_revision(const char *text, const char *revision)
{
    for (const char *at = text; (at = strstr(at, "revision")); at++) {
        const char *date = at + strlen("revision");
        date += strspn(date, " \t\n\"'");
        if (isdigit((unsigned char)*date))
            return starts_with(date, revision);
    }
    return !*revision;
}

/*
 * Read NAME.yang from a folder into module->text, if the file has the module's revision.
 * @param name The file's name without ".yang".
 */
static bool find_in(const char *folder, int length, const char *name, struct module *module)
{
    AUTO_FREE char *path = xformat("%.*s/%s.yang", length, folder, name);
    char *text = file_read_at(AT_FDCWD, path, MODULE_MAX, NULL);
    if (text && has_revision(text, module->revision)) {
        module->text = text;
        return true;
    }
    free(text);
    return false;
}

/* Return whether a string from the agent is safe to use as part of a file name. */
static bool is_plain(const char *name)
{
    return *name && *name != '.' && !strchr(name, '/');
}

/*
 * Return the cache folder for the modules of agents with this module-set-id. Each id has its own
 * folder, because another agent can have a different text under the same name and revision.
 * @return The path, which the caller frees, or NULL if there is no usable folder.
 */
static char *cache_folder(const char *id)
{
    const char *base = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    if (!id || !is_plain(id))
        return NULL;
    if (base && *base == '/')
        return xformat("%s/noria/yang/%s", base, id);
    return home && *home == '/' ? xformat("%s/.cache/noria/yang/%s", home, id) : NULL;
}

/* Return "NAME@REVISION", which the caller frees, or NULL if that would not be a safe file name. */
static char *dated_name(const struct module *module)
{
    if (!is_plain(module->name) || strchr(module->revision, '/'))
        return NULL;
    return xformat("%s@%s", module->name, module->revision);
}

bool module_find(struct module *module, const char *id)
{
    AUTO_FREE char *cache = cache_folder(id), *dated = dated_name(module);
    bool found = dated && cache && find_in(cache, (int)strlen(cache), dated, module);
    for (const char *dir = NORIA_STANDARD_YANG_DIRS; dated && *dir && !found;) {
        int length = (int)strcspn(dir, ":");
        found = find_in(dir, length, dated, module) || find_in(dir, length, module->name, module);
        dir += length + (dir[length] == ':');
    }
    return found;
}

/* Create a folder and its parents, like mkdir -p. */
static void make_folder(char *path)
{
    for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        mkdir(path, 0755);
        *slash = '/';
    }
    mkdir(path, 0755);
}

void module_keep(struct module *module, const char *id, const char *text)
{
    AUTO_FREE char *cache = cache_folder(id), *dated = dated_name(module);
    module->text = xstrdup(text);
    if (!cache || !dated)
        return;
    AUTO_FREE char *path = xformat("%s/%s.yang", cache, dated);
    AUTO_FREE char *draft = xformat("%s.%d", path, getpid());
    make_folder(cache);
    FILE *file = fopen(draft, "wxe");
    if (!file)
        return;
    bool whole = fputs(text, file) >= 0;
    if (fclose(file) != 0 || !whole || rename(draft, path) < 0)
        unlink(draft);
}

/* The callback by which libyang gets the source of a module. */
static LY_ERR give_text(const char *name, const char *revision, const char *submodule,
                        const char *submodule_revision, void *arg, LYS_INFORMAT *format,
                        const char **text, void (**free_text)(void *, void *))
{
    const struct module_list *modules = arg;
    if (submodule)
        return LY_ENOTFOUND;
    for (size_t i = 0; i < modules->count; i++) {
        const struct module *module = &modules->list[i];
        if (!strcmp(module->name, name) && (!revision || !strcmp(module->revision, revision))) {
            *format = LYS_IN_YANG;
            *text = module->text;
            *free_text = NULL;
            return *text ? LY_SUCCESS : LY_ENOTFOUND;
        }
    }
    return LY_ENOTFOUND;
}

static bool follows(const char *text, const char *at, const char *word)
{
    const size_t length = strlen(word);
    return (size_t)(at - text) >= length && !memcmp(at - length, word, length);
}

static bool is_chosen(const char *text, enum module_choice choice, const char *name)
{
    if (choice != MODULES_DEFINING)
        return choice == MODULES_ALL || strstr(text, name);
    for (const char *at = text; *name && (at = strstr(at, name)); at++)
        if ((follows(text, at, " container ") || follows(text, at, " list ")) &&
            !strncmp(at + strlen(name), " {", 2))
            return true;
    return false;
}

enum outcome module_list_load(struct module_list *modules, struct ly_ctx *ctx,
                              enum module_choice choice, const char *name, struct error *err)
{
    enum outcome outcome = DONE;
    ly_ctx_set_module_imp_clb(ctx, give_text, modules);
    ly_ctx_set_options(ctx, LY_CTX_EXPLICIT_COMPILE | LY_CTX_DISABLE_SEARCHDIRS);
    for (size_t i = 0; i < modules->count && outcome == DONE; i++) {
        struct module *module = &modules->list[i];
        const char *revision = *module->revision ? module->revision : NULL;
        /* Skip the modules that libyang has built in: it needs its own revisions of them. */
        if (module->implemented && is_chosen(module->text, choice, name) &&
            !ly_ctx_get_module_implemented(ctx, module->name) &&
            !ly_ctx_load_module(ctx, module->name, revision, (const char **)module->features))
            outcome =
                fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read the agent's YANG module %s: %s",
                     module->name, ly_errmsg(ctx));
    }
    if (outcome == DONE && ly_ctx_compile(ctx) != LY_SUCCESS)
        outcome = fail(err, TAG_OPERATION_FAILED, NULL,
                       "The agent's YANG modules do not fit together: %s", ly_errmsg(ctx));
    ly_ctx_unset_options(ctx, LY_CTX_EXPLICIT_COMPILE | LY_CTX_DISABLE_SEARCHDIRS);
    ly_ctx_set_module_imp_clb(ctx, NULL, NULL);
    return outcome;
}

void module_list_free(struct module_list *modules)
{
    for (size_t i = 0; i < modules->count; i++) {
        struct module *module = &modules->list[i];
        for (char **feature = module->features; feature && *feature; feature++)
            free(*feature);
        free(module->features);
        free(module->name);
        free(module->revision);
        free(module->text);
    }
    free(modules->list);
    free(modules->id);
    *modules = (struct module_list){0};
}
