/*
 * Lets systemd mount the local volumes at a boot. The agent lists them in a file of the format of
 * fstab(5), and noria-mount-generator has systemd make mount units of that file. The agent itself
 * mounts by mount(8), and systemd then shows the unit as active.
 */
#ifndef NORIA_STORAGE_FSTAB_H
#define NORIA_STORAGE_FSTAB_H

#include <stdio.h>

#include "backends/storage/places.h"

/**
 * Return the text of the file, which the caller frees. It is "" if no volume needs a unit. Any
 * thread.
 * @param system The node's /etc/fstab, or NULL.
 */
char *fstab_text(const struct places *places, FILE *system);

/**
 * Bring the file in line with the applied configuration and the orders, and make systemd read a
 * changed file. Do nothing outside noriad.service, whose variable NORIA_FSTAB names the file.
 * Worker thread.
 * @param[out] fault Gets the error on a failure, and is not touched otherwise.
 */
void fstab_update(struct storage *storage, char fault[512]);

/**
 * Wait some seconds at most until systemd has noticed an unmount. If the device vanished earlier,
 * systemd would stop the unit, and with it the units of all inner mounts. Worker thread.
 */
void fstab_await_unmount(struct storage *storage, const char *point);

/** Queue a job that calls fstab_update(). Core thread. */
void fstab_queue_update(struct storage *storage);

#endif
