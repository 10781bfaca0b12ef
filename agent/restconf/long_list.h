/*
 * The instances of a very long list as the text of a reply. Each is printed when it has been read,
 * so that a reply never needs the trees of all. A struct belongs to the thread of its request.
 */
#ifndef NORIA_RESTCONF_LONG_LIST_H
#define NORIA_RESTCONF_LONG_LIST_H

#include "agent/restconf/answer.h"

/** Initialise it with {.text.may_fail = true}, and free `text` with text_free(). */
struct long_list {
    const struct lysc_node *schema; /**< NULL while there is no instance. */
    struct text text;               /**< The XML elements, or the members of the JSON array. */
    size_t count;
};

/** Print an instance with libyang's print options. Out of memory, the request's reply fails. */
void long_list_add(struct long_list *list, struct request *request, const struct lyd_node *instance,
                   uint32_t options);

/** Move the instances to the reply's body, as the whole of it. */
void long_list_print(struct long_list *list, struct request *request);

/** Move the instances into their top-level container, whose text ends the reply's body. */
void long_list_print_within(struct long_list *list, struct request *request);

#endif
