/*
 * The commands that `drbdadm -d` prints in place of running them: one in each line, with a blank
 * between words and a backslash before a blank or a backslash within one. Pure; any thread.
 */
#ifndef NORIA_VOLUME_SCRIPT_H
#define NORIA_VOLUME_SCRIPT_H

#include <stdbool.h>
#include <stddef.h>

/** Such commands. A plain value of its owner. */
struct drbd_script {
    /** Each is ended by NULL, begins with "drbdsetup" or "drbdmeta", and has two more words. */
    char ***commands;
    size_t count, room;
};

/**
 * Parse the commands.
 * @param text Cut into pieces, to which the script points.
 * @return false, with an empty script: a line is no such command, or there is no memory.
 */
bool drbd_script_read(char *text, struct drbd_script *script);

/** Free what a script owns, and empty it. */
void drbd_script_free(struct drbd_script *script);

#endif
