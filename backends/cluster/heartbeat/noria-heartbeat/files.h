/*
 * Comparing Heartbeat's files with those of the other nodes.
 */
#ifndef NORIA_HEARTBEAT_FILES_H
#define NORIA_HEARTBEAT_FILES_H

/**
 * Tell which files differ, for as long as Heartbeat runs: a line "files" with their names, at least
 * every 10 s.
 * @return Exit status of the program: 1 if ha.cf lacks a line "apiauth noria uid=root", or
 * Heartbeat does not run; 2 once the connection is lost.
 */
int files_follow(void);

#endif
