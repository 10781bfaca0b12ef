/*
 * Lines of `drbdsetup events2`: "change device name:r0 volume:0 disk:UpToDate".
 * What the words mean is said in drbdsetup(8); DRBD 8.4 and 9 print one format. Pure; any thread.
 */
#ifndef NORIA_VOLUME_EVENT_H
#define NORIA_VOLUME_EVENT_H

#include <stdbool.h>
#include <stddef.h>

/** What has happened. */
enum drbd_action {
    DRBD_EXISTS, /**< The object was there before the first line. */
    DRBD_CREATE,
    DRBD_CHANGE,
    DRBD_RENAME,
    DRBD_DESTROY,
    DRBD_CALL,     /**< A handler is called. */
    DRBD_RESPONSE, /**< It has ended. */
};

/** To what. */
enum drbd_object {
    DRBD_RESOURCE,
    DRBD_CONNECTION,
    DRBD_DEVICE,
    DRBD_PEER_DEVICE,
    DRBD_PATH,
    DRBD_HELPER,
    DRBD_ALL,     /**< "exists -": the initial state is complete. */
    DRBD_IGNORED, /**< The line has an action or an object that the agent does not know. */
};

/** A line. Its texts are parts of the buffer that it was read from. */
struct drbd_event {
    enum drbd_action action;
    enum drbd_object object;
    const char *fields, *end; /**< Words "key:value", each ended by a zero. */
};

/**
 * Read a line.
 * @param line Cut into pieces, to which the event points.
 * @return false: the line is about a known object, but does not name its resource.
 */
bool drbd_event_read(char *line, struct drbd_event *event);

/** The value of a field, or NULL. */
const char *drbd_event_get(const struct drbd_event *event, const char *key);

#endif
