/*
 * Text files that end with a line "crc32 XXXXXXXX". Unlike records (record.h), they stay readable
 * for programs that ignore the line: earlier releases, and OpenSSH. Any thread.
 */
#ifndef NORIA_CHECKED_TEXT_H
#define NORIA_CHECKED_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Room for the last line, and for the text of a number, each with a zero byte. */
#define CHECKED_LINE_SIZE sizeof("crc32 01234567\n")
#define CHECKED_NUMBER_SIZE (21 + CHECKED_LINE_SIZE)

/** Make the line that follows a text. */
void checked_text_line(const char *text, size_t length, char line[CHECKED_LINE_SIZE]);

/** Whether a string has such a line. */
bool checked_text_has_line(const char *text);

/** Whether a string has such a line, and the line does not fit the text before it. */
bool checked_text_is_damaged(const char *text);

/** Print a number with its check. @return The length, which is the same for all numbers. */
size_t checked_number_print(uint64_t number, char text[CHECKED_NUMBER_SIZE]);

/**
 * Parse that text, or the line of digits alone that earlier releases wrote.
 * @param text Followed by a zero byte.
 * @param[out] number 0 if the text is damaged.
 * @return false if the text is damaged.
 */
bool checked_number_parse(const char *text, size_t size, uint64_t *number);

/** checked_number_parse() of a file. A missing file has the number 0, and is not damaged. */
bool checked_number_read(int folder, const char *name, uint64_t *number);

/** Overwrite a file in place, which needs no free space; durable on return. @return false with
 * errno. */
bool checked_number_write(int folder, const char *name, uint64_t number);

#endif
