/*
 * Marks elements and attributes as read, in their '_private' field, and passes the results on to
 * the callbacks of struct cib_sink.
 */
#include "backends/cluster/pacemaker/cib_reader.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static char mark;

const char *cib_take(const xmlNode *element, const char *attribute)
{
    for (xmlAttr *one = element->properties; one; one = one->next)
        if (!strcmp((const char *)one->name, attribute))
            one->_private = &mark;
    return xml_value(element, attribute);
}

const xmlNode *cib_mark(const xmlNode *element)
{
    if (element) {
        ((xmlNode *)element)->_private = &mark;
        cib_take(element, "id");
    }
    return element;
}

void cib_mark_all(const xmlNode *element)
{
    for (xmlAttr *one = cib_mark(element)->properties; one; one = one->next)
        one->_private = &mark;
    CIB_EACH(child, element)
        cib_mark_all(child);
}

const xmlNode *cib_follow(const xmlNode *element)
{
    const xmlNode *found = cib_resolve(cib_mark(element));
    if (found != element)
        cib_take(element, "id-ref");
    return cib_mark(found);
}

void cib_report(struct cib_reader *reader, const xmlNode *element, bool harmless,
                const char *format, ...)
{
    const char *id = xml_value_or(element, "id", xml_value(element, "id-ref"));
    char text[512];
    int length =
        snprintf(text, sizeof(text), "%.64s%s%.128s: ", element->name, id ? " " : "", id ? id : "");
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text + length, sizeof(text) - (size_t)length, format, arguments);
    va_end(arguments);
    reader->left++;
    reader->sink->left(reader->sink->arg, element, text, harmless);
}

/* The reports give only names, because values may be secrets. */
void cib_sweep(struct cib_reader *reader, const xmlNode *element)
{
    if (!element->_private) {
        cib_leave(reader, element, "Noria has none in %.64s; it stays in the cluster as it is",
                  element->parent->name);
        cib_mark_all(element);
        return;
    }
    for (xmlAttr *one = element->properties; one; one = one->next) {
        if (!one->_private)
            cib_leave(reader, element, "Noria has no %.64s; it stays in the cluster as it is",
                      one->name);
        one->_private = &mark;
    }
    CIB_EACH(child, element)
        cib_sweep(reader, child);
}

struct lyd_node *cib_entry(struct cib_reader *reader, const xmlNode *element,
                           struct lyd_node *parent, const char *list, const char *const *keys)
{
    const char *all[CIB_KEYS] = {NULL};
    for (size_t i = 0; i < CIB_KEYS && keys[i]; i++)
        all[i] = keys[i];
    struct lyd_node *entry = reader->sink->entry(reader->sink->arg, element, parent, list, all);
    reader->left += !entry;
    if (entry)
        cib_mark(element);
    else
        cib_mark_all(element);
    return entry;
}

bool cib_leaf(struct cib_reader *reader, const xmlNode *element, struct lyd_node *parent,
              const char *name, const char *value)
{
    bool secret = !strcmp(parent->schema->name, "secret");
    bool well =
        !value || reader->sink->leaf(reader->sink->arg, element, parent, name, value, secret);
    reader->left += !well;
    return well;
}

bool cib_model_has(const struct lyd_node *node, const char *name)
{
    return lys_find_child(node->schema, node->schema->module, name, 0, 0, 0);
}
