/*
 * The major versions of DRBD, which differ in their options and files.
 */
#ifndef NORIA_VOLUME_VERSION_H
#define NORIA_VOLUME_VERSION_H

/** Which DRBD the kernel has. */
enum drbd_version { DRBD_NONE = 0, DRBD_8_4 = 84, DRBD_9 = 90 };

#endif
