/*
 * Correct the values in ldirectord's file that ldirectord interprets in its own way, or refuses.
 */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "importer/ldirectord/ldirectord.h"

/* The kind of value that a key takes. */
enum kind {
    NUMBER,   /* the first number in the value, which must be above 0 */
    NUMBER_0, /* like NUMBER, but 0 is allowed */
    YES_NO,   /* yes or no */
    WORD,     /* one of the words that the key's rule lists */
    CAPITALS, /* like WORD, but converted to upper case */
};

static const struct rule {
    const char *key;
    enum kind kind;
    const char *words; /* the allowed words, separated by blanks */
    /*
     * A message that says what is used instead of an invalid value, or NULL if the setting is
     * simply left out.
     */
    const char *then;
} rules[] = {
    {"checktimeout", NUMBER},
    {"negotiatetimeout", NUMBER},
    {"checkinterval", NUMBER},
    {"checkcount", NUMBER},
    {"failurecount", NUMBER},
    {"checkport", NUMBER},
    {"persistent", NUMBER},
    {"emailalertfreq", NUMBER_0},
    {"quiescent", YES_NO},
    {"ops", YES_NO},
    {"fork", YES_NO},
    {"service", WORD,
     "dns ftp http https http_proxy imap imaps ldap ldaps mysql nntp none oracle pgsql pop pops "
     "radius simpletcp sip smtp submission",
     "only a connection is tried"},
    {"checktype", WORD, "connect negotiate ping on off external external-perl",
     "the service is asked (negotiate)"},
    {"protocol", WORD, "tcp udp fwm", "it is that of the port"},
    {"httpmethod", CAPITALS, "GET HEAD", "it is GET"},
};

static const struct rule *rule_of(const char *key)
{
    for (size_t i = 0; i < COUNT(rules); i++)
        if (!strcmp(rules[i].key, key))
            return &rules[i];
    return NULL;
}

static bool is_among(const char *words, const char *word, bool any_case)
{
    size_t length = strlen(word);
    for (; length && *words; words += strspn(words, " ")) {
        size_t size = strcspn(words, " ");
        if (size == length &&
            !(any_case ? strncasecmp(words, word, size) : strncmp(words, word, size)))
            return true;
        words += size;
    }
    return false;
}

/*
 * Replace a value with the first number in it. Return whether there is such a number and it is
 * allowed.
 */
static bool take_number(struct setting *setting, enum kind kind)
{
    char *digits = setting->value + strcspn(setting->value, "0123456789");
    size_t length = strspn(digits, "0123456789");
    memmove(setting->value, digits, length);
    setting->value[length] = '\0';
    return strtoul(setting->value, NULL, 10) || (kind == NUMBER_0 && length);
}

/* Correct one setting. Return whether ldirectord accepts its value, and report it if not. */
static bool correct(struct import *import, struct setting *setting, const struct rule *rule)
{
    const char *value = setting->value;
    bool any_case = rule->kind == CAPITALS;
    if (rule->kind == NUMBER || rule->kind == NUMBER_0) {
        AUTO_FREE char *given = xstrdup(value);
        bool number = take_number(setting, rule->kind);
        if (!number)
            import_left(import, setting->place,
                        "%s %s: it must be a number%s; ldirectord does not start with it",
                        setting->key, given, rule->kind == NUMBER ? " above 0" : "");
        return number;
    }
    if (!strcmp(setting->key, "checktype") && isdigit((unsigned char)*value))
        return true;
    if (is_among(rule->kind == YES_NO ? "yes no" : rule->words, value, any_case)) {
        for (char *c = setting->value; any_case && *c; c++)
            *c = (char)toupper((unsigned char)*c);
        return true;
    }
    import_left(import, setting->place,
                "%s %s: it must be %s%s; ldirectord does not start with it%s%s", setting->key,
                value, rule->kind == YES_NO ? "yes or no" : "one of ",
                rule->kind == YES_NO ? "" : rule->words, rule->then ? ", and here " : "",
                rule->then ? rule->then : "");
    return false;
}

void ldirectord_correct(struct import *import, struct section *section)
{
    size_t kept = 0;
    for (size_t i = 0; i < section->count; i++) {
        struct setting *setting = &section->settings[i];
        const struct rule *rule = rule_of(setting->key);
        bool service = !strcmp(setting->key, "service");
        if (!rule || correct(import, setting, rule) || service) {
            section->settings[kept++] = *setting;
            continue;
        }
        free(setting->key);
        free(setting->value);
    }
    section->count = kept;
}
