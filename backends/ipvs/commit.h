/*
 * The transaction steps of struct backend_ops (agent/core/backend.h) for directors and their
 * virtual servers. Core thread.
 */
#ifndef NORIA_IPVS_COMMIT_H
#define NORIA_IPVS_COMMIT_H

#include "agent/core/backend.h"

/**
 * Plan a change. Reject what the kernel could not do, and references to unknown directors. If a
 * director's namespace does not exist yet, its virtual servers are accepted as they are, and are
 * created when it appears.
 */
void ipvs_prepare(struct backend *backend, struct backend_step *step);

/** Apply a plan. */
void ipvs_apply(struct backend *backend, struct backend_step *step);

/** Roll back an applied plan. */
void ipvs_revert(struct backend *backend, struct backend_step *step);

/**
 * Free a transaction's plan, and shut down the directors that are no longer in use after the
 * transaction.
 */
void ipvs_release(struct backend *backend, void *plan);

#endif
