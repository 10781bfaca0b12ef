#include "importer/keepalived/keepalived_service.h"

#include <fcntl.h>
#include <regex.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"

/* A larger file is not taken for a script. */
#define SCRIPT_MAX ((size_t)256 << 10)

/* keepalived's name, unless it is a folder or a part of a longer name. */
#define NAME "\\<keepalived(\\.service|\\.pid)?([^[:alnum:]/._-]|$)"
#define KILL "\\<(p?kill|killall)\\>"

/* A shell command that acts on keepalived, before any comment. */
static const char use[] = "^[^#\n]*((\\<systemctl |\\<service |/init\\.d/|\\<invoke-rc\\.d |" KILL
                          ")[^#;&|\n]*" NAME "|" NAME "[^#;&\n]*xargs[^#\n]*" KILL ")";

/* Return the number of the first line that acts on keepalived, or 0. */
static size_t find_use(const regex_t *pattern, char *text)
{
    size_t number = 1;
    for (const char *line; (line = strsep(&text, "\n")); number++)
        if (strstr(line, "keepalived") && !strstr(line, " -0 ") &&
            !regexec(pattern, line, 0, NULL, 0))
            return number;
    return 0;
}

static size_t find_use_in_file(const regex_t *pattern, const char *path)
{
    struct stat status;
    size_t size = 0;
    AUTO_FREE char *text = *path == '/' && !stat(path, &status) && S_ISREG(status.st_mode)
                               ? file_read_at(AT_FDCWD, path, SCRIPT_MAX, &size)
                               : NULL;
    return text && strlen(text) == size ? find_use(pattern, text) : 0;
}

/* Return where a command acts on keepalived, or NULL. The caller frees the text. */
static char *find_place(const regex_t *pattern, const char *line, const struct words *command)
{
    AUTO_FREE char *copy = xstrdup(line);
    if (find_use(pattern, copy))
        return xstrdup("the command");
    for (size_t i = 0; i < command->count; i++) {
        const size_t number = find_use_in_file(pattern, command->list[i]);
        if (number)
            return xformat("line %zu of %s", number, command->list[i]);
    }
    return NULL;
}

void service_note_use(struct import *import, const struct statement *statement,
                      const struct words *command)
{
    regex_t pattern;
    if (regcomp(&pattern, use, REG_EXTENDED | REG_NOSUB))
        return;
    AUTO_FREE char *place = find_place(&pattern, statement->words[1], command);
    if (place)
        import_left(import, statement->place,
                    "%s: %s acts on keepalived's service or process, which moves no address under "
                    "Noria; to give the addresses up, let a tracked script end with 'exit 1'",
                    statement->words[0], place);
    regfree(&pattern);
}
