/*
 * A queue of an engine's commands, which run one after the other, each with a time limit. All
 * functions and callbacks are on the thread of the event loop.
 *
 *     struct command_queue *queue = command_queue_new();
 *     command_queue_add(queue, "r0", ARGUMENTS("drbdadm", "connect", "r0"));
 *     command_queue_run(&me->runner, queue, &(struct command_callbacks){.done = on_done});
 */
#ifndef NORIA_PROGRAM_QUEUE_H
#define NORIA_PROGRAM_QUEUE_H

#include "agent/program/command.h"
#include "base/log.h"

/** Commands in their order. */
struct command_queue;

/** Why a command failed. Borrowed for the call. */
struct command_fault {
    const char *subject; /**< As it was added; "": the queue itself has failed. */
    const char *text;    /**< One line; never empty. */
    bool missing;        /**< The program is not installed. */
    bool unstarted;      /**< The program did not start, for that or another reason. */
    bool late;           /**< The program did not end in time, so its effect is unknown. */
};

/** The caller of a queue. */
struct command_callbacks {
    /** A command failed. @return Whether the queue goes on. NULL: it ends. */
    bool (*failed)(void *arg, const struct command_fault *fault);
    /** The queue has ended. @param fault What ended it early, or NULL. */
    void (*done)(void *arg, const struct command_fault *fault);
    /** Gets each line that a command prints, before its end is reported. Or NULL. */
    void (*line)(void *arg, const char *line);
    /** Gets the output of each command that has succeeded, in place of line(). Or NULL. */
    void (*output)(void *arg, const char *subject, const char *text);
    void *arg;
    unsigned limit_ms; /**< For each command; 0: the runner's. */
};

/** One subject for which a joined command has failed. */
struct command_failure {
    char *object; /**< The program's name for the subject. Owned. */
    char *text;   /**< The diagnostics, as one line; may be empty. Owned. */
};

/** How an engine's queues run. Set the members above 'first', and zero the rest. */
struct command_runner {
    uv_loop_t *loop;
    struct log_area *area; /**< Failures are logged there. */
    unsigned limit_ms;
    bool errors_only; /**< Discard standard output; else the result's output has both streams. */
    /** Why a program failed, as one line that is not empty. @return To be freed, or NULL. */
    char *(*explain)(const char *name, const struct program_result *result);
    /** For command_queue_join(): find the failures in an output. @return To be freed, or NULL. */
    struct command_failure *(*find_failures)(const char *output, size_t *count);
    /** The subject that a failure's object stands for. NULL: an object is its subject. */
    const char *(*subject_of)(void *arg, const char *object);
    /**
     * Give a command to a program that keeps running; NULL: each command is a new process. The
     * queues then run one at a time, in their order, and the runner must outlive their callbacks.
     * Calls the options' line() for diagnostics, and their done() once, from the loop.
     * @return false for want of memory, descriptors or processes; done() is not called then.
     */
    bool (*feed)(void *arg, const struct program_options *options);
    void *arg;

    struct command_queue *first; /**< The queues that run. */
    bool ended;                  /**< command_runner_end() was called: new queues fail at once. */
};

/** Begin a queue. @return NULL for want of memory, which all the functions below accept. */
struct command_queue *command_queue_new(void);

/**
 * Add a command.
 * @param subject A short name of what the command is about.
 * @param arguments Ended by NULL; copied.
 */
void command_queue_add(struct command_queue *queue, const char *subject,
                       const char *const *arguments);

/** Ignore the exit status of the last command that was added. */
void command_queue_allow_failure(struct command_queue *queue);

/**
 * Add a command that takes many subjects as its last arguments. The subject joins an equal command
 * in the queue, unless a later command has the same subject. Add all commands of one subject before
 * those of the next. The command must be idempotent: after a failure, the subjects at fault are
 * reported one by one, and the command runs again for the others.
 */
void command_queue_join(struct command_queue *queue, const char *subject,
                        const char *const *arguments);

/** Run a queue, and free it. done() is called at once if the queue is empty or incomplete. */
void command_queue_run(struct command_runner *runner, struct command_queue *queue,
                       const struct command_callbacks *callbacks);

/** Free a queue that is not to be run. */
void command_queue_free(struct command_queue *queue);

/** Free an array of failures. */
void command_failures_free(struct command_failure *failures, size_t count);

/** End all queues that run; each done() gets a fault. */
void command_runner_end(struct command_runner *runner);

#endif
