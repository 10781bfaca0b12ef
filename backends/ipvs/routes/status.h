/*
 * Whether a virtual server offers its addresses, or why it does not. Any thread.
 */
#ifndef NORIA_IPVS_ROUTES_STATUS_H
#define NORIA_IPVS_ROUTES_STATUS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

struct agent;
struct lyd_node;

/** The values of noria-announce:offer-status, and two that are only causes of a withdrawal. */
enum ipvs_offer_status {
    IPVS_OFFER_OFFERED,
    IPVS_OFFER_WAITING, /**< It is not known yet: routes neither come nor go. */
    IPVS_OFFER_DISABLED,
    IPVS_OFFER_DRAINED,
    IPVS_OFFER_QUORUM_LOST,
    IPVS_OFFER_NO_REAL_SERVER,
    IPVS_OFFER_ADDRESS_ABSENT,
    IPVS_OFFER_SERVICE_ABSENT,
    IPVS_OFFER_HELD_BACK,
    IPVS_OFFER_DIRECTOR_DOWN,
    IPVS_OFFER_FAILED,
    IPVS_OFFER_NOT_READY,
    IPVS_OFFER_GONE, /**< The configuration does not announce the address. */
};

/** Whether the routing daemon exports a route. Of several routes, the highest value counts. */
enum ipvs_export { IPVS_EXPORT_YES = -1, IPVS_EXPORT_UNKNOWN, IPVS_EXPORT_NO };

/** Room for the name of a virtual server. */
#define IPVS_OFFER_NAME_SIZE 65

/** Details of a status. */
struct ipvs_offer_cause {
    char address[INET6_ADDRSTRLEN];    /**< The first that is not offered, or "". */
    bool marked;                       /**< A firewall mark serves that address. */
    char holder[IPVS_OFFER_NAME_SIZE]; /**< A required virtual server that holds it back, or "". */
    enum ipvs_export export;
    int64_t waited; /**< Milliseconds for which the virtual server has been WAITING. */
};

/** The name of a status in the model. A static string. */
const char *ipvs_offer_status_name(enum ipvs_offer_status status);

/** Why an address is not offered, as a clause. A static string. */
const char *ipvs_offer_status_reason(enum ipvs_offer_status status);

/** The container announce of a virtual server, or NULL. */
const struct lyd_node *ipvs_announce_of(const struct lyd_node *server);

/** Whether the quorum is lost, and a virtual server may announce for its sorry servers. */
bool ipvs_offer_is_last_resort(struct agent *agent, const struct lyd_node *server);

/**
 * What checks and orders on the real servers say of a virtual server that is enabled.
 * @return OFFERED, WAITING, QUORUM_LOST or NO_REAL_SERVER.
 */
enum ipvs_offer_status ipvs_offer_by_steering(struct agent *agent, const struct lyd_node *server);

#endif
