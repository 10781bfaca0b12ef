/*
 * Decides whether an errno is the fault of the server (or the path to it), or of this node.
 */
#include <errno.h>
#include <string.h>

#include "backends/health/io/check.h"

static bool is_ours(int error)
{
    switch (error) {
    case EMFILE:
    case ENFILE:
    case ENOBUFS:
    case ENOMEM:
    case EAGAIN:
    case EADDRNOTAVAIL:
    case EADDRINUSE:
    case EPERM:
    case EACCES:
    case ENODEV:
        return true;
    default:
        return false;
    }
}

void check_end_errno(struct check_job *job, const char *what, int error)
{
    if (error == EMFILE || error == ENFILE)
        check_crowded(job);
    check_end(job, is_ours(error) ? CHECK_UNABLE : CHECK_FAILED, CHECK_WEIGHT_NONE, "%s: %s", what,
              strerror(error));
}

/*
 * These errors are local. Linux returns EADDRNOTAVAIL (TCP) or EAGAIN (UDP) if no source port is
 * free, EADDRINUSE if the configured port is in use, and ENODEV if the interface has disappeared
 * since bind(2).
 */
bool check_network_is_ours(int error)
{
    switch (error) {
    case ENOMEM:
    case EAGAIN:
    case EADDRNOTAVAIL:
    case EADDRINUSE:
    case ENODEV:
        return true;
    default:
        return false;
    }
}

/* Return a hint at the cause of an errno whose standard text is no help, or "". */
static const char *reason_of(int error)
{
    switch (error) {
    case EPERM:
        return " (a packet filter of this node drops it)";
    case EACCES:
        return " (a route of this node, a router or the server prohibits it)";
    case EINVAL:
        return " (is there a blackhole route on this node?)";
    case ENOBUFS:
        return " (traffic control of this node drops it)";
    default:
        return "";
    }
}

static enum reason classify(const char *what, int error)
{
    switch (error) {
    case ECONNREFUSED:
        return REASON_REFUSED;
    case EHOSTUNREACH:
    case EHOSTDOWN:
    case ENETUNREACH:
    case ENETDOWN:
    case EINVAL:
        return REASON_HOST_GONE;
    case ECONNRESET:
    case EPIPE:
        return REASON_WRONG_ANSWER;
    case ETIMEDOUT:
        return strcmp(what, "connect") ? REASON_NO_ANSWER : REASON_UNREACHED;
    default:
        return REASON_UNREACHED;
    }
}

void check_end_network(struct check_job *job, const char *what, int error)
{
    job->reason = classify(what, error);
    job->refused = error == ECONNREFUSED;
    job->unheard = error == EHOSTUNREACH || error == ENETUNREACH || error == ETIMEDOUT ||
                   error == EPERM || error == ENOBUFS || error == EINVAL;
    check_end(job, check_network_is_ours(error) ? CHECK_UNABLE : CHECK_FAILED, CHECK_WEIGHT_NONE,
              "%s: %s%s", what, strerror(error), reason_of(error));
}
