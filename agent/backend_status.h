/*
 * Reports that an engine, such as IPVS, is up or down. The report goes out as an alarm, as an
 * event, as a flag that other backends can watch (standing_set()), and in the status that systemd
 * shows.
 */
#ifndef NORIA_BACKEND_STATUS_H
#define NORIA_BACKEND_STATUS_H

#include "agent/core/backend.h"

/**
 * Report that a backend's engine is up or down. This is the callback for agent->backend_changed.
 * Core thread.
 */
void backend_status_tell(struct backend *backend, bool up, const char *reason);

#endif
