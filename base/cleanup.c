#include "base/cleanup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void cleanup_memory(const void *variable)
{
    void *memory;
    memcpy(&memory, variable, sizeof(memory));
    free(memory); /* glibc's free() keeps errno. */
}

void cleanup_descriptor(const int *variable)
{
    const int error = errno;
    if (*variable >= 0)
        close(*variable);
    errno = error;
}

void cleanup_stream(FILE *const *variable)
{
    const int error = errno;
    if (*variable)
        fclose(*variable);
    errno = error;
}

void cleanup_folder(DIR *const *variable)
{
    const int error = errno;
    if (*variable)
        closedir(*variable);
    errno = error;
}
