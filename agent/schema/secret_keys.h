/*
 * Removes secret list keys from the paths in errors. The function is pure. Any thread.
 */
#ifndef NORIA_SCHEMA_SECRET_KEYS_H
#define NORIA_SCHEMA_SECRET_KEYS_H

/**
 * Remove secret list keys from an instance path, in place. Call it before the path is logged or
 * sent. The path may be NULL.
 */
void secret_keys_remove(char *path);

#endif
