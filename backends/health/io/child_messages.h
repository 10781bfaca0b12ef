/*
 * The messages (ipc.h) between the agent and its child process noria-checks.
 *
 * The agent gives a number to each check and to each run of a check, so that it can recognise a
 * result that comes too late.
 */
#ifndef NORIA_HEALTH_CHILD_MESSAGES_H
#define NORIA_HEALTH_CHILD_MESSAGES_H

/** The kinds of messages. Each message carries a number and a list of texts. */
enum child_message {
    /**
     * Define a check. The message's number identifies the check. The texts are:
     * - the checker's name, the address and the port
     * - the source address and port (or ""), and the interface (or "")
     * - the timeout in milliseconds
     * - the milliseconds by which an unchanged, non-urgent result may be delayed for batching
     * - the checker's YANG container as XML
     * - check_job.secrets, or ""
     */
    CHILD_CHECK = 1,
    CHILD_FORGET, /**< Remove the check with the message's number. */
    CHILD_CANCEL, /**< Cancel the run of the check with the message's number. */
    /**
     * Run checks. Each text is "CHECK RUN AWAITED": the check's number, the run's number, and 1 if
     * the result must be sent at once, or else 0.
     */
    CHILD_RUN,
    /**
     * Results from noria-checks. Each run has two texts: CHILD_RESULT_FORMAT, and the error message
     * or "".
     */
    CHILD_RESULTS,
    /**
     * Begin the new content of a file (pem_file.h). The text is the path. The number is the errno
     * of the reading, or 0.
     */
    CHILD_FILE,
    CHILD_FILE_PART,   /**< The texts are a path, and more of that file's content in hexadecimal. */
    CHILD_FILE_FORGET, /**< The text is the path of a file that no check needs any more. */
};

/**
 * The fields of a result: check number, run number, enum check_ending, weight, weight adjustment,
 * duration in microseconds, and bits of enum child_flag.
 */
#define CHILD_RESULT_FORMAT "%u %u %d %d %d %llu %d"
#define CHILD_RESULT_FIELDS 7

/** What follows these fields after a handshake: a struct check_certificate. */
#define CHILD_CERTIFICATE_FORMAT " %lld %lld %u"

/** The most bytes of a file in one message. */
#define CHILD_PART_MAX 16384

/** The flags in the result of a run. */
enum child_flag {
    CHILD_UNHEARD = 1, /**< The value of check_job.unheard. */
    CHILD_REFUSED = 2, /**< The value of check_job.refused. */
    CHILD_CROWDED = 4, /**< check_crowded() was called. */
    CHILD_HAS_ERROR = 8,
    CHILD_REASON = 16, /**< The flags also hold check_job.reason, multiplied by this. */
};

#endif
