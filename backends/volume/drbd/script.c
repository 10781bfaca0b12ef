#include "backends/volume/drbd/script.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

/*
 * Split a line into words in place. Return an array that the caller frees, or NULL if out of
 * memory.
 */
static char **split(char *line, size_t *count)
{
    char **words = calloc(strlen(line) / 2 + 2, sizeof(*words));
    *count = 0;
    while (words && *(line += strspn(line, " "))) {
        char *end = words[(*count)++] = line;
        for (; *line && *line != ' '; line++) {
            line += *line == '\\' && line[1];
            *end++ = *line;
        }
        line += *line == ' ';
        *end = 0;
    }
    return words;
}

/*
 * Reduce `*word` to the plain program name, and return whether that is drbdsetup or drbdmeta.
 * drbdadm prints the variant for the loaded module, such as "drbdsetup-84". The suffix can be
 * dropped, since the plain drbdsetup runs the right variant by itself.
 */
static bool name_program(char **word)
{
    char *slash = strrchr(*word, '/');
    *word = slash ? slash + 1 : *word;
    (*word)[strcspn(*word, "-")] = 0;
    return !strcmp(*word, "drbdsetup") || !strcmp(*word, "drbdmeta");
}

bool drbd_script_read(char *text, struct drbd_script *script)
{
    char *rest = NULL;
    *script = (struct drbd_script){0};
    for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        size_t count;
        char **words = split(line, &count);
        if (count < 3 || !name_program(words)) {
            free(words);
            drbd_script_free(script);
            return false;
        }
        ARRAY_APPEND(script->commands, script->count, script->room, words);
    }
    return true;
}

void drbd_script_free(struct drbd_script *script)
{
    for (size_t i = 0; i < script->count; i++)
        free(script->commands[i]);
    free(script->commands);
    *script = (struct drbd_script){0};
}
