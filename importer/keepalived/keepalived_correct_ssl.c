/*
 * Drop the files of keepalived's SSL block that the agent could not open. The agent would reject a
 * commit that names such a file.
 */
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/program.h"

/*
 * Return whether a path is in a folder that the systemd sandbox of noriad.service hides from the
 * agent.
 */
static bool is_hidden(const char *path)
{
    static const char *const folders[] = {"/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/"};
    for (size_t i = 0; i < COUNT(folders); i++)
        if (starts_with(path, folders[i]))
            return true;
    return false;
}

/* Return whether to keep the file that a statement names. If not, report why. */
static bool correct_file(struct import *import, const struct statement *statement)
{
    const char *keyword = statement->words[0], *path = statement->words[1];
    const bool here = !import->other_node && !import->alone;
    if (here && program_is_missing(path)) {
        import_left(import, statement->place,
                    "%s: this node has no file %s, so keepalived starts no SSL_GET; Noria's checks "
                    "do without the file",
                    keyword, path);
        return false;
    }
    AUTO_FREE char *real = here ? realpath(path, NULL) : NULL;
    const bool hidden = is_hidden(path) || (real && is_hidden(real));
    if (!hidden)
        return true;
    AUTO_FREE char *advice = program_advise_copy(path, "600");
    import_left(import, statement->place,
                "%s: noriad.service cannot read %s, so the checks do without it; %s", keyword, path,
                advice);
    return false;
}

/*
 * Drop the unusable files of an SSL block. If either the certificate or the key is unusable, drop
 * both: a certificate without its key would fail every check.
 */
static void correct_block(struct import *import, struct statement *block)
{
    bool paired = true;
    for (struct statement **at = &block->child; *at;) {
        const char *keyword = (*at)->words[0];
        const bool own = !strcmp(keyword, "certificate") || !strcmp(keyword, "key");
        if ((!own && strcmp(keyword, "ca") != 0) || (*at)->count < 2 || correct_file(import, *at)) {
            at = &(*at)->next;
            continue;
        }
        paired = paired && !own;
        statement_drop(at);
    }
    if (paired)
        return;
    statement_drop_all(&block->child, "certificate");
    statement_drop_all(&block->child, "key");
}

void correct_ssl(struct import *import, struct statement *all)
{
    for (struct statement *one = all; one; one = one->next)
        if (!strcmp(one->words[0], "SSL"))
            correct_block(import, one);
}
