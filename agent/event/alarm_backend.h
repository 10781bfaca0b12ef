/*
 * The backend that provides the alarms' configuration, operational state and operations.
 */
#ifndef NORIA_EVENT_ALARM_BACKEND_H
#define NORIA_EVENT_ALARM_BACKEND_H

#include "agent/core/backend.h"

/** The backend that owns /ietf-alarms:alarms (RFC 8632). */
extern const struct backend_ops alarm_backend;

#endif
