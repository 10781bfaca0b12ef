/*
 * Reading haresources.
 */
#include "backends/cluster/heartbeat/haresources.h"

#include <fcntl.h>
#include <stddef.h>
#include <string.h>

#include "base/file.h"
#include "base/string_match.h"

#define BLANKS " \t\r"

#define LARGEST ((size_t)1 << 20)

char *haresources_read(void)
{
    return file_read_at(AT_FDCWD, HARESOURCES, LARGEST, NULL);
}

bool haresource_is_address(const char *name)
{
    return strspn(name, "0123456789./") >= 7 || starts_with(name, "IPaddr::") ||
           starts_with(name, "IPaddr2::");
}

/* Remove comments, and join lines that end in a backslash. */
static void plain(char *text)
{
    char *to = text;
    for (const char *from = text; *from; from++) {
        if (*from == '#')
            from += strcspn(from, "\n");
        if (from[0] == '\\' && from[1] == '\n')
            from++;
        else if (*from)
            *to++ = *from;
        if (!*from)
            break;
    }
    *to = '\0';
}

static void each_of_line(char *line, void (*found)(void *arg, const struct haresource *resource),
                         void *arg)
{
    char *rest = NULL, *node = strtok_r(line, BLANKS, &rest);
    char *name = node ? strtok_r(NULL, BLANKS, &rest) : NULL;
    struct haresource resource = {.node = node, .group = name};
    while (name) {
        char *next = strtok_r(NULL, BLANKS, &rest);
        resource.name = name;
        resource.alone = name == resource.group && !next;
        found(arg, &resource);
        name = next;
    }
}

void haresources_each(char *text, void (*found)(void *arg, const struct haresource *resource),
                      void *arg)
{
    char *rest = NULL;
    plain(text);
    for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
        each_of_line(line, found, arg);
}
