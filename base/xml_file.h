/*
 * Read XML files as people and other programs write them. They may have a byte-order mark, an
 * encoding other than UTF-8, and comments anywhere (XML 1.0, 4.3.3 and 2.5). Pure functions.
 */
#ifndef NORIA_XML_FILE_H
#define NORIA_XML_FILE_H

#include <stddef.h>

#include "base/outcome.h"

#define XML_ENCODING_SIZE 41

/**
 * Return a file's encoding (XML 1.0, appendix F). It is detected from the byte-order mark or the
 * first "<", or else taken from the XML declaration.
 * @param octets The content, followed by a zero byte.
 * @param room The buffer for a name from the declaration.
 */
const char *xml_file_encoding(const char *octets, size_t size, char room[XML_ENCODING_SIZE]);

/**
 * Convert a file's content into XML that libyang can parse: UTF-8 without byte-order mark, XML
 * declaration, comments and processing instructions.
 * @param octets The content. It must be followed by a zero byte, which `size` does not count.
 * @param[out] xml The caller frees it. NULL unless the outcome is DONE.
 * @return REFUSED if the file is not in the encoding that it declares, or is not text.
 */
enum outcome xml_file_read(const char *octets, size_t size, char **xml, struct error *err);

#endif
