/*
 * The server's certificate: the files that the operator names, or a pair that the agent makes in
 * its state folder. Core thread.
 */
#ifndef NORIA_RESTCONF_CERTIFICATE_H
#define NORIA_RESTCONF_CERTIFICATE_H

#include "agent/core/agent.h"
#include "agent/http/identity.h"

/** The names of the agent's own pair. */
#define CERTIFICATE_FILE "restconf.crt"
#define CERTIFICATE_KEY_FILE "restconf.key"

/** What is known of a certificate. A plain value. */
struct certificate_facts {
    int64_t end;              /**< Nanoseconds since 1970 UTC; 0: there is no certificate. */
    char fingerprint[3 * 32]; /**< SHA-256, as a hex-string. */
};

/** A certificate that was read. */
struct certificate {
    int identity; /**< Of identity_read(), to be closed; -1 after a failure. */
    struct identity_stamp stamp;
    struct certificate_facts facts;
};

/**
 * Read the certificate of some settings; if it is the agent's own and is missing, make it first.
 * @param settings The container restconf.
 * @param[out] certificate Has the stamp of the files also after a failure.
 */
enum outcome certificate_load(const struct agent *agent, const struct lyd_node *settings,
                              struct certificate *certificate, struct error *err);

/** Whether the files are others than those of a stamp. */
bool certificate_has_changed(const struct agent *agent, const struct lyd_node *settings,
                             const struct identity_stamp *stamp);

#endif
