#include "backends/volume/drbd/diagnostics.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"

#define COMMAND "Command '"

/* Whether a line is a call that 'drbdadm -v' tells before it makes it: "drbdsetup attach 3 ...". */
static bool is_call(const char *line)
{
    const char *end = line + strcspn(line, " \n"), *name = end;
    while (name > line && name[-1] != '/')
        name--;
    return *end == ' ' && end > line && end[-1] != ':' &&
           (!strncmp(name, "drbdsetup", strlen("drbdsetup")) ||
            !strncmp(name, "drbdmeta", strlen("drbdmeta")));
}

/* What is noise in the lines of DRBD's tools. */
static bool is_noise(const char *line)
{
    static const char *const beginnings[] = {COMMAND,
                                             "additional info from kernel",
                                             "stdin not a TTY",
                                             "md_offset",
                                             "al_offset",
                                             "bm_offset",
                                             "You want me to create",
                                             "initializing",
                                             "Writing meta data",
                                             "Do you want to proceed",
                                             "Operation canceled",
                                             "Operation refused"};
    for (size_t i = 0; i < sizeof(beginnings) / sizeof(*beginnings); i++)
        if (!strncmp(line, beginnings[i], strlen(beginnings[i])))
            return true;
    return !*line || is_call(line) || strstr(line, "skipped due to earlier error");
}

char *command_complaint(const char *output)
{
    char *text = NULL, *copy = strdup(output), *rest = NULL;
    size_t size;
    FILE *out = copy ? open_memstream(&text, &size) : NULL;
    for (char *line = out ? strtok_r(copy, "\n", &rest) : NULL; line;
         line = strtok_r(NULL, "\n", &rest)) {
        line += strspn(line, " \t");
        line += strncmp(line, "??: ", 4) ? 0 : 4; /* in place of a minor */
        if (!is_noise(line))
            fprintf(out, "%s%s", ftell(out) ? " " : "", line);
    }
    if (out)
        fclose(out);
    free(copy);
    return text;
}

/* What a call is about: "drbdmeta MINOR ..." or "drbdsetup VERB OBJECT ...". */
static char *object_of(const char *call)
{
    const char *meta = strstr(call, "drbdmeta"), *word = call + strcspn(call, " ");
    bool has_verb = !meta || meta >= word;
    word += strspn(word, " ");
    if (has_verb)
        word += strcspn(word, " \n");
    word += strspn(word, " ");
    return strndup(word, strcspn(word, " \n"));
}

/* Before a disk is attached, drbdmeta brings its metadata up to date, and may tell what it did. */
static bool attaches(const char *call, const char *object)
{
    const char *attach = strstr(call, " attach ");
    size_t length = strlen(object);
    return attach && attach < call + strcspn(call, "\n") &&
           !strncmp(attach + strlen(" attach "), object, length) &&
           attach[strlen(" attach ") + length] == ' ';
}

/* Whether a call failed. @param said What it said. @param next The next call, or the end. */
static bool has_failed(const struct complaint *complaint, const char *said, const char *next)
{
    return strstr(said, COMMAND) || (*complaint->text && !attaches(next, complaint->object));
}

struct complaint *complaints_read(const char *output, size_t *count)
{
    struct complaint *complaints = NULL;
    size_t room = 0;
    const char *call = NULL, *line = output;
    *count = 0;
    for (bool more = true; more; line += strcspn(line, "\n"), line += *line == '\n') {
        more = *line;
        if (more && !is_call(line))
            continue;
        const char *from = call ? call + strcspn(call, "\n") : line;
        char *said = strndup(from, (size_t)(line - from));
        struct complaint complaint = {.object = call ? object_of(call) : NULL,
                                      .text = said ? command_complaint(said) : NULL};
        if (complaint.object && complaint.text && has_failed(&complaint, said, line) &&
            array_grow(&complaints, *count, &room, sizeof(*complaints))) {
            complaints[(*count)++] = complaint;
        } else {
            free(complaint.object);
            free(complaint.text);
        }
        free(said);
        call = line;
    }
    return complaints;
}

void complaints_free(struct complaint *complaints, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(complaints[i].object);
        free(complaints[i].text);
    }
    free(complaints);
}
