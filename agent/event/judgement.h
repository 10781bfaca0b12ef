/*
 * A judgement: what a judge says of configured objects, as a list of conditions.
 *
 * A judge is a pure function from the configuration and an observation to a judgement. An engine
 * has it in its judge.c. The judge names every object that the observation covers, and adds a
 * condition for each thing that is not simply well. An object that no judge names is unknown.
 *
 * A judgement is a plain value of the thread that makes it. conditions.h publishes it.
 */
#ifndef NORIA_EVENT_JUDGEMENT_H
#define NORIA_EVENT_JUDGEMENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct lyd_node;

/** How bad it is (RFC 8632, severity). */
enum alarm_severity {
    ALARM_INDETERMINATE = 2,
    ALARM_WARNING = 3,
    ALARM_MINOR = 4,
    ALARM_MAJOR = 5,
    ALARM_CRITICAL = 6,
};

/** Resources that one alarm stands for. */
struct alarm_impact {
    const char *names; /**< One after another, each ended by a zero. */
    size_t length;     /**< With those zeros. */
};

/** What a condition means for the node's status. The values are those of condition-nature. */
enum condition_nature {
    CONDITION_FAULT,   /**< A warning, or critical. */
    CONDITION_UNKNOWN, /**< The same. It also holds for all objects below its resource. */
    CONDITION_ORDERED, /**< An operator wants it so. It is shown, and is no fault. */
    CONDITION_PENDING, /**< A start or a change is under way. It is shown, and is no fault. */
};

/** How a condition counts until its delay is over. */
enum condition_wait {
    WAIT_AS_IT_IS, /**< By its nature. Only its alarm waits. */
    WAIT_PENDING,  /**< As pending: a start or a move on a healthy node has it, too. */
    WAIT_HIDDEN,   /**< Not at all: it matters only when it lasts. */
};

/** Whether a node is fit for a service (agent/readiness). Of the first three, the last is worst. */
enum readiness {
    READINESS_READY,
    READINESS_NOT_YET, /**< It gets ready by itself. */
    READINESS_NOT,
    READINESS_UNKNOWN, /**< Nothing has judged the service. No condition has this value. */
};

/** What a node can serve. A service has the name of its instance, virtual server or resource. */
enum service_kind {
    SERVICE_INSTANCE, /**< A VRRP instance, with the virtual servers and volumes that follow it. */
    SERVICE_ROUTE,    /**< A virtual server with "announce". */
    SERVICE_ADDRESS,  /**< A virtual server with "bind-address", and without "announce". */
    SERVICE_VOLUME,   /**< A replicated resource. */
    SERVICE_KINDS,
};

/** A kind of service in condition_kind.services. */
#define SERVICE_BIT(KIND) (1U << (KIND))

/** A kind of condition: a row of a judge's table. */
struct condition_kind {
    /**
     * Written whole, so that a search finds it. With an alarm, it is the alarm's identity: "drift"
     * of noria-alarms, or "noria-volume:volume-split-brain" of another module.
     */
    const char *name;
    const char *state; /**< The object's state in a word or two, for tables: "quorum lost". */
    enum condition_nature nature;
    enum alarm_severity severity; /**< Of a fault, and of what is unknown. */
    bool alarm;                   /**< The core raises an alarm when the delay is over. */
    unsigned delay;               /**< Seconds. An alarm from before a restart does not wait. */
    enum condition_wait wait;
    const char *advice; /**< What to do; it follows the text. May be NULL. */
    const char *over;   /**< The text with which the alarm clears. May be NULL. */
    /** Separates kinds that come from different observations of one resource; mostly 0. */
    unsigned topic;
    /** What it makes of the services that need its resource. NOT is NOT_YET during the delay. */
    enum readiness readiness;
    unsigned services; /**< Only of these kinds, by SERVICE_BIT(); 0: of all. */
};

/** All kinds of one judge, numbered by an enum of its own. */
struct condition_table {
    const struct condition_kind *kinds;
    size_t count;
};

/** The initialiser of a table, from an array of kinds. */
#define CONDITION_TABLE(KINDS) {KINDS, sizeof(KINDS) / sizeof(*(KINDS))}

/** One thing that is not simply well. The judge may change the four members behind its kind. */
struct condition {
    const struct condition_kind *kind;
    enum alarm_severity severity;
    unsigned delay;
    enum readiness readiness;
    bool outage;    /**< The object does not serve: critical, whatever the alarm's severity is. */
    char *resource; /**< Instance path with prefixes by module name. Owned, as the next three. */
    char *qualifier;
    char *text; /**< With the advice. */
    struct alarm_impact impact;
    /* Set when it is published. */
    int64_t since; /**< By milliseconds_now(). */
    bool held;     /**< It is from an earlier judgement (judgement_hold()). */
};

/** Earlier conditions that a judgement leaves as they are. */
struct judgement_hold {
    const struct condition_kind *kind; /**< NULL: of every kind. */
    char *resource;                    /**< Those at or below it. Owned. */
};

/** A judgement. Begin with {.table = &TABLE}; end with judgement_free() or conditions_publish(). */
struct judgement {
    const struct condition_table *table;
    unsigned topic; /**< The topic of all its conditions. */
    /**
     * When the observation is too old, by milliseconds_now(); all of the judgement's scope is
     * unknown from then on. 0: the observation does not age, as it is the agent's own.
     */
    int64_t fresh_until;
    const char *over; /**< The text with which alarms clear; NULL: that of each kind. Static. */
    size_t unchecked; /**< Real servers without a health check. Only of backend_ops.judge. */

    struct condition *conditions; /**< In the order of their importance. */
    size_t count, room;
    const struct lyd_node **objects; /**< Those that were observed. Borrowed. */
    size_t object_count, object_room;
    struct judgement_hold *holds;
    size_t hold_count, hold_room;
    bool failed;            /**< Memory has run out. */
    struct condition spare; /**< What the judge gets then. */
};

/** The kind for judgement_hold() that stands for all kinds. */
#define EVERY_KIND (-1)

/**
 * Say that the observation covers an object. The object is well unless it gets a condition.
 * @param object A node of the configuration, in a list that backend_ops.objects names.
 */
void judgement_saw(struct judgement *judgement, const struct lyd_node *object);

/**
 * Add a condition. A second one with the same kind, resource and qualifier is ignored.
 * @param kind Its number in the table.
 * @param format A sentence for a person, which says the cause.
 * @return Never NULL; valid until the next condition is added.
 */
struct condition *judgement_add(struct judgement *judgement, int kind, const char *resource,
                                const char *format, ...) __attribute__((format(printf, 4, 5)));

/** judgement_add() whose resource is a node of the configuration. */
struct condition *judgement_add_for(struct judgement *judgement, int kind,
                                    const struct lyd_node *object, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/** Give the last condition a qualifier, which tells it from others of its kind and resource. */
void judgement_qualify(struct judgement *judgement, const char *qualifier);

/** Give the last condition the resources that it stands for. They are copied. */
void judgement_set_impact(struct judgement *judgement, const struct alarm_impact *impact);

/**
 * Say that the observation tells nothing of a kind, at or below a resource. Such conditions of the
 * previous judgement stay, with their alarms.
 * @param kind Its number in the table, or EVERY_KIND.
 */
void judgement_hold(struct judgement *judgement, int kind, const char *resource);

/** Whether a judgement holds a kind of condition of a resource. */
bool judgement_holds(const struct judgement *judgement, const struct condition_kind *kind,
                     const char *resource);

/** Add a copy of a condition of another judgement. @return As judgement_add(). */
struct condition *judgement_add_copy(struct judgement *judgement, const struct condition *other);

/** Free what a judgement owns. It keeps its table and topic, and can be filled again. */
void judgement_free(struct judgement *judgement);

/** Whether an instance path is another one, or lies below it. */
bool resource_is_within(const char *resource, const char *above);

#endif
