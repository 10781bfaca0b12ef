/*
 * Detects and loads DRBD's kernel module.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "backends/volume/volume.h"
#include "base/file.h"
#include "base/string_match.h"
#include "base/systemd.h"

#define VERSION_FILE "/sys/module/drbd/version"

bool volume_module_look(struct volume *volume)
{
    AUTO_FREE char *text = file_read_at(AT_FDCWD, VERSION_FILE, 4096, NULL);
    uv_mutex_lock(&volume->lock);
    snprintf(volume->module, sizeof(volume->module), "%.*s", text ? (int)strcspn(text, "\n") : 0,
             text ? text : "");
    volume->version = !text ? DRBD_NONE : starts_with(text, "8.") ? DRBD_8_4 : DRBD_9;
    uv_mutex_unlock(&volume->lock);
    return text != NULL;
}

void volume_module_load(struct command_queue *commands)
{
    if (!has_systemd())
        command_queue_add(commands, "drbd", ARGUMENTS("modprobe", "drbd"));
    else /* The unit's sandbox forbids loading modules. */
        command_queue_add(commands, "drbd", ARGUMENTS("systemctl", "start", "modprobe@drbd"));
}
