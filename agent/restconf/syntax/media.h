/*
 * Media types (RFC 8040, 5.2; RFC 8072, 2). Pure.
 */
#ifndef NORIA_RESTCONF_MEDIA_H
#define NORIA_RESTCONF_MEDIA_H

#include <stdbool.h>

/** How data are written. */
enum format { FORMAT_JSON, FORMAT_XML };

/** A media type that the server has. */
struct media {
    const char *name;
    enum format format;
    bool patch; /**< It is a YANG Patch. */
};

/** The type of data in a format. Static. */
const char *media_name(enum format format);

/** The type that a Content-Type names. @return Static; NULL: another one. */
const struct media *media_find(const char *header);

/**
 * Choose the format of an answer by the header Accept.
 * @param[in,out] format The one that is taken where the client has no preference.
 * @return false: the client takes neither.
 */
bool media_choose(const char *accept, enum format *format);

#endif
