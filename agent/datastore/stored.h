/*
 * Stores a whole configuration in its own file in the state folder, as one record (record.h). The
 * file 'startup' is the startup datastore. The file 'confirm' is the configuration that an
 * unconfirmed commit is rolled back to.
 *
 * Stateless; any thread, but each file must have only one writer at a time.
 */
#ifndef NORIA_DATASTORE_STORED_H
#define NORIA_DATASTORE_STORED_H

#include "agent/datastore/snapshot.h"

#define STORED_STARTUP "startup"
#define STORED_CONFIRM "confirm"

/**
 * Write a configuration to a file. It is on stable storage on return. A failure leaves the previous
 * contents in place.
 */
enum outcome stored_write(const struct schema *schema, const char *folder, const char *name,
                          const struct snapshot *snapshot, struct error *err);

/**
 * Read a configuration from its file.
 * @param[out] snapshot The caller must validate it with transaction_validate(). It is NULL, with
 *     the outcome DONE, if the file does not exist.
 * @return FAILED if the file is damaged; the error names the file and offset.
 */
enum outcome stored_read(const struct schema *schema, const char *folder, const char *name,
                         struct snapshot **snapshot, struct error *err);

/** Remove a configuration's file, durably. A missing file is not an error. */
enum outcome stored_remove(const char *folder, const char *name, struct error *err);

#endif
