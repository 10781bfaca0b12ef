/*
 * Validating a whole CIB is slow, so each element is validated in an otherwise empty CIB.
 */
#include "backends/cluster/pacemaker/schema.h"

#include <libxml/parser.h>
#include <libxml/relaxng.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "backends/cluster/model/area.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib.h"
#include "distribution.h"

#define FILE_NAME NORIA_PACEMAKER_SCHEMAS "/pacemaker-%u.%u.rng"
#define MESSAGE_SIZE 256

/*
 * The range of versions to search for the most permissive schema. That is pacemaker-3.N, because
 * pacemaker-4.0 has removed features that older CIBs still use.
 */
#define WIDEST_FIRST 3000
#define WIDEST_LAST 3020

static bool find_file(unsigned version, char path[64])
{
    snprintf(path, 64, FILE_NAME, version / 1000, version % 1000);
    return !access(path, R_OK);
}

/*
 * Return the version of the most permissive installed schema, or 0 if none is installed. The result
 * is not cached, because pacemaker may be upgraded while the agent runs.
 */
static unsigned find_widest(void)
{
    char path[64];
    for (unsigned version = WIDEST_LAST; version >= WIDEST_FIRST; version--)
        if (find_file(version, path))
            return version;
    return 0;
}

/*
 * Store libxml2's first error message in `arg`. IDREF errors are ignored, because an element is
 * validated without the elements that it refers to. The handler must be printf-style: otherwise
 * libxml2 writes IDREF errors to stderr.
 */
__attribute__((format(printf, 2, 3))) static void on_error(void *arg, const char *format, ...)
{
    char text[MESSAGE_SIZE], *message = arg;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (*message || strstr(text, "IDREF"))
        return;
    snprintf(message, MESSAGE_SIZE, "%.*s", (int)strcspn(text, "\n"), text);
}

static xmlRelaxNG *read_schema(unsigned version)
{
    char path[64], message[MESSAGE_SIZE] = "";
    xmlRelaxNGParserCtxt *parser = find_file(version, path) ? xmlRelaxNGNewParserCtxt(path) : NULL;
    if (!parser)
        return NULL;
    xmlRelaxNGSetParserErrors(parser, on_error, on_error, message);
    xmlRelaxNG *schema = xmlRelaxNGParse(parser);
    if (!schema)
        log_warning(AREA_CLUSTER, "cannot read %s: %s", path, message);
    xmlRelaxNGFreeParserCtxt(parser);
    return schema;
}

/* Two schemas are cached: the most permissive one, and the one that the CIB names. */
static struct {
    unsigned version;
    xmlRelaxNG *schema;
} kept[2];

/* The state of the helper thread that loads the most permissive schema. */
static struct {
    uv_work_t work;
    unsigned version; /* 0 if no schema is being loaded. */
    xmlRelaxNG *schema;
} loading;

static void load(uv_work_t *work)
{
    loading.schema = read_schema(loading.version);
}

static void on_loaded(uv_work_t *work, int status)
{
    xmlRelaxNGFree(kept[0].schema);
    kept[0].schema = loading.schema;
    kept[0].version = loading.version;
    loading.version = 0;
}

bool cib_schema_load(uv_loop_t *loop)
{
    const unsigned widest = find_widest();
    if (!widest || kept[0].version == widest)
        return true;
    if (!loading.version) {
        xmlInitParser();
        loading.version = widest;
        uv_queue_work(loop, &loading.work, load, on_loaded);
    }
    return false;
}

/*
 * Return the schema of a version, loading it if necessary.
 * @return NULL if it is not installed, or if the helper thread is still loading.
 */
static xmlRelaxNG *schema_of(unsigned version)
{
    if (loading.version)
        return NULL;
    size_t i = version != kept[0].version;
    if (kept[i].version != version) {
        xmlRelaxNGFree(kept[i].schema);
        kept[i].schema = read_schema(version);
        kept[i].version = version;
    }
    return kept[i].schema;
}

/* Create a CIB that has only the mandatory sections, all empty. @return NULL if out of memory. */
static xmlDoc *make_empty(unsigned version)
{
    char text[256];
    int length = snprintf(text, sizeof(text),
                          "<cib validate-with=\"pacemaker-%u.%u\" admin_epoch=\"0\" epoch=\"0\" "
                          "num_updates=\"0\"><configuration><crm_config/><nodes/><resources/>"
                          "<constraints/></configuration><status/></cib>",
                          version / 1000, version % 1000);
    return xmlReadMemory(text, length, NULL, NULL, XML_PARSE_NONET);
}

/*
 * Validate one element against a schema version.
 * @param element A direct child of a CIB section.
 * @param[out] message The validation error. It is "" if the element is valid, and also if out of
 *     memory.
 */
static void check_element(unsigned version, const xmlNode *element, char message[MESSAGE_SIZE])
{
    xmlRelaxNG *schema = schema_of(version);
    xmlDoc *document = schema ? make_empty(version) : NULL;
    xmlRelaxNGValidCtxt *check = document ? xmlRelaxNGNewValidCtxt(schema) : NULL;
    *message = '\0';
    if (check) {
        xmlNode *configuration = xmlDocGetRootElement(document)->children;
        xmlNode *section = (xmlNode *)xml_find(configuration, (const char *)element->parent->name);
        if (!section)
            section = xmlNewChild(configuration, NULL, element->parent->name, NULL);
        if (section)
            xmlAddChild(section, xmlDocCopyNode((xmlNode *)element, document, 1));
        xmlRelaxNGSetValidErrors(check, on_error, on_error, message);
        xmlRelaxNGValidateDoc(check, document);
    }
    xmlRelaxNGFreeValidCtxt(check);
    xmlFreeDoc(document);
}

/*
 * Return the first node of a subtree whose value has a control character, or NULL. Pacemaker would
 * turn a tab into four spaces, and other control characters into backslash escapes.
 */
static const struct lyd_node *find_control(const struct lyd_node *node)
{
    for (const char *c = lyd_get_value(node); c && *c; c++)
        if ((unsigned char)*c < ' ' || *c == '\177')
            return node;
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next) {
        const struct lyd_node *found = find_control(child);
        if (found)
            return found;
    }
    return NULL;
}

static enum outcome refuse_at(const struct lyd_node *node, const char *text, struct error *err)
{
    AUTO_FREE char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    return refuse(err, TAG_INVALID_VALUE, path, "%s", text);
}

enum outcome cib_check_text(const struct change_set *changes, struct error *err)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct entry *entry = changes->changes[i].after;
        const struct lyd_node *found =
            entry && cib_has(entry->unit) ? find_control(entry->node) : NULL;
        if (found)
            return refuse_at(
                found,
                "Pacemaker changes line ends, tabs and other control characters in its "
                "configuration: write the value without them.",
                err);
    }
    return DONE;
}

static enum outcome check_entry(const struct entry *entry, struct error *err)
{
    char message[MESSAGE_SIZE] = "", text[MESSAGE_SIZE + 64];
    const unsigned version = find_widest();
    xmlNode *fragment = cib_fragment(entry);
    if (version && !xml_is(fragment, "node"))
        check_element(version, fragment->children, message);
    xmlFreeNode(fragment);
    snprintf(text, sizeof(text), "The schema pacemaker-%u.%u refuses it: %s.", version / 1000,
             version % 1000, message);
    return *message ? refuse_at(entry->node, text, err) : DONE;
}

enum outcome cib_check(const struct change_set *changes, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < changes->count && outcome == DONE; i++)
        if (changes->changes[i].after && cib_has(changes->changes[i].unit))
            outcome = check_entry(changes->changes[i].after, err);
    return outcome;
}

/* Return advice on an element that the cluster's schema refuses, with a leading blank, or "". */
static const char *advise(const struct cib *cib, const xmlNode *element)
{
    char message[MESSAGE_SIZE];
    check_element(find_widest(), element, message);
    if (*message || !find_widest())
        return "";
    if (cib->version < find_widest())
        return " A newer one allows it; upgrade by: cibadmin --upgrade --force";
    if (xml_is(element, "rsc_location"))
        return " Pacemaker 3 takes one rule in a location: give each rule a location of its own.";
    return " Pacemaker 3 has dropped a setting that is used there: remove that setting.";
}

static enum outcome check_touched(const struct cib *cib, const xmlNode *element, struct error *err)
{
    char message[MESSAGE_SIZE];
    check_element(cib->version, element, message);
    if (!*message)
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP,
                  "The cluster's schema, pacemaker-%u.%u, refuses the %s %s: %s.%s",
                  cib->version / 1000, cib->version % 1000, element->name,
                  xml_value_or(element, "id", ""), message, advise(cib, element));
}

enum outcome cib_check_touched(const struct cib *cib, struct error *err)
{
    CIB_EACH(section, cib->configuration)
        CIB_EACH(element, cib_is_touched(section) ? section : NULL)
            if (cib_is_touched(element) && check_touched(cib, element, err) != DONE)
                return REFUSED;
    return DONE;
}
