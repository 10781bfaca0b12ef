/*
 * Compares two versions of Heartbeat's files. The older version may have been written by hand.
 */
#include "backends/cluster/heartbeat/agreement.h"

#include <string.h>
#include <strings.h>

#include "backends/cluster/heartbeat/directives.h"
#include "backends/cluster/heartbeat/haresources.h"
#include "base/string_match.h"

/*
 * A cursor on one word of a file's text. Initialise it with `text` pointing to the start of the
 * file.
 */
struct word {
    const char *text;
    size_t length;
    const char *directive; /* The first word of the current line. */
};

/* Advance to the next word outside comments. Return whether there is one. */
static bool next_word(struct word *word)
{
    const char *at = word->text + word->length;
    while (*at && strchr(HEARTBEAT_DELIMITERS "\n#", *at)) {
        if (*at == '\n')
            word->directive = NULL;
        at += *at == '#' ? strcspn(at, "\n") : 1;
    }
    word->text = at;
    word->length = strcspn(at, HEARTBEAT_DELIMITERS "\n#");
    word->directive = word->directive ? word->directive : at;
    return word->length;
}

/*
 * Advance to the next value of any directive whose name starts with `directive`. Return whether
 * there is one.
 */
static bool next_value(struct word *word, const char *directive)
{
    while (next_word(word))
        if (word->text != word->directive && starts_with(word->directive, directive))
            return true;
    return false;
}

/* Return the last value of a directive, or `otherwise`, which is Heartbeat's default. */
static struct word value_of(const char *file, const char *directive, const char *otherwise)
{
    struct word word = {.text = file}, last = {.text = otherwise, .length = strlen(otherwise)};
    while (next_value(&word, directive))
        last = word;
    return last;
}

static bool same(struct word a, struct word b)
{
    return a.length == b.length && !strncasecmp(a.text, b.text, a.length);
}

static bool same_words(const char *one, const char *other)
{
    struct word a = {.text = one}, b = {.text = other};
    do {
        next_word(&a);
        next_word(&b);
    } while (a.length && a.length == b.length && !memcmp(a.text, b.text, a.length));
    return !a.length && !b.length;
}

enum heartbeat_failback heartbeat_failback(const char *ha_cf)
{
    const struct word value = value_of(ha_cf, "auto_failback", "legacy");
    AUTO_FREE char *text = xstrndup(value.text, value.length);
    const int on = heartbeat_boolean(text);
    return on < 0 ? FAILBACK_LEGACY : on ? FAILBACK_ON : FAILBACK_OFF;
}

static bool has_nodes_of(const char *ha_cf, const char *other)
{
    for (struct word wanted = {.text = other}; next_value(&wanted, "node");) {
        struct word word = {.text = ha_cf};
        while (next_value(&word, "node") && !same(word, wanted))
            ;
        if (!word.length)
            return false;
    }
    return true;
}

/* Advance to the next line "ucast INTERFACE ADDRESS". Return whether there is one. */
static bool next_link(struct word *interface, struct word *address)
{
    *interface = *address;
    if (!next_value(interface, "ucast"))
        return false;
    *address = *interface;
    return next_value(address, "ucast");
}

/*
 * Return whether the new ha.cf keeps at least one ucast link of the old one, or the old one has
 * none. Links of other kinds cannot be compared, and usually reach the same interfaces.
 */
static bool keeps_link(const char *before, const char *after)
{
    bool any = false;
    for (struct word from, to = {.text = before}; next_link(&from, &to); any = true)
        for (struct word new_from, new_to = {.text = after}; next_link(&new_from, &new_to);)
            if (same(from, new_from) && same(to, new_to))
                return true;
    return !any;
}

bool heartbeat_text_differs(const char *a, const char *b)
{
    return !a || !b || strcmp(a, b) != 0;
}

const char *heartbeat_disagreement(const char *ha_cf, const char *authkeys,
                                   const struct heartbeat_files *files)
{
    if (!ha_cf || !authkeys)
        return NULL;
    if (!same_words(authkeys, files->authkeys))
        return "the key";
    if (!same(value_of(ha_cf, "udpport", "694"), value_of(files->ha_cf, "udpport", "694")))
        return "udpport";
    if ((heartbeat_failback(ha_cf) == FAILBACK_LEGACY) !=
        (heartbeat_failback(files->ha_cf) == FAILBACK_LEGACY))
        return "the protocol of auto_failback";
    if (!has_nodes_of(ha_cf, files->ha_cf))
        return "the name of a node";
    return keeps_link(ha_cf, files->ha_cf) ? NULL : "all links";
}

/* The state of the search for a moved resource in two versions of haresources. */
struct search {
    const char *before;
    const struct haresource *wanted; /* The resource of the new file to look up in the old one. */
    char *moved;
};

static void compare(void *arg, const struct haresource *resource)
{
    struct search *search = arg;
    if (!search->moved && !strcmp(resource->name, search->wanted->name) &&
        strcasecmp(resource->node, search->wanted->node) != 0)
        search->moved = xstrdup(resource->name);
}

static void search_in(const char *file, struct search *search,
                      void (*found)(void *arg, const struct haresource *resource))
{
    AUTO_FREE char *copy = xstrdup(file ? file : "");
    haresources_each(copy, found, search);
}

static void look_up(void *arg, const struct haresource *resource)
{
    struct search *search = arg;
    search->wanted = resource;
    search_in(search->before, search, compare);
}

char *heartbeat_find_moved(const char *before, const char *after)
{
    struct search search = {.before = before};
    search_in(after, &search, look_up);
    return search.moved;
}
