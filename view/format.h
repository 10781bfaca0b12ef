/*
 * Times, numbers and names as people read them. Pure, apart from the clock.
 */
#ifndef NORIA_VIEW_FORMAT_H
#define NORIA_VIEW_FORMAT_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/** Room for any result of these functions. */
#define FORMAT_SIZE 128

/** A text that a function returns by value, so that several can stand in one call of printf(). */
struct format {
    char text[FORMAT_SIZE];
};

/** A time as RFC 3339 has it, where this command runs: "2026-12-22 09:07:37"; "" if it is none. */
struct format format_moment(const char *time);

/** How long a time is ago: "5 s", "3 min", "2 h 10 min", "4 d 3 h"; "" if it is no time. */
struct format format_age(const char *time);

/** How long it is until a time, likewise, below ten minutes in seconds; "0 s" if it is over. */
struct format format_rest(const char *time);

/** A number with a unit from 10,000 on, by thousands: "9999", "12.3k", "4.5M". */
struct format format_amount(uint64_t number);

/** Octets, with a unit by 1024: "512 B", "12.3 KiB". */
struct format format_octets(uint64_t number);

/** An address with a port: "192.0.2.1:80", "[2001:db8::1]:53". */
struct format format_endpoint(const struct lyd_node *node);

/** What a virtual server serves: "tcp 192.0.2.1:80", "mark 5", "3 addresses". */
struct format format_service(const struct lyd_node *virtual_server);

/** A text as the content of an XML element. @return To be freed; NULL: no memory. */
char *format_xml(const char *text);

/**
 * Write an XML element with a text.
 * @param name With attributes, if it has some.
 * @param text NULL: nothing is written.
 */
void format_element(FILE *out, const char *name, const char *text);

#endif
