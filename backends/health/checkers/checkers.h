/*
 * The checkers: the implementations of each kind of health check. check.h defines their interface.
 */
#ifndef NORIA_HEALTH_CHECKERS_H
#define NORIA_HEALTH_CHECKERS_H

#include "backends/health/io/check.h"

extern const struct checker tcp_checker;     /**< Defined in tcp.c. */
extern const struct checker udp_checker;     /**< Defined in udp.c. */
extern const struct checker ping_checker;    /**< Defined in ping.c. */
extern const struct checker http_checker;    /**< Defined in http.c. */
extern const struct checker https_checker;   /**< Defined in http.c. */
extern const struct checker command_checker; /**< Defined in command.c. */
extern const struct checker ftp_checker;     /**< This and the next three are in protocols.c. */
extern const struct checker smtp_checker;
extern const struct checker imap_checker;
extern const struct checker pop3_checker;
extern const struct checker ldap_checker;       /**< Defined in ldap.c. */
extern const struct checker dns_checker;        /**< Defined in dns.c. */
extern const struct checker nntp_checker;       /**< Defined in nntp.c. */
extern const struct checker sip_checker;        /**< Defined in sip.c. */
extern const struct checker radius_checker;     /**< Defined in radius.c. */
extern const struct checker mysql_checker;      /**< Defined in mysql.c. */
extern const struct checker postgresql_checker; /**< Defined in postgresql.c. */
extern const struct checker file_checker;       /**< Defined in file.c. */
extern const struct checker process_checker;    /**< Defined in process.c. */
extern const struct checker bfd_checker;        /**< Defined in bfd.c. */
extern const struct checker on_checker;         /**< This and off_checker are in fixed.c. */
extern const struct checker off_checker;

#endif
