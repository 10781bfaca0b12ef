/*
 * A slurm.conf as it is on disk: its statements, and which of them the agent has written.
 *
 * The agent writes one block between two marks; all else belongs to others and stays, but for what
 * the configuration has taken over. The rules are those of Slurm's parser
 * (src/common/parse_config.c). Any thread; conf_file_load() and conf_text_read() wait for the disk.
 */
#ifndef NORIA_COMPUTE_MODEL_FILE_H
#define NORIA_COMPUTE_MODEL_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "backends/compute/model/host_list.h"
#include "base/outcome.h"

/** What the agent's block begins and ends with. */
#define CONF_BEGIN "# BEGIN noriad: written from /noria-compute:compute-pool\n"
#define CONF_END "# END noriad\n"

/** A statement, a comment or an empty line; one that goes on after a backslash is one. */
struct conf_statement {
    unsigned line; /**< Its first line, from 1. */
    char *text;    /**< As it is in the file, with the line end. Owned. */
    char *pairs;   /**< "Name=value Name=value" without comment and line ends; "" if none. Owned. */
    bool ours;     /**< It is in the agent's block. */
    bool included; /**< It is in another file, which an Include names. */
    bool open;     /**< The file ends where a backslash announces another line. */
    const char *file; /**< Path of its file. Borrowed from the struct conf_file. */
};

/** A file. Zero-initialise it, and end it with conf_file_free(). */
struct conf_file {
    struct conf_statement *statements; /**< Owned. */
    size_t count, room;
    struct host_names paths; /**< Of the file, and of those that it includes. */
};

/** One setting of a statement. It borrows from the statement's text. */
struct conf_pair {
    const char *name, *value;
    size_t name_length, value_length; /**< The value is without its quotes. */
};

/**
 * Read the text of one file.
 * @param name Of the file, for errors.
 * @return REFUSED for a line that is no setting, with its number; FAILED for want of memory.
 */
enum outcome conf_file_read(const char *name, const char *text, struct conf_file *file,
                            struct error *err);

/**
 * conf_file_read(), with the statements of each included file behind its Include.
 * @return Also REFUSED for an included file that cannot be read.
 */
enum outcome conf_file_load(const char *name, const char *text, struct conf_file *file,
                            struct error *err);

/**
 * Read a file from the disk.
 * @param[out] text To be freed; NULL if there is no such file, which is no error.
 * @return REFUSED if it is no text; FAILED if it cannot be read.
 */
enum outcome conf_text_read(const char *name, char **text, struct error *err);

/** Whether a statement is an Include. */
bool conf_is_include(const struct conf_statement *statement);

/** Write " Name=value" so that Slurm reads this value. @param before What precedes the name. */
void conf_write_pair(FILE *out, const char *before, const char *name, const char *value);

/** Write a statement as it was, and end it so that another one can follow. */
void conf_write_statement(FILE *out, const struct conf_statement *statement);

/** Free what it owns, and empty it. */
void conf_file_free(struct conf_file *file);

/**
 * The next setting of a statement.
 * @param[in,out] at Where to go on; begin with the statement's pairs.
 * @return false at the end, or, with **at not zero, where something is no setting.
 */
bool conf_next_pair(const char **at, struct conf_pair *pair);

/** Whether a setting has a name; Slurm does not tell "nodename" from "NodeName". */
bool conf_is(const struct conf_pair *pair, const char *name);

#endif
