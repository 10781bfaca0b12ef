/*
 * What an engine may do as root: the programs that it starts and signals, and the files that it
 * writes. An engine lists them in backends/NAME/grants.c, which is linked into noria-root and so
 * includes nothing of the agent.
 *
 * Constant data, for any thread.
 */
#ifndef NORIA_PRIVILEGE_GRANTS_H
#define NORIA_PRIVILEGE_GRANTS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/** A program that the agent starts by itself. */
struct granted_program {
    const char *name;       /**< A path, or a name that is found by PATH. NULL ends a list. */
    bool companion;         /**< It comes with the agent, and is found beside it. */
    bool daemon;            /**< It gets signals, whoever has started it. */
    bool blocks_sigpipe;    /**< The program would die of SIGPIPE outside systemd. */
    const char *options[3]; /**< It starts another granted program, which follows these. */
};

/** Files that the agent writes, renames and removes. */
struct granted_file {
    const char *pattern;               /**< As of fnmatch(3), without hidden files; or NULL. */
    bool (*matches)(const char *path); /**< For files that no pattern describes; or NULL. */
    mode_t mode;                       /**< 0 ends a list. */
    const char *folder;                /**< Is made if it is missing; or NULL. */
};

/** The grants of one engine. Each list may be NULL. */
struct grants {
    const struct granted_program *programs;
    const struct granted_file *files;
};

/** Those of the engines of this build, ended by NULL (backends/registry.cmake). */
extern const struct grants *const grants_registry[];

#endif
