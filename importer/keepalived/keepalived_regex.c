/*
 * Import the regular expression of keepalived's HTTP checks, with its options.
 */
#include <stdlib.h>
#include <string.h>

#include "importer/keepalived/keepalived.h"
#include "importer/keepalived/keepalived_correct.h"

/*
 * The options of regex_options. An expression can set most of them itself, as in "(?i)". Those with
 * a name become a regex-option. Those with "" do not change what a valid expression matches.
 */
static const char *const regex_options[][2] = {
    {"caseless", "(?i)"},
    {"multiline", "(?m)"},
    {"dotall", ""}, /* Noria's default */
    {"extended", "(?x)"},
    {"ungreedy", "(?U)"},
    {"dupnames", "(?J)"},
    {"utf", "(*UTF)"},
    {"ucp", "(*UCP)"},
    {"no_auto_capture", "(?n)"},
    {"no_auto_possess", "(*NO_AUTO_POSSESS)"},
    {"no_dotstar_anchor", "(*NO_DOTSTAR_ANCHOR)"},
    {"no_start_optimize", "(*NO_START_OPT)"},
    {"allow_empty_class", "allow-empty-class"},
    {"alt_bsux", "alt-bsux"},
    {"alt_circumflex", "alt-circumflex"},
    {"alt_verbnames", "alt-verbnames"},
    {"dollar_endonly", "dollar-endonly"},
    {"firstline", "firstline"},
    {"match_unset_backref", "match-unset-backref"},
    {"auto_callout", ""},
    {"never_backslash_c", ""},
    {"never_ucp", ""},
    {"never_utf", ""},
    {"use_offset_limit", ""},
};

/* Return whether any regex_options line of a block has an option. */
static bool has_option(const struct statement *block, const char *option)
{
    for (; block; block = block->next)
        if (!strcmp(block->words[0], "regex_options") &&
            statement_index(block, option) < block->count)
            return true;
    return false;
}

void keepalived_regex(const struct reading *reading, const struct statement *statement)
{
    const char *text = statement->count > 1 ? statement->words[1] : "";
    AUTO_FREE char *head =
        xformat("%s", strchr(text, '.') && !has_option(reading->block, "dotall") ? "(?-s)" : "");
    size_t verbs = 0; /* Items such as "(*UTF)" must come first. */
    while (!strncmp(text + verbs, "(*", 2) && strchr(text + verbs, ')'))
        verbs += strcspn(text + verbs, ")") + 1;
    for (size_t i = 0; i < COUNT(regex_options); i++) {
        const char *own = regex_options[i][1];
        if (!*own || !has_option(reading->block, regex_options[i][0]))
            continue;
        if (*own != '(') {
            import_leaf(reading->import, statement->place, reading->node, "regex-option", own);
            continue;
        }
        char *more = own[1] == '*' ? xformat("%s%s", own, head) : xformat("%s%s", head, own);
        free(head);
        head = more;
    }
    AUTO_FREE char *regex = xformat("%.*s%s%s", (int)verbs, text, head, text + verbs);
    import_leaf(reading->import, statement->place, reading->node, "regex", regex);
}
