/*
 * Programs that are named without a folder.
 */
#include "importer/program.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "importer/import.h"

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
