/*
 * The interface between the health check engine and the checkers. Each checker implements one way
 * to test a server. It has its own file, and registry.c lists it.
 *
 * The engine passes a checker its configuration once (parse), and then starts runs repeatedly
 * (start). A checker works on an event loop and must never block: sockets are non-blocking and
 * watched by the poller (poller.h). A run ends with exactly one call of check_end(), at once or
 * later from the event loop. Before that, the engine may end the run with cancel(), if it has timed
 * out or its result is not needed. In both cases the run must have closed all that it opened.
 *
 * A checker that lets a library speak its protocol does so on a thread (blocking.h).
 *
 * The engine handles the timeout. For its message, a checker keeps job->phase up to date
 * ("connecting", "waiting for the greeting"). The phase is a static string that fits after "timed
 * out while".
 *
 * A new checker needs a container of its name in the choice 'type' of noria-health.yang, a file
 * with a struct checker, a line in registry.c, and a row in tests/system/test_health_hangs.py.
 */
#ifndef NORIA_HEALTH_CHECK_H
#define NORIA_HEALTH_CHECK_H

#include <libyang/libyang.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdint.h>
#include <uv.h>

#include "backends/health/model/reason.h"
#include "base/ip_address.h"
#include "base/library.h"
#include "base/outcome.h"

struct health_poller;
struct silences;
struct check_job;

/** The buffer size for a check's error message, including the terminating NUL. */
#define CHECK_ERROR_SIZE 160

/** The destination and the source of a check's packets. */
struct check_target {
    union socket_address address;
    union socket_address source; /**< With the family AF_UNSPEC, the kernel chooses. */
    char interface[IF_NAMESIZE]; /**< If "", the kernel chooses. */
    uint32_t mark;               /**< The firewall mark of the packets, or 0 for none. */
    /**
     * If the check is addressed to a virtual IP address, the address that its packets are really
     * delivered to. The source address is then the one that the kernel selects for this
     * destination. The family is AF_UNSPEC if the packets simply go to `address`.
     */
    union socket_address toward;
    /** The path of the network namespace to use, or NULL for the agent's own. Borrowed. */
    const char *director;
};

/** How a run ended. */
enum check_ending {
    CHECK_PASSED,
    CHECK_FAILED,    /**< The server, or the network path to it, is at fault. */
    CHECK_UNDECIDED, /**< The run is inconclusive, so the check result does not change. */
    /** This node is out of descriptors, ports or memory. It says nothing about the server. */
    CHECK_UNABLE,
};

/** The check gives no weight, so the configured weight applies. */
#define CHECK_WEIGHT_NONE (-1)

/** One kind of health check, such as TCP or HTTP. */
struct checker {
    const char *name; /**< The name of its container in noria-health.yang. */
    size_t state;     /**< The size of job->state, which is zeroed before start(). */
    bool portless;    /**< The check needs no port. */
    /**
     * Identical checks of this kind are never merged: one runs for each real server of each virtual
     * server.
     */
    bool alone;
    /** A library opens the connection, so the check cannot go through a virtual address. */
    bool straight;
    /** A shared library that the checker needs and that is loaded on demand, or NULL. */
    struct library *library;
    /**
     * The check runs in the agent, as root, and not in the sandbox of noria-checks (child.h). Set
     * it only if the check needs the agent's rights or state, or reads no reply.
     */
    bool in_agent;

    /**
     * Create what all runs of the checker share, such as a raw socket. Called before the checker's
     * first check is parsed. May be NULL.
     * @return The value for job->shared.
     */
    void *(*begin)(struct health_poller *poller, uv_loop_t *loop);

    /** Free what begin() created, after all runs. The event loop may close handles later. */
    void (*end)(void *shared);

    /**
     * Parse a check's configuration. Reject here what YANG cannot reject, such as a regular
     * expression that does not compile. May be NULL if there is nothing to parse.
     * @param config The checker's container, validated, with its defaults.
     * @param target The function may change it.
     * @param[out] parameters The data for start(), valid until free_parameters(). They belong to
     *     one check, so they may also hold state that outlives a run.
     */
    enum outcome (*parse)(const struct lyd_node *config, struct check_target *target,
                          void **parameters, struct error *err);

    /** Free the parameters from parse(), which are never NULL. The callback may be NULL. */
    void (*free_parameters)(void *parameters);

    /** Start a run. May call check_end() at once. */
    void (*start)(struct check_job *job);

    /**
     * Abort a run and close all that it has opened, without calling check_end(). Called only
     * between start() and check_end().
     */
    void (*cancel)(struct check_job *job);
};

/** The bits of a certificate's role. The server's certificate has none. */
enum certificate_role {
    CERTIFICATE_OWN = 1,    /**< It is in the check's chain, not in the server's. */
    CERTIFICATE_ISSUER = 2, /**< It is an authority's. */
};

/** The life of a certificate, in seconds since 1970 UTC. `end` is 0 if none is known. */
struct check_certificate {
    int64_t begin, end;
    unsigned role; /**< Bits of enum certificate_role. */
};

/** The result of one run. */
struct check_result {
    enum check_ending ending;
    int32_t weight;    /**< The weight for the real server, or CHECK_WEIGHT_NONE. */
    int32_t adjust;    /**< An amount to add to the real server's weight. */
    const char *error; /**< The error, a passed run's warning, or NULL. Borrowed for the call. */
};

/**
 * The callbacks of the code that runs a check, in the agent or in noria-checks. They implement
 * check_end(), check_again() and check_crowded().
 */
struct check_runner {
    void (*ended)(struct check_job *job, const struct check_result *result);
    void (*again)(struct check_job *job);   /**< Implements check_again(). */
    void (*crowded)(struct check_job *job); /**< Implements check_crowded(). */
};

/** A running check. A checker reads this struct, and writes `phase` and `*state`. */
struct check_job {
    const struct checker *checker;
    const struct check_runner *runner;
    struct health_poller *poller;
    uv_loop_t *loop;
    const struct check_target *target;
    void *parameters; /**< The result of the checker's parse(). */
    void *shared;     /**< The result of the checker's begin(). */
    /** What the run is waiting for, as a static string. Initially "connecting". */
    const char *phase;
    uint32_t timeout;          /**< The time limit of the run, in milliseconds. */
    enum check_ending silence; /**< How the run ends on a timeout. Initially CHECK_FAILED. */
    struct silences *silences; /**< The recent ICMP errors about closed UDP ports (silence.h). */
    /* The next two flags say why a run has failed, if that is known. Both are initially false. */
    bool unheard;  /**< Nothing has been received from the server yet. */
    bool refused;  /**< Nothing listens on the port. */
    bool extended; /**< check_extension() has given the run more time. Initially false. */
    /**
     * Why the run fails. check_end_network() and check_time_out() set it. If it stays
     * REASON_UNTOLD, the answer was wrong, or the check is `portless`.
     */
    enum reason reason;
    struct check_certificate certificate; /**< The most urgent one of this run's handshakes. */
    char *secrets; /**< The lines that parse() took from files (credentials.h), or NULL. Owned. */
    /*
     * The following fields hold the configured names and addresses. They are for checkers with the
     * flag `alone`, whose checks are never shared between real servers.
     */
    const char *server, *server_port; /**< The real server's address and port. */
    const char *virtual_name;
    /** The virtual server's address and port, or its firewall mark and "0". */
    const char *virtual_address, *virtual_port;
    void *state; /**< The run's own data, of checker->state bytes. */
};

/**
 * End a run. The job must not be touched afterwards.
 * @param weight The weight that a dynamic check requests, or CHECK_WEIGHT_NONE.
 * @param format The printf format of the error message, or NULL if there is no error. The message
 *     must not contain secrets, and is truncated to CHECK_ERROR_SIZE.
 */
void check_end(struct check_job *job, enum check_ending ending, int32_t weight, const char *format,
               ...) __attribute__((format(printf, 4, 5)));

/** End a run as failed, with a message as for check_end(). */
#define check_fail(job, ...) check_end(job, CHECK_FAILED, CHECK_WEIGHT_NONE, __VA_ARGS__)

/** End a run as passed. */
void check_pass(struct check_job *job);

/** End a run as passed, and add `adjust` to the weight of the real server. */
void check_end_adjust(struct check_job *job, int32_t adjust);

/**
 * Run the check now, ahead of its schedule. Does nothing while the check is running. A checker may
 * call this from its first run until free_parameters().
 */
void check_again(struct check_job *job);

/** Report that the descriptors have run out, so that fewer checks are run at once. */
void check_crowded(struct check_job *job);

/**
 * Decide whether a run that has reached its time limit gets more time. If this process notices the
 * limit late, it has stood still, and may have sent its request only just now. The server is not to
 * blame for that. A run is extended once at most. The code that schedules checks calls this.
 * @param started When the run began, in uv_hrtime() time.
 * @return The new time limit, in uv_hrtime() time; or 0, and the caller calls check_time_out().
 */
uint64_t check_extension(struct check_job *job, uint64_t started);

/**
 * Cancel a run that has timed out, and end it with a message that names job->phase. This is called
 * by the code that schedules checks, never by a checker.
 */
void check_time_out(struct check_job *job);

/**
 * End a run with the errno of a local call, such as socket(2), bind(2), open(2) or epoll_ctl(2). A
 * lack of resources or rights (EMFILE, EACCES, ...) gives CHECK_UNABLE, and any other error
 * CHECK_FAILED.
 * @param what The operation that failed, such as "socket" or "open".
 */
void check_end_errno(struct check_job *job, const char *what, int error);

/**
 * End a run with an errno from connect(2), send(2), recv(2) or SO_ERROR. EACCES, EPERM and ENOBUFS
 * give CHECK_FAILED here, because a local route or packet filter that blocks the check also blocks
 * the clients. Only a lack of memory or ports, or a missing interface, gives CHECK_UNABLE.
 * @param what The operation that failed, such as "connect" or "send".
 */
void check_end_network(struct check_job *job, const char *what, int error);

/**
 * Close all that a run has opened, with the checker's cancel(), and end the run as failed. The
 * message is formatted first, so its arguments may belong to the run.
 */
void check_abort(struct check_job *job, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** Call the checker's cancel(), and then check_end_errno(). */
void check_abort_errno(struct check_job *job, const char *what, int error);

/** Call the checker's cancel(), and then check_end_network(). */
void check_abort_network(struct check_job *job, const char *what, int error);

/** Return whether an errno is this node's fault, so that check_end_network() gives CHECK_UNABLE. */
bool check_network_is_ours(int error);

/**
 * Open an unconnected, non-blocking socket, bound and marked as the target specifies.
 * @param type SOCK_STREAM, SOCK_DGRAM, ...
 * @return The descriptor, or -1 with errno set.
 */
int check_socket(const struct check_target *target, int type, int protocol);

/**
 * Send a FIN on a connection that may be reset next. The server then reads an ordinary end of file;
 * many servers would log a reset alone. Nothing is sent from a fixed source port, because a quick
 * FIN of the server would leave that port in TIME_WAIT.
 * @param fd The socket, or -1.
 */
void check_send_fin(const struct check_target *target, int fd);

/**
 * Return the address that a check's packets really go to: target->toward if it is set, and
 * otherwise target->address.
 */
const union socket_address *check_destination(const struct check_target *target);

/**
 * Find the source address that a check would use at this moment. No packet is sent.
 * @return false if the address cannot be determined.
 */
bool check_find_source(const struct check_target *target, union socket_address *source);

/** Return whether two addresses are equal, ignoring their ports. */
bool check_address_same(const union socket_address *a, const union socket_address *b);

/** Format an address without its port into `text`, and return `text`. */
const char *check_address_text(const union socket_address *address, char text[INET6_ADDRSTRLEN]);

/** The buffer size for check_address_host(). */
#define CHECK_HOST_SIZE (INET6_ADDRSTRLEN + 2)

/** Like check_address_text(), but put an IPv6 address in brackets, as in a URL. */
const char *check_address_host(const union socket_address *address, char host[CHECK_HOST_SIZE]);

/**
 * Reject a target that specifies the check's source. This is for checkers whose library opens the
 * connection and cannot set the source.
 * @param may_bind The library can set a source address, but nothing else.
 */
enum outcome check_refuse_source(const struct lyd_node *config, const struct check_target *target,
                                 bool may_bind, struct error *err);

/**
 * Reject a leaf of a check's configuration with an error message.
 * @param name The path of the leaf, relative to `config`.
 */
enum outcome check_refuse(const struct lyd_node *config, const char *name, struct error *err,
                          const char *format, ...) __attribute__((format(printf, 4, 5)));

/** All checkers of this build, terminated by NULL. Defined in registry.c. */
extern const struct checker *const checker_registry[];

#endif
