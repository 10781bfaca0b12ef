/*
 * What the commands that operate have in common: drain, resume, call, diagnose, support.
 */
#ifndef NORIA_CLIENT_OPERATE_H
#define NORIA_CLIENT_OPERATE_H

#include "cli/command.h"

/** A virtual server with its real servers and what is known of them, as session_get() gives it. */
struct operate_server {
    struct lyd_node *data;         /**< Owned. */
    const struct lyd_node *server; /**< The entry in it. */
};

/**
 * Read a virtual server.
 * @return Whether it is there; else an error was told. End it with lyd_free_all(data).
 */
bool operate_read(struct session *session, const char *name, struct operate_server *server);

/* Commands. */
enum status operate_drain(struct session *session, int argc, char **argv);
enum status operate_resume(struct session *session, int argc, char **argv);
enum status operate_fail_over(struct session *session, int argc, char **argv);
enum status operate_call(struct session *session, int argc, char **argv);
enum status operate_diagnose(struct session *session, int argc, char **argv);
enum status operate_backup(struct session *session, int argc, char **argv);
enum status operate_restore(struct session *session, int argc, char **argv);
enum status operate_support(struct session *session, int argc, char **argv);

#endif
