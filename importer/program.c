/*
 * Find and check the programs on this node that an imported file names.
 */
#include "importer/program.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

/* The default search path of systemd's services. See ExecSearchPath= in systemd.exec(5). */
#define OF_SERVICES "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static char *find_in(const char *path, const char *name)
{
    while (*path) {
        size_t length = strcspn(path, ":");
        AUTO_FREE char *folder = xformat("%.*s", (int)length, path);
        /* Resolve symbolic links in the folder's path, such as /bin to /usr/bin. */
        AUTO_FREE char *real = *folder == '/' ? realpath(folder, NULL) : NULL;
        AUTO_FREE char *file = real ? xformat("%s/%s", real, name) : NULL;
        struct stat state;
        if (file && !stat(file, &state) && S_ISREG(state.st_mode) && !access(file, X_OK))
            return TAKE(file);
        path += length + (path[length] == ':');
    }
    return NULL;
}

char *program_find(const char *name)
{
    const char *path = getenv("PATH");
    char *found = path ? find_in(path, name) : NULL;
    return found ? found : find_in(OF_SERVICES, name);
}

char *program_complete(const char *command)
{
    command += strspn(command, " \t");
    size_t length = strcspn(command, " \t");
    if (memchr(command, '/', length))
        return xstrdup(command);
    AUTO_FREE char *name = xformat("%.*s", (int)length, command);
    AUTO_FREE char *program = *name ? program_find(name) : NULL;
    return program ? xformat("%s%s", program, command + length) : NULL;
}

char *program_find_fault(const char *path)
{
    struct stat state;
    if (*path != '/')
        return NULL;
    if (stat(path, &state))
        return program_is_missing(path) ? xformat("this node has no program %s", path) : NULL;
    return S_ISREG(state.st_mode) && state.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)
               ? NULL
               : xformat("%s is not executable", path);
}

void program_note_fault(struct import *import, struct place place, const char *keyword,
                        const char *command)
{
    AUTO_FREE char *path = xstrndup(command, strcspn(command, " \t"));
    AUTO_FREE char *fault = import->other_node ? NULL : program_find_fault(path);
    if (fault)
        import_left(import, place, "%s: %s; mend that, or the commit is refused", keyword, fault);
}

bool program_is_missing(const char *path)
{
    struct stat state;
    return *path == '/' && stat(path, &state) && (errno == ENOENT || errno == ENOTDIR);
}

/* Checking file permissions. */

struct identity {
    uid_t user;
    gid_t group;
};

/*
 * Return whether is_fault() is true for a file or for any folder above it. Symbolic links are
 * resolved first.
 */
static bool has_on_path(const char *file, struct identity who,
                        bool (*is_fault)(const char *, const struct stat *, struct identity))
{
    AUTO_FREE char *path = realpath(file, NULL);
    bool found = false;
    for (char *end = path ? strchr(path, '\0') : NULL; end && !found; end = strrchr(path, '/')) {
        struct stat state;
        *end = '\0';
        found = !stat(*path ? path : "/", &state) && is_fault(*path ? path : "/", &state, who);
    }
    return found;
}

/*
 * Return whether a user lacks execute permission on a path. Return false if the path has an access
 * control list, because the list may grant what the mode bits do not.
 */
static bool is_closed(const char *path, const struct stat *state, struct identity who)
{
    const mode_t right = state->st_uid == who.user    ? S_IXUSR
                         : state->st_gid == who.group ? S_IXGRP
                                                      : S_IXOTH;
    return !(state->st_mode & right) && getxattr(path, "system.posix_acl_access", NULL, 0) < 0;
}

char *program_find_denial(const char *path, uid_t user, gid_t group)
{
    return user && has_on_path(path, (struct identity){user, group}, is_closed)
               ? xformat("its user may not run %s", path)
               : NULL;
}

static bool is_open_to_others(const char *path, const struct stat *state, struct identity who)
{
    const bool sticky = S_ISDIR(state->st_mode) && state->st_mode & S_ISVTX;
    const mode_t others = state->st_gid != who.group ? S_IWGRP | S_IWOTH : S_IWOTH;
    return state->st_uid != who.user || (!sticky && state->st_mode & others);
}

bool program_is_unprotected(const char *path)
{
    return has_on_path(path, (struct identity){0}, is_open_to_others);
}

bool program_gains_root(const char *path)
{
    struct stat state;
    return !stat(path, &state) && ((!state.st_uid && state.st_mode & S_ISUID) ||
                                   (!state.st_gid && state.st_mode & S_ISGID));
}

static bool has_open_folder(const char *path)
{
    const char *slash = strrchr(path, '/');
    AUTO_FREE char *folder = xformat("%.*s", slash ? (int)(slash + 1 - path) : 0, path);
    return has_on_path(folder, (struct identity){0}, is_open_to_others);
}

char *program_quote(const char *text)
{
    char *word = xmalloc(3 * strlen(text) + sizeof("''")), *to = word;
    if (!*text)
        to = stpcpy(to, "''");
    for (; *text; text++) {
        if (strchr(" \t\"'\\$`&|;<>()*?[]{}!#~", *text))
            *to++ = '\\';
        if (*text == '\n') /* a backslash would remove it */
            to = stpcpy(to, "'\n'");
        else
            *to++ = *text;
    }
    *to = '\0';
    return word;
}

/*
 * If other users can write to a folder on the path, advise copying the program rather than running
 * chown. The folder may be another user's, such as a home directory, and root must not take it
 * over.
 */
char *program_advise_protection(const char *path)
{
    AUTO_FREE char *real = realpath(path, NULL), *word = program_quote(path);
    if (real && (has_open_folder(path) || has_open_folder(real)))
        return program_advise_copy(path, "755");
    if (program_is_unprotected(path))
        return xformat("run 'chown root %s && chmod go-w %s', and import again", word, word);
    return NULL;
}

char *program_advise_copy(const char *path, const char *mode)
{
    AUTO_FREE char *word = program_quote(path);
    const char *slash = strrchr(word, '/');
    return xformat(
        "run 'install -D -m %s %s /etc/noria/%s', name the copy in this line, and import again",
        mode, word, slash ? slash + 1 : word);
}
