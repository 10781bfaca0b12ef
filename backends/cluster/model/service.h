/*
 * How the services of an engine are started and stopped on this node.
 */
#ifndef NORIA_CLUSTER_MODEL_SERVICE_H
#define NORIA_CLUSTER_MODEL_SERVICE_H

/**
 * Return one of two commands (argument vectors), depending on whether systemd runs on this node.
 * @param systemd The command to use under systemd.
 * @param alone The command to use without systemd.
 */
char *const *service_command(char *const *systemd, char *const *alone);

#endif
