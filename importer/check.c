/*
 * Commands and URLs of imported health checks.
 */
#include "importer/check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "importer/program.h"

/* The max-elements of the leaf-list 'argument'. */
#define ARGUMENTS_MOST 64

static bool fits_leaf_list(char *const *arguments, size_t count)
{
    if (count > ARGUMENTS_MOST)
        return false;
    for (size_t i = 0; i < count; i++)
        for (size_t earlier = 0; earlier < i; earlier++)
            if (!strcmp(arguments[earlier], arguments[i]))
                return false;
    return true;
}

/*
 * Write a shell command that runs the program $0. The test makes a missing program a failure: the
 * shell's own exit status 127 would be a weight to a dynamic check.
 */
static char *write_script(char *const *arguments, size_t count, enum import_told told)
{
    struct text script = {0};
    text_printf(&script, "test -x \"$0\" && exec \"$0\"%s",
                told == IMPORT_TOLD_FIRST ? " \"$@\"" : "");
    for (size_t i = 0; i < count; i++) {
        AUTO_FREE char *word = program_quote(arguments[i]);
        text_printf(&script, " %s", word);
    }
    text_add_string(&script, told == IMPORT_TOLD_LAST ? " \"$@\"" : "");
    return text_take(&script);
}

void import_command(struct import *import, struct place place, const char *keyword,
                    struct lyd_node *command, char *const *words, size_t count,
                    enum import_told told)
{
    if (!count)
        return;
    /* A program without a whole path is refused below. A shell would search for it. */
    if (*words[0] == '/' && !fits_leaf_list(words + 1, count - 1)) {
        char *shell[] = {"/bin/sh", "-c", write_script(words + 1, count - 1, told), words[0]};
        import_command(import, place, keyword, command, shell, COUNT(shell),
                       told ? IMPORT_TOLD_LAST : told);
        free(shell[2]);
        return;
    }
    for (size_t i = 1; i < count; i++)
        if (!import_secret(import, place, command, "argument", words[i])) {
            import_left(import, place,
                        "%s: the check is left out, since its arguments are too long or not text; "
                        "put the command into a script",
                        keyword);
            return;
        }
    import_leaf(import, place, command, "path", words[0]);
    if (told)
        import_leaf(import, place, command, "arguments",
                    told == IMPORT_TOLD_FIRST ? "ldirectord" : "ldirectord-after");
}

char *import_encode_url(const char *text)
{
    char *encoded = xcalloc(strlen(text) + 1, sizeof("%20")), *to = encoded;
    for (const unsigned char *at = (const unsigned char *)text; *at; at++)
        if (*at >= '!' && *at <= '~')
            *to++ = (char)*at;
        else
            to += snprintf(to, sizeof("%20"), "%%%02X", *at);
    return encoded;
}
