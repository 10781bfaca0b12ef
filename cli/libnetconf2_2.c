/*
 * The variant for libnetconf2 version 2. On each connect, that version loads the modules that the
 * server's hello names, and fetches missing ones from the server. This would make each command
 * several times too slow. To prevent it, the library is given the hello from an in-memory file,
 * without the capabilities that name modules.
 */
#include "cli/libnetconf2.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define HELLO_MS 60000
#define HELLO_MOST (1 << 20) /* In bytes. */

static const char end_mark[] = "]]>]]>";

/* Read the server's hello message. The caller frees it. Return NULL if the server sends none. */
static char *read_hello(int in)
{
    struct pollfd input = {.fd = in, .events = POLLIN};
    char *hello = malloc(HELLO_MOST + 1);
    size_t length = 0;
    while (hello && length < HELLO_MOST && poll(&input, 1, HELLO_MS) == 1) {
        ssize_t more = read(in, hello + length, HELLO_MOST - length);
        if (more <= 0)
            break;
        length += (size_t)more;
        hello[length] = '\0';
        if (strstr(hello, end_mark))
            return hello;
    }
    free(hello);
    return NULL;
}

static void cut_modules(char *hello)
{
    static const char begin[] = "<capability>", end[] = "</capability>";
    char *at = hello, *next;
    while ((at = strstr(at, begin)) && (next = strstr(at, end))) {
        size_t length = (size_t)(next - at);
        next += strlen(end);
        if (memmem(at, length, "module=", 7) || memmem(at, length, ":yang-library:", 14))
            memmove(at, next, strlen(next) + 1);
        else
            at = next;
    }
}

/*
 * Read the server's hello, and return an in-memory file that holds it without the module
 * capabilities, positioned at its start. Return -1 on failure.
 */
static int take_hello(int in)
{
    char *hello = read_hello(in);
    int file = hello ? memfd_create("hello", MFD_CLOEXEC) : -1;
    if (hello)
        cut_modules(hello);
    if (file >= 0 && (write(file, hello, strlen(hello)) != (ssize_t)strlen(hello) ||
                      lseek(file, 0, SEEK_SET) != 0)) {
        close(file);
        file = -1;
    }
    free(hello);
    return file;
}

struct nc_session *libnetconf2_connect(int in, int out, struct ly_ctx *ctx)
{
    struct nc_session *session = NULL;
    int hello = take_hello(in), server = fcntl(in, F_DUPFD_CLOEXEC, 0);
    nc_verbosity(NC_VERB_ERROR);
    if (hello >= 0 && server >= 0 && dup3(hello, in, O_CLOEXEC) == in) {
        session = nc_connect_inout(in, out, ctx);
        dup3(server, in, O_CLOEXEC);
    }
    if (hello >= 0)
        close(hello);
    if (server >= 0)
        close(server);
    return session;
}
