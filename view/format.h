/*
 * Format times, numbers and names for people to read. The functions are pure, except that they read
 * the clock.
 */
#ifndef NORIA_VIEW_FORMAT_H
#define NORIA_VIEW_FORMAT_H

#include <libyang/libyang.h>
#include <stdint.h>
#include <stdio.h>

/** A buffer size that holds any result of these functions. */
#define FORMAT_SIZE 128

/** A string that is returned by value, so that one call of printf() can use several results. */
struct format {
    char text[FORMAT_SIZE];
};

/**
 * Format an RFC 3339 time as local time, such as "2026-12-22 09:07:37". The result is empty if the
 * time is invalid.
 */
struct format format_moment(const char *time);

/**
 * Format how long ago a time was, such as "5 s", "3 min", "2 h 10 min" or "4 d 3 h". The result is
 * empty if the time is invalid.
 */
struct format format_age(const char *time);

/**
 * Format the time left until a moment, like format_age() but in seconds below ten minutes. The
 * result is "0 s" if the moment has passed.
 */
struct format format_rest(const char *time);

/** Format a number, with a decimal prefix from 10,000 upwards: "9999", "12.3k", "4.5M". */
struct format format_amount(uint64_t number);

/** Format a number of bytes with a binary prefix: "512 B", "12.3 KiB". */
struct format format_octets(uint64_t number);

/** Format a node's leaves "address" and "port": "192.0.2.1:80", "[2001:db8::1]:53". */
struct format format_endpoint(const struct lyd_node *node);

/** Format what a virtual server serves: "tcp 192.0.2.1:80", "mark 5" or "3 addresses". */
struct format format_service(const struct lyd_node *virtual_server);

/**
 * Return the length of a UTF-8 text's first character if it misleads, or else 0. Such a character
 * is invisible, but changes the appearance or position of others, as bidirectional controls do.
 */
size_t format_misleading_length(const char *text);

/**
 * Escape a text for use as the content of an XML element.
 * @return The escaped text, which the caller frees.
 */
char *format_xml(const char *text);

/**
 * Write an XML element with escaped text as its content.
 * @param name The element's name, followed by its attributes if it has any.
 * @param text The content. If it is NULL, nothing is written.
 */
void format_element(FILE *out, const char *name, const char *text);

#endif
