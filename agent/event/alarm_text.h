/*
 * Cleans up the texts of alarms, which come from errors, servers and peers but must be valid in
 * XML. Pure functions.
 */
#ifndef NORIA_EVENT_ALARM_TEXT_H
#define NORIA_EVENT_ALARM_TEXT_H

/** The maximum size of an alarm's text, in bytes. A longer text is cut at a character boundary. */
#define ALARM_TEXT_MAX 1024

/**
 * Turn a text into a valid one-line YANG string (RFC 7950, 9.4), in place. Invalid UTF-8 and
 * characters that XML forbids become "?", and line breaks become spaces.
 */
void alarm_text_clean(char *text);

#endif
