/*
 * Recognising and collecting the passwords in configuration lines.
 */
#include "cli/grammar/password.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

enum password_use password_word(const struct place *place, const char *word)
{
    const struct lysc_node *in = place->in;
    if (!in || place->calls || strcmp(in->module->name, "noria-agent") != 0 ||
        (strcmp(word, "password") != 0 && strcmp(word, "password-file") != 0))
        return PASSWORD_NONE;
    if (!strcmp(in->name, "auth"))
        return PASSWORD_AUTH_KEY;
    if (!strcmp(in->name, "privacy"))
        return PASSWORD_PRIVACY_KEY;
    if (place_find(place, "privacy"))
        return PASSWORD_BOTH_KEYS;
    return place_find(place, "password") ? PASSWORD_HASH : PASSWORD_NONE;
}

bool password_is_left_out(const struct place *place, const char *word)
{
    struct place above = *place;
    above.in = lysc_data_parent(place->in);
    if (!strcmp(word, "password"))
        return false;
    return place_find(place, word) ||
           (place->in->nodetype == LYS_CONTAINER && above.in && place_find(&above, word));
}

static void forget(struct password *password)
{
    if (password->word)
        explicit_bzero(password->word, strlen(password->word));
    free(password->word);
    free(password->place);
}

void passwords_add(struct passwords *passwords, struct password password,
                   const struct lyd_node *place)
{
    size_t at = 0;
    password.place = allocated(lyd_path(place, LYD_PATH_STD, NULL, 0));
    password.word = xstrdup(password.word);
    array_grow(&passwords->list, passwords->count, &passwords->room, sizeof(password));
    while (at < passwords->count && (passwords->list[at].leaf != password.leaf ||
                                     strcmp(passwords->list[at].place, password.place) != 0))
        at++;
    if (at < passwords->count)
        forget(&passwords->list[at]);
    else
        passwords->count++;
    passwords->list[at] = password;
}

void passwords_clear(struct passwords *passwords)
{
    for (size_t i = 0; i < passwords->count; i++)
        forget(&passwords->list[i]);
    free(passwords->list);
    *passwords = (struct passwords){.count = 0};
}
