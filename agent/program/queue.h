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

#include <sys/queue.h>

#include "agent/program/command.h"
#include "base/log.h"

/** A list of commands that run in order. */
struct command_queue;

/** Why a command failed. The strings are valid only during the callback. */
struct command_fault {
    /** What the command acts on, such as a resource, or "" if the queue itself failed. */
    const char *subject;
    const char *text; /**< One line; never empty. */
    bool missing;     /**< The program is not installed. */
    bool unstarted;   /**< The program could not be started, for whatever reason. */
    bool late;        /**< The program timed out, so its effect is unknown. */
};

/** The callbacks and options for one run of a queue. */
struct command_callbacks {
    /**
     * Called when a command has failed. Return whether the queue continues. If this is NULL, a
     * failure ends the queue.
     */
    bool (*failed)(void *arg, const struct command_fault *fault);
    /** Called when the queue has ended. `fault` is the failure that ended it early, or NULL. */
    void (*done)(void *arg, const struct command_fault *fault);
    /**
     * Called for each line that a command prints, before the command's completion is reported. May
     * be NULL.
     */
    void (*line)(void *arg, const char *line);
    /** Called with the whole output of each successful command, instead of line(). May be NULL. */
    void (*output)(void *arg, const char *subject, const char *text);
    void *arg;
    unsigned limit_ms; /**< The time limit per command. 0 means the runner's limit. */
};

/**
 * A failure of a batched command (command_queue_join()) for one of the objects that the command
 * acts on.
 */
struct command_failure {
    char *object; /**< The object's name as the program prints it. Owned. */
    char *text;   /**< The diagnostics, as one line; may be empty. Owned. */
};

/**
 * The settings and state for running an engine's command queues. Set the fields above `running`,
 * and zero the rest.
 */
struct command_runner {
    uv_loop_t *loop;
    struct log_area *area; /**< The log area for failures. */
    unsigned limit_ms;
    /** Discard standard output. If false, the result's output has both streams. */
    bool errors_only;
    bool unconfined; /**< Run the commands outside the service's sandbox. */
    /** Return why a program failed, as one non-empty line that the caller frees, or NULL. */
    char *(*explain)(const char *name, const struct program_result *result);
    /**
     * Parse the output of a batched command (command_queue_join()) to find the objects for which it
     * failed. Return an array that the caller frees, or NULL.
     */
    struct command_failure *(*find_failures)(const char *output, size_t *count);
    /**
     * Translate an object's name in the program's output into the `subject` given to
     * command_queue_join(). If this callback is NULL, the two names are equal.
     */
    const char *(*subject_of)(void *arg, const char *object);
    /**
     * Pass a command to a long-running program. If this is NULL, each command is a new process. If
     * it is set, the queues run one at a time in order, and the runner must outlive their
     * callbacks.
     *
     * The function must call options->line() for diagnostics, and options->done() once from the
     * event loop.
     * @return false if out of memory, descriptors or processes. done() is then not called.
     */
    bool (*feed)(void *arg, const struct program_options *options);
    void *arg;

    LIST_HEAD(, command_queue) running; /**< The running queues, newest first. */
    bool ended; /**< command_runner_end() was called: new queues fail at once. */
};

/** Create an empty queue. All the functions below also accept NULL. */
struct command_queue *command_queue_new(void);

/**
 * Append a command to the queue.
 * @param subject A short name of what the command acts on, such as a resource.
 * @param arguments A NULL-terminated vector, which is copied.
 */
void command_queue_add(struct command_queue *queue, const char *subject,
                       const char *const *arguments);

/** Ignore the exit status of the last command that was added. */
void command_queue_allow_failure(struct command_queue *queue);

/**
 * Add a batched command: one that takes several subjects (the objects to act on) as its last
 * arguments. If the queue already has a batched command with equal arguments, `subject` is appended
 * to that command, unless this would overtake a later command on `subject`. Add all commands of one
 * subject before those of the next.
 *
 * The command must be idempotent: after a failure, the subjects that failed are reported one by
 * one, and the command runs again for the others.
 */
void command_queue_join(struct command_queue *queue, const char *subject,
                        const char *const *arguments);

/**
 * Run a queue, and free it afterwards. done() is called at once if the queue is empty. If it is
 * NULL, done() gets a fault at once.
 */
void command_queue_run(struct command_runner *runner, struct command_queue *queue,
                       const struct command_callbacks *callbacks);

/** Free a queue that is not to be run. */
void command_queue_free(struct command_queue *queue);

/** Free an array of failures. */
void command_failures_free(struct command_failure *failures, size_t count);

/** Abort all running queues. The callback done() of each queue is called with a fault. */
void command_runner_end(struct command_runner *runner);

#endif
