/*
 * How the services of an engine are started and stopped on this node.
 */
#ifndef NORIA_CLUSTER_MODEL_SERVICE_H
#define NORIA_CLUSTER_MODEL_SERVICE_H

#include "agent/program/program.h"

/**
 * The environment for systemctl. With it, 'enable' leaves the scripts of SysV alone, whose folders
 * the agent's sandbox protects.
 */
extern const struct program_variable service_variables[];

/**
 * Return one of two commands (argument vectors), depending on whether systemd runs on this node.
 * @param systemd The command to use under systemd.
 * @param alone The command to use without systemd.
 */
char *const *service_command(char *const *systemd, char *const *alone);

#endif
