#include "base/libcurl.h"

#include <pthread.h>

#include "distribution.h"

struct libcurl libcurl;

static const struct library_function functions[] = {
    LIBCURL_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};
static struct library library = {
    .file = "libcurl.so.4", .package = NORIA_PACKAGE_LIBCURL, .functions = functions};

bool libcurl_open(char *error, size_t size)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&lock);
    if (!library.open && library_open(&library, error, size))
        libcurl.curl_global_init(CURL_GLOBAL_DEFAULT);
    const bool open = library.open;
    pthread_mutex_unlock(&lock);
    return open;
}
