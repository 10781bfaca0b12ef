/*
 * Comparing Heartbeat's files with those of the other nodes.
 */
#ifndef NORIA_HEARTBEAT_FILES_H
#define NORIA_HEARTBEAT_FILES_H

/**
 * Report which files differ between the nodes, for as long as Heartbeat runs. At least every 10 s,
 * print a line with the word "files" and their names.
 * @return The program's exit status: 1 if Heartbeat is not running or ha.cf lacks the line "apiauth
 *     noria uid=root", and 2 once the connection is lost.
 */
int files_follow(void);

#endif
