#include "backends/volume/drbd/event.h"

#include <string.h>

#include "base/array.h"
#include "base/string_match.h"

static const char *const actions[] = {"exists",  "create", "change",  "rename",
                                      "destroy", "call",   "response"};
static const char *const objects[] = {"resource", "connection", "device", "peer-device",
                                      "path",     "helper",     "-"};

bool drbd_event_read(char *line, struct drbd_event *event)
{
    char *end = line + strlen(line), *rest = NULL;
    int action = string_index(strtok_r(line, " ", &rest), actions, COUNT(actions));
    char *word = action < 0 ? NULL : strtok_r(NULL, " ", &rest);
    int object = string_index(word, objects, COUNT(objects));
    *event = (struct drbd_event){DRBD_CHANGE, DRBD_IGNORED, end, end};
    if (!word || object < 0 || (object == DRBD_ALL && action != DRBD_EXISTS))
        return true;
    *event = (struct drbd_event){(enum drbd_action)action, (enum drbd_object)object,
                                 word + strlen(word), end};
    for (; word < end; word++)
        if (*word == ' ')
            *word = 0;
    return object == DRBD_ALL || drbd_event_get(event, "name");
}

/*
 * Only the first colon of a word separates the key from the value, since a value may contain
 * colons: "local:ipv4:10.0.0.1:7788".
 */
const char *drbd_event_get(const struct drbd_event *event, const char *key)
{
    size_t length = strlen(key);
    for (const char *word = event->fields; word < event->end; word += strlen(word) + 1)
        if (!strncmp(word, key, length) && word[length] == ':')
            return word + length + 1;
    return NULL;
}
