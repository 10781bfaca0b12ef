#include "agent/restconf/long_list.h"

#include <stdlib.h>
#include <string.h>

void long_list_add(struct long_list *list, struct request *request, const struct lyd_node *instance,
                   uint32_t options)
{
    AUTO_FREE char *text = answer_print(request, instance, options);
    if (!text)
        return;
    if (request->format == FORMAT_JSON) { /* The text is {"module:list":[INSTANCE]}. */
        const char *first = strchr(text, '[') + 1;
        text_add_string(&list->text, list->count ? "," : "");
        text_add(&list->text, first, strlen(first) - strlen("]}"));
    } else {
        text_add_string(&list->text, text);
    }
    list->schema = instance->schema;
    list->count++;
}

void long_list_print(struct long_list *list, struct request *request)
{
    struct answer *answer = &request->answer;
    const bool json = request->format == FORMAT_JSON;
    if (json)
        text_printf(&answer->body, "{\"%s:%s\":[", list->schema->module->name, list->schema->name);
    text_join(&answer->body, &list->text);
    text_add_string(&answer->body, json ? "]}" : "");
}

static void print_within_json(struct long_list *list, struct answer *answer)
{
    struct text *body = &answer->body;
    body->length -= strlen("}");
    text_printf(&answer->body, "%s\"%s\":[", body->data[body->length - 1] == '{' ? "" : ",",
                list->schema->name);
    text_join(body, &list->text);
    text_add_string(body, "]}");
}

static void print_within_xml(struct long_list *list, struct answer *answer)
{
    const char *container = list->schema->parent->name;
    struct text *body = &answer->body;
    const bool empty = body->data[body->length - strlen("/>")] == '/';
    body->length -= empty ? strlen("/>") : strlen("</>") + strlen(container);
    text_add_string(body, empty ? ">" : "");
    text_join(body, &list->text);
    text_printf(&answer->body, "</%s>", container);
}

void long_list_print_within(struct long_list *list, struct request *request)
{
    if (request->answer.body.failed)
        return;
    if (request->format == FORMAT_JSON)
        print_within_json(list, &request->answer);
    else
        print_within_xml(list, &request->answer);
}
