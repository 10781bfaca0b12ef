/*
 * The rows of ipvs_conditions, for the files of the judge alone.
 */
#ifndef NORIA_IPVS_JUDGE_KINDS_H
#define NORIA_IPVS_JUDGE_KINDS_H

#include "backends/ipvs/judge.h"

/** A kind of condition. */
enum kind {
    /* Of a virtual server, for each reading of the status. */
    UNKNOWN,
    CHANGING,
    ABSENT,
    NO_REAL_SERVER,
    FULL,
    NEARLY_FULL,
    PARTLY_FULL,
    REAL_SERVER_ABSENT,
    ADDRESS_ABSENT,
    LINK_DOWN,
    NOT_ACCEPTED,
    FORWARDING_OFF,
    NO_ROUTE,
    NOT_ON_LINK,
    NO_REPLIES,
    LACKS_RULES,
    NOT_OFFERED,
    NOT_OFFERED_YET,
    NOT_EXPORTED,
    LEARNING,
    UNPREPARED,
    /* Of a director, for each reading of the status. */
    DRAINED,
    /* Published. */
    DIRECTOR_DOWN,
    INCOMPLETE,
    DRIFT,
    FOREIGN_SERVICE,
    REPLIES_MISSING,
    HANDSHAKES_MISSING,
    ROUTE_FAILED,
    RULES_MISSING,
    RULES_DRIFT,
    RULES_UNKNOWN,
    ADDRESS_WAITING,
    CONNTRACK_FULL,
    NEIGHBOURS_FULL,
    PORTS_LOW,
    NAT_PORTS_LOW,
    DESCRIPTORS_LOW,
    ROUTING_DAEMON_DOWN,
    ROUTE_NOT_EXPORTED,
    CANNOT_EXPORT,
};

#endif
