/*
 * libcurl, opened when a check or an e-mail needs it (library.h).
 *
 * It brings twenty more libraries, which take 2 MiB of each process and slow its start. Calls
 * through the table are not checked by the compiler: an option that is a number needs a long.
 */
#ifndef NORIA_LIBCURL_H
#define NORIA_LIBCURL_H

#include <curl/curl.h>

#include "base/library.h"

/* These macros would replace the members of the table. */
#undef curl_easy_getinfo
#undef curl_easy_setopt
#undef curl_multi_setopt

#define LIBCURL_FUNCTIONS(X)                                                                       \
    X(libcurl, curl_easy_cleanup)                                                                  \
    X(libcurl, curl_easy_escape)                                                                   \
    X(libcurl, curl_easy_getinfo)                                                                  \
    X(libcurl, curl_easy_init)                                                                     \
    X(libcurl, curl_easy_pause)                                                                    \
    X(libcurl, curl_easy_perform)                                                                  \
    X(libcurl, curl_easy_setopt)                                                                   \
    X(libcurl, curl_easy_strerror)                                                                 \
    X(libcurl, curl_free)                                                                          \
    X(libcurl, curl_global_init)                                                                   \
    X(libcurl, curl_multi_add_handle)                                                              \
    X(libcurl, curl_multi_assign)                                                                  \
    X(libcurl, curl_multi_cleanup)                                                                 \
    X(libcurl, curl_multi_info_read)                                                               \
    X(libcurl, curl_multi_init)                                                                    \
    X(libcurl, curl_multi_remove_handle)                                                           \
    X(libcurl, curl_multi_setopt)                                                                  \
    X(libcurl, curl_multi_socket_action)                                                           \
    X(libcurl, curl_slist_append)                                                                  \
    X(libcurl, curl_slist_free_all)                                                                \
    X(libcurl, curl_url)                                                                           \
    X(libcurl, curl_url_cleanup)                                                                   \
    X(libcurl, curl_url_get)                                                                       \
    X(libcurl, curl_url_set)

/** The functions; they can be called once libcurl_open() has succeeded. */
extern struct libcurl {
    LIBCURL_FUNCTIONS(LIBRARY_MEMBER)
} libcurl;

/** Open and initialise it, unless that is done. Any thread. Else as library_open(). */
bool libcurl_open(char *error, size_t size);

#endif
