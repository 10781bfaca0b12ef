/*
 * Derives status conditions (faults, pending and unknown states) from the results of health checks.
 * The functions are pure. Any thread.
 */
#ifndef NORIA_HEALTH_JUDGE_H
#define NORIA_HEALTH_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/steering/who_serves.h"

/** The kinds of conditions, as indexes into health_conditions. */
enum health_kind {
    HEALTH_KIND_DOWN,
    HEALTH_KIND_FLAPPING,
    HEALTH_KIND_QUORUM_LOST,
    HEALTH_KIND_DEGRADED,
    HEALTH_KIND_WAITING,
    HEALTH_KIND_UNKNOWN,
    HEALTH_KIND_EXPIRING,
    HEALTH_KIND_NO_ANSWER,
    HEALTH_KIND_SORRY_DOWN,
    HEALTH_KIND_KEPT,
};

/** What an observation is about. */
enum health_topic {
    /** The combined check result of a real server. Published when it changes. */
    HEALTH_TOPIC_STATE,
    HEALTH_TOPIC_QUORUM, /**< The quorum of a virtual server. Published when it changes. */
    HEALTH_TOPIC_ENGINE, /**< Whether checks can be run. Published when it changes. */
    /** Whether a real server has fresh results. Evaluated whenever the status is read. */
    HEALTH_TOPIC_RESULTS,
};

/** The `lack` of an observation if checks have to wait for their turn. */
#define HEALTH_LACK_CROWDED "more checks are due than descriptors allow at once"

/** What is known of a real server. */
struct health_real_observation {
    enum steering_health health;
    bool checked; /**< The server has checks. */
    /** `health` is only an initial value: the current checks have not produced a result yet. */
    bool untried;
    bool unproven;  /**< A check is being retried, and has not passed since its suspension. */
    bool overdue;   /**< The result of one of the server's checks is long overdue. */
    bool flapping;  /**< The server is kept down because it flaps. */
    bool alarmed;   /**< `untried` is set, and an earlier alarm for this server is still active. */
    bool inherited; /**< `health` has not changed since the agent started. */
    bool out;       /**< An operator has taken the server out of service. */
    bool resumed;   /**< That order has ended, and no check has failed since. */
    bool has_other_role; /**< It is down, and not meant to pass. See selects-role. */
    bool held; /**< It is new, and gets no clients before it passes. So its retries are no wait. */
    const char *error; /**< The error of the check that took the server down, or NULL. */
    const char
        *expiring; /**< The check whose certificate is near its end and ends first, or NULL. */
    unsigned expiring_role; /**< That certificate's bits of enum certificate_role. */
    int64_t expiry;         /**< Its end, in nanoseconds since 1970 UTC. */
    bool
        warned; /**< A check has seen no certificate yet, and an earlier warning is still active. */
};

/** The combined state of all real servers of a virtual server. */
struct health_quorum_observation {
    bool lost;
    /** The quorum will be met if the real servers without a result pass their first checks. */
    bool untried;
    size_t up; /**< The number of real servers that are not down. */
    uint64_t weight_up;
    uint32_t quorum, hysteresis;
    bool ha_suspend;         /**< Only the node that has the address runs the checks. */
    enum farm_answer answer; /**< What the clients get, with `lost` or `kept`. */
    unsigned kept;           /**< The number of failed servers that min-servers keeps in service. */
};

/**
 * The input of health_judge(). The strings are borrowed. Publishing an observation in which only
 * the topic and the names are set clears all conditions of that topic.
 */
struct health_observation {
    enum health_topic topic;
    const char *virtual_server; /**< NULL for HEALTH_TOPIC_ENGINE. */
    const char *address;        /**< The real server's address, or NULL. */
    uint16_t port;
    bool sorry; /**< The address and port are those of a sorry server. */
    /**
     * The checks are paused, because this node currently has none of the virtual server's IP
     * addresses.
     */
    bool suspended;
    union {
        struct health_real_observation real;
        struct health_quorum_observation quorum;
        const char *lack; /**< Why checks cannot be run, or NULL. */
    };
};

/** The buffer size for health_resource(). */
#define HEALTH_RESOURCE_SIZE 256

/** All kinds of conditions of the health checks. */
extern const struct condition_table health_conditions;

/** Return the kind of condition that says that the observed server is down. */
static inline enum health_kind health_down_kind(const struct health_observation *observation)
{
    return observation->sorry ? HEALTH_KIND_SORRY_DOWN : HEALTH_KIND_DOWN;
}

/** Write the instance path of the observed object to `resource`, and return `resource`. */
const char *health_resource(const struct health_observation *observation,
                            char resource[HEALTH_RESOURCE_SIZE]);

/**
 * Derive the conditions, such as "real server down", from an observation, and add them to
 * `judgement`.
 */
void health_judge(const struct health_observation *observation, struct judgement *judgement);

/** The seconds from the failure of a volume's service until its alarm. */
#define HEALTH_NO_ANSWER_DELAY 2

/** What is known of the check of a started service on a volume. The strings are borrowed. */
struct health_volume_observation {
    const char *service;
    unsigned retry, start_period; /**< As configured. */
    bool has_passed;              /**< A run has passed since the check began. */
    unsigned failures;            /**< The number of failed runs since the last passed one. */
    const char *error;            /**< The message of the last failed run, or NULL. */
};

/** Add the condition of the service at `path` to `judgement`, unless the service answers. */
void health_judge_volume(const struct health_volume_observation *seen, const char *path,
                         struct judgement *judgement);

#endif
