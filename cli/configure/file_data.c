#include "cli/configure/file_data.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agent/schema/secret_keys.h"
#include "cli/grammar/pairs.h"
#include "cli/grammar/place.h"
#include "cli/grammar/value.h"

#define BLANKS " \t\r\n"

/* Messages and their line numbers. */

/* @param line 0 if it is not known. */
static enum outcome refuse_file(const struct file_data *file, unsigned line,
                                const struct error *reason, struct error *err)
{
    char number[16] = "";
    if (line)
        snprintf(number, sizeof(number), ":%u", line);
    return refuse(err, reason->tag, reason->path, "%s%s: %s Nothing was changed.", file->name,
                  number, error_message(reason));
}

static enum outcome refuse_syntax(const struct file_data *file, unsigned line, const char *reason,
                                  struct error *err)
{
    return refuse(err, TAG_INVALID_VALUE, NULL,
                  "%s is not well-formed %s in line %u: %s%s Nothing was changed.", file->name,
                  file->format == LYD_XML ? "XML" : "JSON", line, reason,
                  *reason && reason[strlen(reason) - 1] == '.' ? "" : ".");
}

/* Return the number of the line that has the last of the first `length` bytes of a text. */
static unsigned line_at(const char *text, size_t length)
{
    unsigned line = 1;
    for (size_t i = 0; i + 1 < length && text[i]; i++)
        line += text[i] == '\n';
    return line;
}

/*
 * Return the line of a name or value that occurs exactly once in a text, or else 0. libyang keeps
 * no line numbers in its nodes.
 */
static unsigned line_of_only(const char *text, const char *word)
{
    const size_t length = strlen(word);
    const char *only = NULL;
    for (const char *at = text + 1; length && (at = strstr(at, word)); at += length) {
        if (!strchr("\"<>:[," BLANKS, at[-1]) || !strchr("\"<>/]}," BLANKS, at[length]))
            continue;
        if (only)
            return 0;
        only = at;
    }
    return only ? line_at(text, (size_t)(only - text) + 1) : 0;
}

/* Nodes that libyang could not match to the schema. */

/* Take the configuration out of <config>, or out of the reply to a get-config. */
static void unwrap(struct lyd_node **tree)
{
    while (*tree && !(*tree)->schema && !(*tree)->next &&
           (!strcmp(LYD_NAME(*tree), "config") || !strcmp(LYD_NAME(*tree), "data") ||
            !strcmp(LYD_NAME(*tree), "rpc-reply"))) {
        struct lyd_node *inner = lyd_child(*tree);
        if (inner)
            lyd_unlink_siblings(inner);
        lyd_free_tree(*tree);
        *tree = inner;
    }
}

/* The search for the first fault in a tree. */
struct search {
    const struct file_data *file;
    struct error reason;
    const struct lyd_node *node;      /* The node that `reason` is about. */
    const struct lyd_node *unmatched; /* The first node without a schema. */
};

static const char *word_of(const struct lyd_node *node)
{
    return lyd_get_value(node) ? lyd_get_value(node) : "";
}

static void check_value(struct search *search, const struct lysc_node *leaf,
                        const struct lyd_node *node)
{
    AUTO_FREE char *value = NULL;
    search->node = node;
    value_check(leaf, word_of(node), &value, &search->reason);
}

/* Find the first key of an unmatched list entry that is missing or invalid. */
static void check_keys(struct search *search, const struct lysc_node *list,
                       const struct lyd_node *entry)
{
    for (const struct lysc_node *key = lysc_node_child(list);
         lysc_is_key(key) && !search->reason.message; key = key->next) {
        const struct lyd_node *given = lyd_child(entry);
        while (given && strcmp(LYD_NAME(given), key->name) != 0)
            given = given->next;
        search->node = entry;
        if (given)
            check_value(search, key, given);
        else
            refuse(&search->reason, TAG_MISSING_ELEMENT, NULL,
                   "An entry of '%s' lacks its key '%s'.", list->name, key->name);
    }
}

static bool is_key_of(const struct lysc_node *list, const struct lyd_node *node)
{
    return list && lysc_is_key(lys_find_child(list, list->module, LYD_NAME(node), 0, 0, 0));
}

/* Check a node without a schema. @return The schema node that its name stands for, or NULL. */
static const struct lysc_node *check_unmatched(struct search *search, const struct lysc_node *in,
                                               const struct lyd_node *node)
{
    const struct place place = {.ctx = search->file->ctx, .in = in};
    const struct lysc_node *known = NULL;
    if (search->file->is_edit && !*word_of(node) && !lyd_child(node))
        return NULL;
    search->unmatched = search->unmatched ? search->unmatched : node;
    if (is_key_of(in, node) ||
        place_look_up(&place, LYD_NAME(node), &known, &search->reason) != DONE)
        return NULL;
    const char *namespace = ((const struct lyd_node_opaq *)node)->name.module_ns;
    if (search->file->format == LYD_XML && namespace && strcmp(namespace, known->module->ns) != 0)
        refuse(&search->reason, TAG_UNKNOWN_ELEMENT, NULL, "<%s> needs xmlns=\"%s\".", known->name,
               known->module->ns);
    else if (known->nodetype & LYD_NODE_TERM)
        check_value(search, known, node);
    else if (known->nodetype == LYS_LIST)
        check_keys(search, known, node);
    return known;
}

static bool is_repeated(const struct lyd_node *siblings, const struct lyd_node *node)
{
    const bool is_single = node->schema->nodetype & (LYS_LIST | LYS_LEAF);
    const struct lyd_node *first =
        is_single && node->schema->flags & LYS_CONFIG_W ? pair_of(siblings, node) : NULL;
    return first && first != node;
}

/*
 * Search siblings and their descendants. It enters unmatched nodes, too, because libyang leaves a
 * list entry unmatched if its key is not its first JSON member.
 */
static void check_nodes(struct search *search, const struct lysc_node *in,
                        const struct lyd_node *siblings)
{
    for (const struct lyd_node *node = siblings; node && !search->reason.message;
         node = node->next) {
        search->node = node;
        const struct lysc_node *known =
            node->schema ? node->schema : check_unmatched(search, in, node);
        if (node->schema && is_repeated(siblings, node))
            refuse(&search->reason, TAG_BAD_ELEMENT, NULL, "This %s is given twice.",
                   LYD_NAME(node));
        else if (known)
            check_nodes(search, known, lyd_child(node));
    }
}

static enum outcome check_tree(const struct file_data *file, const struct lyd_node *tree,
                               struct error *err)
{
    struct search search = {.file = file};
    check_nodes(&search, NULL, tree);
    const struct lyd_node *node = search.reason.message ? search.node : search.unmatched;
    if (!node)
        return DONE;
    if (!search.reason.message)
        refuse(&search.reason, TAG_INVALID_VALUE, NULL,
               "'%s' is not written as its YANG module has it: look at its namespace, its keys and "
               "its value.",
               LYD_NAME(node));
    const struct lyd_node *shown = node->schema ? node : lyd_parent(node);
    while (shown && !shown->schema) /* The path of an unmatched entry has no keys. */
        shown = lyd_parent(shown);
    search.reason.path = shown ? lyd_path(shown, LYD_PATH_STD, NULL, 0) : NULL;
    secret_keys_remove(search.reason.path);
    unsigned line =
        search.reason.tag == TAG_UNKNOWN_ELEMENT ? line_of_only(file->text, LYD_NAME(node)) : 0;
    if (!line && !node->schema)
        line = line_of_only(file->text, word_of(node));
    refuse_file(file, line, &search.reason, err);
    error_clear(&search.reason);
    return REFUSED;
}

/* Valid JSON that libyang does not read. */

/* Write the surrogate pairs of well-formed JSON, such as \ud83d\ude00, as UTF-8. */
static void join_surrogates(char *to)
{
    for (const char *from = to; (*to = *from);) {
        char pair[sizeof("\"\\ud83d\\ude00\"")];
        json_t *character = NULL;
        if (!strncasecmp(from, "\\ud", 3) && from[3] >= '8') {
            snprintf(pair, sizeof(pair), "\"%.12s\"", from);
            character = json_loads(pair, JSON_DECODE_ANY, NULL);
        }
        const size_t length = character ? 12 : *from == '\\' ? 2 : 1;
        if (character)
            to = mempcpy(to, json_string_value(character), json_string_length(character));
        else
            to = (char *)memmove(to, from, length) + length;
        from += length;
        json_decref(character);
    }
}

/* Refuse a top-level member whose name lacks its module. */
static enum outcome check_modules(const struct file_data *file, json_t *object, struct error *err)
{
    void *member = json_object_iter(object);
    while (member && strchr(json_object_iter_key(member), ':'))
        member = json_object_iter_next(object, member);
    if (!member)
        return DONE;
    const char *name = json_object_iter_key(member);
    const struct lysc_node *known = NULL;
    CLEANUP(error_clear) struct error reason = {0};
    if (place_look_up(&(struct place){.ctx = file->ctx}, name, &known, &reason) == DONE) {
        const struct lysc_node *top = lysc_data_parent(known) ? lysc_data_parent(known) : known;
        refuse(&reason, TAG_UNKNOWN_ELEMENT, NULL,
               "'%s' lacks the name of its module: %s \"%s:%s\".", name,
               top == known ? "write" : "put its list into", top->module->name, top->name);
    }
    refuse_file(file, line_of_only(file->text, name), &reason, err);
    return REFUSED;
}

/* Check the syntax of JSON, and rewrite it for libyang. */
static enum outcome prepare_json(const struct file_data *file, bool may_be_wrapped,
                                 struct error *err)
{
    json_error_t fault;
    json_t *top = json_loads(file->text, JSON_DECODE_INT_AS_REAL, &fault);
    if (!top) {
        char *quotation = strstr(fault.text, " near '"); /* It may contain a secret. */
        if (quotation)
            *quotation = '\0';
        return refuse_syntax(file, (unsigned)fault.line, fault.text, err);
    }
    json_t *inner = json_object_get(top, "ietf-restconf:data");
    inner = inner ? inner : json_object_get(top, "data");
    if (may_be_wrapped && json_is_object(inner) && json_object_size(top) == 1) {
        json_decref(top);
        char *at = strchr(file->text, '{');
        do /* Blank the wrapper out. */
            *at = *at == '\n' ? '\n' : ' ';
        while (*++at != '{');
        *strrchr(at, '}') = ' ';
        return prepare_json(file, false, err);
    }
    const enum outcome outcome = check_modules(file, top, err);
    json_decref(top);
    join_surrogates(file->text);
    return outcome;
}

/* Parsing. */

/*
 * Parse the text with libyang. On failure, ly_errmsg() has the reason.
 * @param[out] parsed The length of the text that libyang has read.
 */
static bool parse(const struct file_data *file, uint32_t option, struct lyd_node **tree,
                  size_t *parsed)
{
    struct ly_in *in = NULL;
    ly_err_clean(file->ctx, NULL);
    if (ly_in_new_memory(file->text, &in))
        return false;
    const LY_ERR error =
        lyd_parse_data(file->ctx, NULL, in, file->format, LYD_PARSE_ONLY | option, 0, tree);
    *parsed = ly_in_parsed(in);
    ly_in_free(in, 0);
    return !error;
}

static bool libyang_says(const struct file_data *file, const char *words)
{
    const char *message = ly_errmsg(file->ctx);
    return message && strstr(message, words);
}

/* Return whether parse() has failed for a value of the wrong JSON type, such as "80" for 80. */
static bool is_of_wrong_type(const struct file_data *file)
{
    return file->format == LYD_JSON && libyang_says(file, "Invalid non-");
}

/* Explain why parse() has failed. */
static enum outcome refuse_parsed(const struct file_data *file, size_t parsed, struct error *err)
{
    const struct ly_err_item *item = ly_err_last(file->ctx);
    if (!item || !item->msg)
        return fail_memory(err);
    /* libyang also reports a misplaced element or text, and a DOCTYPE, as errors of syntax. */
    if (file->format == LYD_XML && item->vecode == LYVE_SYNTAX &&
        !libyang_says(file, "\" inside ") && !libyang_says(file, "Document Type"))
        return refuse_syntax(file, line_at(file->text, parsed), item->msg, err);
    while (parsed && strchr(BLANKS, file->text[parsed - 1]))
        parsed--;
    const char *message = item->msg;
    if (is_of_wrong_type(file))
        message = libyang_says(file, "non-number") || libyang_says(file, "non-boolean")
                      ? "The value has the wrong JSON type: write a number, true or false without "
                        "quotes."
                      : "The value has the wrong JSON type: write it in quotes.";
    else if (libyang_says(file, "Missing XML namespace"))
        message = "The element has no namespace: add xmlns, as 'noria config --xml' writes it.";
    else
        parsed = 0; /* libyang may have read beyond the line. */
    const struct error reason = {.tag = TAG_INVALID_VALUE, .message = (char *)message};
    return refuse_file(file, parsed ? line_at(file->text, parsed) : 0, &reason, err);
}

enum outcome file_data_read(const struct file_data *file, struct lyd_node **tree, struct error *err)
{
    size_t parsed = 0;
    const bool is_json = file->format == LYD_JSON;
    if (is_json && prepare_json(file, true, err) != DONE)
        return REFUSED;
    /* Only strict parsing matches a list entry whose key is not its first JSON member. */
    bool is_read = is_json && parse(file, LYD_PARSE_STRICT, tree, &parsed);
    if (!is_read && !is_of_wrong_type(file))
        is_read = parse(file, LYD_PARSE_OPAQ, tree, &parsed);
    const enum outcome outcome = is_read ? DONE : refuse_parsed(file, parsed, err);
    ly_err_clean(file->ctx, NULL);
    unwrap(tree);
    return outcome == DONE ? check_tree(file, *tree, err) : outcome;
}
