/*
 * Checksums that protect the history's files between the exit of noria-history and its next start.
 * RRDtool updates its files in place, so a file has no checksum while it is in use. One thread.
 */
#ifndef NORIA_HISTORY_CHECKSUMS_H
#define NORIA_HISTORY_CHECKSUMS_H

/** Store the checksums of as many files as can be read in a second. */
void checksums_store(const char *folder);

/**
 * Report each file whose checksum has changed although it has no newer values. Then remove the
 * stored checksums.
 */
void checksums_verify(const char *folder, void (*damaged)(const char *path));

#endif
