/*
 * A configuration as an XML document.
 */
#include "agent/datastore/document.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/bulk.h"
#include "agent/datastore/edit.h"
#include "agent/schema/libyang.h"
#include "agent/schema/libyang_fields.h"
#include "base/text.h"
#include "base/xml_file.h"
#include "base/xml_scan.h"

#define BASE "urn:ietf:params:xml:ns:netconf:base:1.0"

/* Text that libyang reads, and that says what it means. @param[out] xml To be freed. */
static enum outcome read_text(const char *octets, size_t size, char **xml, struct error *err)
{
    enum outcome outcome = xml_file_read(octets, size, xml, err);
    if (outcome != DONE)
        return outcome;
    const char *end = *xml + strlen(*xml), *at = *xml, *other;
    struct xml_tag tag = {0};
    while (!tag.edits && (at = strchr(at, '<')) && end - at > 1) {
        other = xml_behind_other(at, end);
        at = other ? other : xml_behind_tag(at, end, &tag);
    }
    if (!tag.edits)
        return DONE;
    free(*xml);
    *xml = NULL;
    return edit_refuse_bare(tag.edits, err);
}

/* So that libyang reads it exactly as it reads what comes in an edit-config. */
static enum outcome parse(const struct schema *schema, const char *xml, struct lyd_node **owner,
                          struct error *err)
{
    static const char beginning[] = "<edit-config xmlns=\"" BASE "\">", ending[] = "</edit-config>";
    char *wrapped;
    if (asprintf(&wrapped, "%s%s%s", beginning, xml, ending) < 0)
        return fail_memory(err);
    *owner = NULL;
    const LY_ERR result =
        libyang_parse_operation(schema->ctx, wrapped, LYD_TYPE_RPC_YANG, owner, NULL);
    free(wrapped);
    if (result == LY_EMEM)
        return fail_memory(err);
    return result ? schema_refuse(schema, NULL, err, "The file is not well-formed XML.") : DONE;
}

static enum outcome find_config(const struct lyd_node *owner, struct lyd_node **config,
                                struct error *err)
{
    const struct lyd_node *node = lyd_child(owner);
    if (!node || node->next || !node->schema || strcmp(LYD_NAME(node), "config") != 0)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The file must have one element, <config xmlns=\"" BASE "\">.");
    if (!libyang_any_place(node))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The element config of the file must hold elements, not text.");
    *config = libyang_any_tree(node);
    return DONE;
}

static enum outcome read_config(const struct schema *schema, const char *xml,
                                struct lyd_node **owner, struct lyd_node **config,
                                struct error *err)
{
    enum outcome outcome = parse(schema, xml, owner, err);
    if (outcome == DONE)
        outcome = find_config(*owner, config, err);
    if (outcome != DONE) {
        lyd_free_all(*owner);
        *owner = NULL;
    }
    return outcome;
}

enum outcome document_read(const struct schema *schema, const char *octets, size_t size,
                           struct lyd_node **owner, struct lyd_node **config, struct error *err)
{
    AUTO_FREE char *xml = NULL;
    *owner = NULL;
    enum outcome outcome = read_text(octets, size, &xml, err);
    return outcome == DONE ? read_config(schema, xml, owner, config, err) : outcome;
}

static enum outcome read_bare(const struct schema *schema, const char *xml, struct lyd_node **owner,
                              struct lyd_node **config, struct error *err)
{
    const char *end = xml + strlen(xml), *tag = xml_first_tag(xml, end);
    *owner = NULL;
    if (tag && xml_is_named(tag, end, "config"))
        return read_config(schema, xml, owner, config, err);
    if (lyd_parse_data_mem(schema->ctx, xml, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, owner))
        return schema_refuse(schema, NULL, err, "The file is not well-formed XML.");
    *config = *owner;
    return DONE;
}

/* Mistakes are told of the whole text, for the numbers of its lines. */
static enum outcome read_in_bulk(const struct schema *schema, const char *xml,
                                 struct document *document, struct error *err)
{
    struct error ignored = {0};
    document->bulk = bulk_cut(schema, xml, strlen(xml));
    if (document->bulk &&
        read_bare(schema, bulk_rest(document->bulk), &document->owner, &document->config,
                  &ignored) == DONE &&
        bulk_attach(document->bulk, document->config))
        return DONE;
    error_clear(&ignored);
    document_clear(document);
    return read_bare(schema, xml, &document->owner, &document->config, err);
}

enum outcome document_read_bare(const struct schema *schema, const char *octets, size_t size,
                                struct document *document, struct error *err)
{
    AUTO_FREE char *xml = NULL;
    *document = (struct document){0};
    if (octets[strspn(octets, " \t\r\n")] == '\0' && strlen(octets) == size)
        return refuse(err, TAG_INVALID_VALUE, NULL, "The file is empty.");
    enum outcome outcome = read_text(octets, size, &xml, err);
    return outcome == DONE ? read_in_bulk(schema, xml, document, err) : outcome;
}

void document_clear(struct document *document)
{
    lyd_free_all(document->owner);
    bulk_free(document->bulk);
    *document = (struct document){0};
}

/* A container's own part; its end tag waits for its lists. */
static void begin_top(struct text *xml, const struct unit *unit, const struct entry *entry)
{
    const char *name = unit->top->name, *text = entry ? entry_text(entry) : "";
    xml->failed |= !text;
    size_t length = text ? strlen(text) : 0, end = strlen(name) + 3;
    if (length > end && text[length - 2] != '/')
        text_add(xml, text, length - end);
    else
        text_printf(xml, "<%s xmlns=\"%s\">", name, unit->top->module->ns);
}

static void write_lists(struct text *xml, const struct schema *schema,
                        const struct snapshot *snapshot, const struct lysc_node *top)
{
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        if (unit->top != top || !unit->list || !unit->config)
            continue;
        size_t count, first = snapshot_range(snapshot, unit, &count);
        for (size_t e = first; e < first + count; e++) {
            const char *text = entry_text(snapshot->entries[e]);
            xml->failed |= !text;
            text_add_string(xml, text ? text : "");
            text_add_string(xml, "\n");
        }
    }
}

enum outcome document_write(const struct schema *schema, const struct snapshot *snapshot,
                            char **xml, size_t *size, struct error *err)
{
    struct text text = {.may_fail = true};
    text_add_string(&text, "<config xmlns=\"" BASE "\">\n");
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        if (unit->list || !unit->config)
            continue;
        begin_top(&text, unit, snapshot_find(snapshot, unit, ""));
        write_lists(&text, schema, snapshot, unit->top);
        text_printf(&text, "</%s>\n", unit->top->name);
    }
    text_add_string(&text, "</config>\n");
    *size = text.length;
    *xml = text_take(&text);
    return *xml ? DONE : fail_memory(err);
}
