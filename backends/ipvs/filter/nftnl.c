#include "backends/ipvs/filter/nftnl.h"

#include "distribution.h"

struct libnftnl libnftnl;

static const struct library_function functions[] = {NFTNL_FUNCTIONS(LIBRARY_FUNCTION){NULL, NULL}};

static struct library library = {
    .file = "libnftnl.so.11", .package = NORIA_PACKAGE_LIBNFTNL, .functions = functions};

bool filter_open_library(char *error, size_t size)
{
    return library_open(&library, error, size);
}
