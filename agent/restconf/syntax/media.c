#include "agent/restconf/syntax/media.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

#define BLANKS " \t"

/* The first two entries must be in the order of enum format, for media_name(). */
static const struct media types[] = {
    {"application/yang-data+json", FORMAT_JSON, false},
    {"application/yang-data+xml", FORMAT_XML, false},
    {"application/yang-patch+json", FORMAT_JSON, true},
    {"application/yang-patch+xml", FORMAT_XML, true},
    {"application/json", FORMAT_JSON, false},
    {"application/xml", FORMAT_XML, false},
};

const char *media_name(enum format format)
{
    return types[format].name;
}

static bool names(const char *text, const char *name)
{
    text += strspn(text, BLANKS);
    return strcspn(text, BLANKS ";,") == strlen(name) && !strncasecmp(text, name, strlen(name));
}

const struct media *media_find(const char *header)
{
    for (size_t i = 0; i < COUNT(types); i++)
        if (names(header, types[i].name))
            return &types[i];
    return NULL;
}

/* Return the weight (the parameter q) of one media range in an Accept header (RFC 7231, 5.3.1). */
static double weight_of(const char *range)
{
    for (range += strcspn(range, ";,"); *range == ';'; range += strcspn(range, ";,")) {
        range += 1 + strspn(range + 1, BLANKS);
        if (!strncasecmp(range, "q=", 2))
            return strtod(range + 2, NULL);
    }
    return 1;
}

bool media_choose(const char *accept, enum format *format)
{
    double named[] = {[FORMAT_JSON] = -1, [FORMAT_XML] = -1}, any = *accept ? 0 : 1;
    for (const char *range = accept; *range; range += *range == ',') {
        const struct media *type = media_find(range);
        const double weight = weight_of(range);
        if (type && weight > named[type->format])
            named[type->format] = weight;
        else if (names(range, "*/*") || names(range, "application/*"))
            any = weight;
        range += strcspn(range, ",");
    }
    /*
     * With equal weights, prefer a type that is named explicitly to one that only a wildcard
     * covers.
     */
    const double json = named[FORMAT_JSON] < 0 ? any * 0.9999 : named[FORMAT_JSON];
    const double xml = named[FORMAT_XML] < 0 ? any * 0.9999 : named[FORMAT_XML];
    if (json != xml)
        *format = json > xml ? FORMAT_JSON : FORMAT_XML;
    return json > 0 || xml > 0;
}
