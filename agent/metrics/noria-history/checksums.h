/*
 * Checksums of the history's files, from the end of noria-history to its next start. RRDtool
 * changes its files in place, so a file in use has no checksum. One thread.
 */
#ifndef NORIA_HISTORY_CHECKSUMS_H
#define NORIA_HISTORY_CHECKSUMS_H

/** Store the checksums of as many files as can be read in a second. */
void checksums_store(const char *folder);

/** Report each file that has changed without getting new values, and remove the checksums. */
void checksums_verify(const char *folder, void (*damaged)(const char *path));

#endif
