/*
 * Checksums that protect the history's files between the exit of noria-history and its next start.
 * RRDtool updates its files in place, so a file has no checksum while it is in use. One thread.
 */
#ifndef NORIA_HISTORY_CHECKSUMS_H
#define NORIA_HISTORY_CHECKSUMS_H

/** Store the checksums of as many files as can be read in a second. */
void checksums_store(const char *folder);

/**
 * Verify the RRD files against the stored checksums, and then remove the checksums. Call `damaged`
 * for each file whose checksum has changed even though its time of last update has not advanced.
 */
void checksums_verify(const char *folder, void (*damaged)(const char *path));

#endif
