/*
 * The journal holds the samples that are not in an RRD file yet, so that they survive an exit of
 * the program.
 *
 * The RRD files are flushed only every few minutes, and each sample is appended to the journal at
 * once; both are cheap. Each flush of the RRD files starts a new journal file. The previous journal
 * file is removed when a flush has written everything. One thread.
 */
#ifndef NORIA_HISTORY_JOURNAL_H
#define NORIA_HISTORY_JOURNAL_H

#include "base/text.h"

/** The journal. */
struct journal {
    const char *folder; /**< Borrowed. */
    int fd;             /**< -1 if the journal cannot be written. */
    /**
     * The "group" requests, which name the metrics of later samples. Every journal file begins with
     * them.
     */
    struct text groups;
    struct text sample; /**< The lines of the current sample, buffered until it is complete. */
    bool begun;         /**< The text in `groups` has been written to the current file. */
    size_t count;       /**< The number of samples since the current file was started. */
};

/** Open the journal for appending, keeping its contents. Call it after journal_read(). */
void journal_open(struct journal *journal, const char *folder);

/**
 * Pass each line of the journal files to a function, oldest first. The last sample may be
 * incomplete.
 * @param damaged Called for each file in which samples are skipped because of a wrong checksum.
 * @return The number of samples in the current file.
 */
size_t journal_read(const char *folder, void (*take)(char *line),
                    void (*damaged)(const char *path));

/** Add a line to the buffered sample. */
void journal_add(struct journal *journal, const char *line);

/** Write the buffered lines, which must form a complete sample. */
void journal_write(struct journal *journal);

/**
 * Start a new journal file. The previous file stays until journal_drop(), or until a later turn
 * replaces it.
 * @param kept While a previous file exists, nothing is done until the current file has this many
 *     samples. The journal thus keeps that many unwritten samples, and grows to about twice that.
 */
void journal_turn(struct journal *journal, size_t kept);

/** Remove the previous journal file, after its samples have been written to the RRD files. */
void journal_drop(const struct journal *journal);

/**
 * Close the journal.
 * @param whole True if all its samples are in the RRD files. The journal is then removed.
 */
void journal_close(struct journal *journal, bool whole);

#endif
