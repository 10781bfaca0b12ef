/*
 * The judge of health checks: from what the checks have found to conditions. Pure; any thread.
 */
#ifndef NORIA_HEALTH_JUDGE_H
#define NORIA_HEALTH_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/steering/steering.h"

/** The kinds of conditions, by their place in health_conditions. */
enum health_kind {
    HEALTH_KIND_DOWN,
    HEALTH_KIND_FLAPPING,
    HEALTH_KIND_QUORUM_LOST,
    HEALTH_KIND_DEGRADED,
    HEALTH_KIND_WAITING,
    HEALTH_KIND_UNKNOWN,
};

/** What an observation is about. */
enum health_topic {
    HEALTH_TOPIC_STATE,   /**< What the checks of a real server have come to. Published. */
    HEALTH_TOPIC_QUORUM,  /**< Published. */
    HEALTH_TOPIC_ENGINE,  /**< Whether checks can be run. Published. */
    HEALTH_TOPIC_RESULTS, /**< Whether a real server has fresh results. For each reading of the
                             status. */
};

/** What is known of a real server. */
struct health_real_observation {
    enum steering_health health;
    bool checked;      /**< It has checks. */
    bool untried;      /**< Its health does not come from a result of these checks yet. */
    bool overdue;      /**< The result of one of its checks should have come long ago. */
    bool flapping;     /**< It is kept down for that. */
    bool alarmed;      /**< It is untried, and its alarm stands from before. */
    bool inherited;    /**< Its health has not changed since the agent started. */
    const char *error; /**< Of the check that took it down, or NULL. */
};

/** What is known of the real servers of a virtual server together. */
struct health_quorum_observation {
    bool lost;
    bool untried; /**< The quorum is met if the untried real servers pass their first checks. */
    size_t up;    /**< Real servers that are not down. */
    uint64_t weight_up;
    uint32_t quorum, hysteresis;
};

/** An observation. Texts are borrowed. Its topic alone, with the names, says that all is over. */
struct health_observation {
    enum health_topic topic;
    const char *virtual_server; /**< NULL with the topic ENGINE. */
    const char *address;        /**< Of the real server, or NULL. */
    uint16_t port;
    bool suspended; /**< The checks rest, as the node holds no address of the virtual server. */
    union {
        struct health_real_observation real;
        struct health_quorum_observation quorum;
        const char *lack; /**< Why checks cannot be run, or NULL. */
    };
};

/** Room for health_resource(). */
#define HEALTH_RESOURCE_SIZE 256

/** All kinds. */
extern const struct condition_table health_conditions;

/** The instance path of what an observation is about. @return resource. */
const char *health_resource(const struct health_observation *observation,
                            char resource[HEALTH_RESOURCE_SIZE]);

/** Add the conditions of an observation to a judgement. */
void health_judge(const struct health_observation *observation, struct judgement *judgement);

#endif
