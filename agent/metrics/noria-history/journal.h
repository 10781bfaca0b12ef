/*
 * The journal: samples that are in no file yet, so that they outlive the program.
 *
 * Files are written every few minutes, which is cheap; each sample is appended to the journal at
 * once, which is cheap, too. A new journal is begun with each writing of the files, and the one
 * before is removed when all have been written. One thread.
 */
#ifndef NORIA_HISTORY_JOURNAL_H
#define NORIA_HISTORY_JOURNAL_H

#include "base/text.h"

/** The journal. */
struct journal {
    const char *folder; /**< Borrowed. */
    int fd;             /**< -1: it cannot be written. */
    struct text groups; /**< What a journal begins with. */
    struct text sample; /**< Gathered until it is whole. */
    bool begun;         /**< It has the groups. */
};

/** Open it, after journal_read(). What is there stays. */
void journal_open(struct journal *journal, const char *folder);

/**
 * Hand all lines of the journals to a function, the oldest first. The last sample may be cut.
 * @param damaged Called for a file of which samples are left out for a wrong checksum.
 */
void journal_read(const char *folder, void (*take)(char *line), void (*damaged)(const char *path));

/** Add a line. */
void journal_add(struct journal *journal, const char *line);

/** Write what has been added: a whole sample. */
void journal_write(struct journal *journal);

/** Begin a new journal; the one before stays until journal_drop(). */
void journal_turn(struct journal *journal);

/** Remove the journal before: all of it is in the files. */
void journal_drop(const struct journal *journal);

/** End it. @param whole All of it is in the files: it is removed. */
void journal_close(struct journal *journal, bool whole);

#endif
