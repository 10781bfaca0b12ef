/*
 * NNTP (RFC 3977): the greeting, TLS where it is wanted (RFC 4642), a login (RFC 4643), a group,
 * and the farewell, as a dialogue.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/dialogue.h"

#define STEPS_MAX 6
#define ANSWER_MAX 1024

/* @param command Without its line end; NULL: nothing is sent. */
static void add_step(struct dialogue *dialogue, const char *name, const char *command,
                     const char *expect)
{
    char error[200];
    struct dialogue_step *step = &dialogue->steps[dialogue->count++];
    snprintf(step->name, sizeof(step->name), "%s", name);
    step->line = true;
    step->send = command ? (unsigned char *)xformat("%s\r\n", command) : NULL;
    step->size = command ? strlen(command) + 2 : 0;
    step->expect = allocated(pattern_new(expect, error, sizeof(error))); /* ours are valid */
}

/* A step whose command has an argument. */
static void add_command(struct dialogue *dialogue, const char *command, const char *argument,
                        const char *expect)
{
    char line[SECRET_SIZE + 32];
    snprintf(line, sizeof(line), "%s %s", command, argument);
    add_step(dialogue, command, line, expect);
    explicit_bzero(line, sizeof(line));
}

static void add_steps(struct dialogue *dialogue, const struct lyd_node *config,
                      const char *password)
{
    const char *user = leaf_value(config, "username"), *group = leaf_value(config, "group");
    add_step(dialogue, "the greeting", NULL, "^20[01]");
    if (leaf_is(config, "tls", "starttls")) {
        add_step(dialogue, "STARTTLS", "STARTTLS", "^382");
        dialogue->steps[dialogue->count - 1].secures = true;
    }
    if (user)
        add_command(dialogue, "AUTHINFO USER", user, *password ? "^381" : "^281");
    if (user && *password)
        add_command(dialogue, "AUTHINFO PASS", password, "^281");
    if (group)
        add_command(dialogue, "GROUP", group, "^211");
    add_step(dialogue, "QUIT", "QUIT", "^205");
}

static enum outcome nntp_parse(const struct lyd_node *config, struct check_target *target,
                               void **parameters, struct error *err)
{
    char password[SECRET_SIZE];
    struct dialogue *dialogue = *parameters = dialogue_new(STEPS_MAX, ANSWER_MAX);
    enum outcome outcome = credentials_secret(config, "password", "password-file", password, err);
    if (outcome == DONE && strpbrk(password, "\r\n"))
        outcome = check_refuse(config, "password", err, "The password must be one line.");
    dialogue->tls_first = leaf_is(config, "tls", "implicit");
    if (!leaf_is(config, "tls", "none"))
        dialogue->tls = tls_client_new(config, target);
    if (outcome == DONE)
        add_steps(dialogue, config, password);
    explicit_bzero(password, sizeof(password));
    return outcome;
}

const struct checker nntp_checker = {
    .name = "nntp",
    .state = sizeof(struct dialogue_run),
    .parse = nntp_parse,
    .free_parameters = dialogue_free,
    .start = dialogue_start,
    .cancel = dialogue_cancel,
};
