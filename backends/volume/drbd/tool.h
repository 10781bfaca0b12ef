/*
 * Running one program and waiting for it: for the threads of jobs, never the core thread.
 */
#ifndef NORIA_VOLUME_TOOL_H
#define NORIA_VOLUME_TOOL_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

/** Room for the text of a fault, with its zero byte. */
#define VOLUME_FAULT_SIZE 1024

/** A program that is to be run, and what came of it. A plain value. */
struct volume_tool {
    const atomic_bool *hurry; /**< Once it is true, the program has two seconds, and none starts. */
    unsigned limit_ms;        /**< 0: COMMAND_MS. */
    bool outside;             /**< It runs in the node's mount namespace. */
    /**
     * The configuration names it. It may leave a daemon behind, which keeps its output: that goes
     * to a file in memory of a fixed size, since a closed pipe would end the daemon.
     */
    bool configured;
    const char *user; /**< Who runs a configured program; NULL or "": root. */
    bool reads;       /**< Keep its standard output. */

    int status;     /**< Out: its exit status, or -1. */
    char *output;   /**< Out, if it reads and has run: ended by a zero. To be freed. */
    size_t size;    /**< Out: of that output. */
    char text[512]; /**< Out: why it failed, as one line. */
};

/**
 * Run it.
 * @param arguments Ended by NULL.
 * @return Whether it ended with status 0.
 */
bool volume_tool_run(struct volume_tool *tool, const char *const *arguments);

/** The arguments of a program as an array that NULL ends. */
#define VOLUME_ARGUMENTS(...) ((const char *const[]){__VA_ARGS__, NULL})

/** Write the text of a fault. @return false, so that a function can end with it. */
bool volume_fail(char fault[VOLUME_FAULT_SIZE], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
