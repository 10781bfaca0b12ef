/*
 * Keys of lists that are secrets, in the paths of errors. A pure function; any thread.
 */
#ifndef NORIA_SCHEMA_SECRET_KEYS_H
#define NORIA_SCHEMA_SECRET_KEYS_H

/** Take such keys out of an instance path, in place, before it is logged or sent. NULL is legal. */
void secret_keys_remove(char *path);

#endif
