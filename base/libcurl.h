/*
 * libcurl, which is loaded only when a health check or an e-mail needs it (library.h).
 *
 * libcurl pulls in twenty more libraries, which cost each process 2 MiB and slow its start. Its
 * functions are called through pointers, so the compiler does not check the types of options. Take
 * care to pass a numeric option as a long.
 */
#ifndef NORIA_LIBCURL_H
#define NORIA_LIBCURL_H

#include <curl/curl.h>

#include "base/library.h"

/* libcurl defines these names as macros, which would clash with the fields of struct libcurl. */
#undef curl_easy_getinfo
#undef curl_easy_setopt

#define LIBCURL_FUNCTIONS(X)                                                                       \
    X(libcurl, curl_easy_cleanup)                                                                  \
    X(libcurl, curl_easy_duphandle)                                                                \
    X(libcurl, curl_easy_escape)                                                                   \
    X(libcurl, curl_easy_getinfo)                                                                  \
    X(libcurl, curl_easy_init)                                                                     \
    X(libcurl, curl_easy_perform)                                                                  \
    X(libcurl, curl_easy_setopt)                                                                   \
    X(libcurl, curl_easy_strerror)                                                                 \
    X(libcurl, curl_free)                                                                          \
    X(libcurl, curl_global_init)                                                                   \
    X(libcurl, curl_slist_append)                                                                  \
    X(libcurl, curl_slist_free_all)                                                                \
    X(libcurl, curl_url)                                                                           \
    X(libcurl, curl_url_cleanup)                                                                   \
    X(libcurl, curl_url_get)                                                                       \
    X(libcurl, curl_url_set)

/** The table of libcurl's functions. They can be called once libcurl_open() has succeeded. */
extern struct libcurl {
    LIBCURL_FUNCTIONS(LIBRARY_MEMBER)
} libcurl;

/**
 * Load and initialise libcurl, unless that is already done. `error` and the result are as for
 * library_open(). Any thread.
 */
bool libcurl_open(char *error, size_t size);

#endif
