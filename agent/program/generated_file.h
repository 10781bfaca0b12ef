/*
 * Configuration files that the agent generates for an engine. Any thread.
 *
 *     try          put the file under another name, have the engine check it, and remove it
 *     put          generated_file_put(); generated_file_set_aside() first for another author's file
 *     take back    put the former text, or generated_file_save() before and _restore() after
 */
#ifndef NORIA_PROGRAM_GENERATED_FILE_H
#define NORIA_PROGRAM_GENERATED_FILE_H

#include <stdbool.h>
#include <stddef.h>

/** Where a file lies. */
enum generated_place {
    GENERATED_RUN,    /**< In the run folder. Not synced: the agent writes it again after a boot. */
    GENERATED_SYSTEM, /**< The engine's own, which privilege/files.c lists. Durable. */
};

/** Replace a file atomically. @param data NULL: remove the file. @return false with errno. */
bool generated_file_put(enum generated_place place, const char *path, const void *data,
                        size_t size);

/** generated_file_put() of a string, or of NULL. */
bool generated_text_put(enum generated_place place, const char *path, const char *text);

/** Rename a system file that somebody else has written to PATH.kept. @return false with errno. */
bool generated_file_set_aside(const char *path);

/** The content of a system file before a change. */
struct saved_file {
    char *data; /**< NULL: there was no such file. To be freed. */
    size_t size;
};

/** Read a system file, to restore it later. A file that cannot be read counts as absent. */
struct saved_file generated_file_save(const char *path);

/** Put a saved file back, or remove the file if there was none. @return false with errno. */
bool generated_file_restore(const char *path, const struct saved_file *saved);

#endif
