/*
 * The server's certificate and key: either files that the operator names, or a self-signed pair
 * that the agent generates in its state folder. Core thread.
 */
#ifndef NORIA_RESTCONF_CERTIFICATE_H
#define NORIA_RESTCONF_CERTIFICATE_H

#include "agent/core/agent.h"
#include "agent/http/identity.h"

/** The file names of the pair that the agent generates. */
#define CERTIFICATE_FILE "restconf.crt"
#define CERTIFICATE_KEY_FILE "restconf.key"

/** A certificate's expiry and fingerprint, as a plain value. */
struct certificate_facts {
    int64_t end; /**< The expiry in nanoseconds since 1970 UTC, or 0 if there is no certificate. */
    char fingerprint[3 * 32]; /**< SHA-256, as a hex-string. */
};

/** A loaded certificate. */
struct certificate {
    /**
     * The descriptor of the file from identity_read() that holds certificate and key, or -1 after a
     * failure. The caller closes it.
     */
    int identity;
    struct identity_stamp stamp;
    struct certificate_facts facts;
};

/**
 * Load the configured certificate. If that is the agent's self-signed certificate and it is
 * missing, generate it first.
 * @param settings The YANG container restconf.
 * @param[out] certificate Its field `stamp`, which identifies the version of the files, is set even
 *     if the files are unusable.
 */
enum outcome certificate_load(const struct agent *agent, const struct lyd_node *settings,
                              struct certificate *certificate, struct error *err);

/** Whether the certificate files have changed since `stamp` was recorded. */
bool certificate_has_changed(const struct agent *agent, const struct lyd_node *settings,
                             const struct identity_stamp *stamp);

#endif
