#include "base/alloc.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The process ends after this time even if nobody reads its standard error. */
#define MESSAGE_PATIENCE_MS 1000

static int exit_status = EXIT_FAILURE;

void alloc_set_exit_status(int status)
{
    exit_status = status;
}

void out_of_memory(void)
{
    char line[64];
    struct pollfd output = {.fd = STDERR_FILENO, .events = POLLOUT};
    snprintf(line, sizeof(line), "%.32s: out of memory\n", program_invocation_short_name);
    if (poll(&output, 1, MESSAGE_PATIENCE_MS) > 0)
        (void)!write(STDERR_FILENO, line, strlen(line));
    _exit(exit_status); /* Other threads still use what the handlers of exit(3) would free. */
}

void *allocated(void *pointer)
{
    if (!pointer)
        out_of_memory();
    return pointer;
}

void *xmalloc(size_t size)
{
    return allocated(malloc(size ? size : 1));
}

void *xcalloc(size_t count, size_t size)
{
    return allocated(calloc(count ? count : 1, size));
}

void *xreallocarray(void *array, size_t count, size_t size)
{
    return allocated(reallocarray(array, count ? count : 1, size));
}

void *xmemdup(const void *bytes, size_t size)
{
    void *copy = xmalloc(size);
    return size ? memcpy(copy, bytes, size) : copy;
}

char *xstrdup(const char *string)
{
    return string ? allocated(strdup(string)) : NULL;
}

char *xstrndup(const char *string, size_t length)
{
    return allocated(strndup(string, length));
}

char *xvformat(const char *format, va_list args)
{
    char *string;
    if (vasprintf(&string, format, args) < 0)
        out_of_memory();
    return string;
}

char *xformat(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *string = xvformat(format, args);
    va_end(args);
    return string;
}
