/*
 * Programs of this node that a file names.
 */
#include "importer/program.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* systemd.exec(5), ExecSearchPath= */
#define OF_SERVICES "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static char *find_in(const char *path, const char *name)
{
    while (*path) {
        size_t length = strcspn(path, ":");
        char *folder = import_text("%.*s", (int)length, path);
        /* The folder itself, where there is a link to it: /bin is one to /usr/bin. */
        char *real = *folder == '/' ? realpath(folder, NULL) : NULL;
        char *file = real ? import_text("%s/%s", real, name) : NULL;
        struct stat state;
        bool found = file && !stat(file, &state) && S_ISREG(state.st_mode) && !access(file, X_OK);
        free(folder);
        free(real);
        if (found)
            return file;
        free(file);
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
        return import_text("%s", command);
    char *name = import_text("%.*s", (int)length, command);
    char *program = *name ? program_find(name) : NULL;
    char *complete = program ? import_text("%s%s", program, command + length) : NULL;
    free(program);
    free(name);
    return complete;
}

char *program_find_fault(const char *path)
{
    struct stat state;
    if (*path != '/')
        return NULL;
    if (stat(path, &state))
        return errno == ENOENT || errno == ENOTDIR
                   ? import_text("this node has no program %s", path)
                   : NULL;
    return S_ISREG(state.st_mode) && state.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)
               ? NULL
               : import_text("%s is not executable", path);
}

void program_note_fault(struct import *import, struct place place, const char *keyword,
                        const char *command)
{
    char *path = import_text("%.*s", (int)strcspn(command, " \t"), command);
    char *fault = import->other_node ? NULL : program_find_fault(path);
    if (fault)
        import_left(import, place, "%s: %s; mend that, or the commit is refused", keyword, fault);
    free(fault);
    free(path);
}
