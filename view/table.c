#include "view/table.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"
#include "base/text.h"
#include "view/data.h"
#include "view/format.h"
#include "view/template.h"

/* Expanding templates. */

static void write_entries(FILE *out, const struct lyd_node *node, const char *format)
{
    size_t count = 0;
    for (const struct lyd_node *entry = node; entry; entry = data_next(entry), count++)
        if (!strcmp(format, "all"))
            fprintf(out, "%s%s", count ? ", " : "", data_text(entry, ""));
    if (!strcmp(format, "count"))
        fprintf(out, "%zu", count);
    else if (!strcmp(format, "more") && count > 1)
        fprintf(out, " and %zu more", count - 1);
}

static void write_value(FILE *out, const struct lyd_node *node, const char *format)
{
    const char *value = data_text(node, "");
    const uint64_t number = data_number(node, "");
    if (!*format)
        fputs(value, out);
    else if (!strcmp(format, "age"))
        fputs(format_age(value).text, out);
    else if (!strcmp(format, "rest"))
        fputs(format_rest(value).text, out);
    else if (!strcmp(format, "amount"))
        fputs(format_amount(number).text, out);
    else if (!strcmp(format, "octets"))
        fputs(format_octets(number).text, out);
    else if (!strcmp(format, "KiB") || !strcmp(format, "MiB"))
        fputs(format_octets(number << (*format == 'K' ? 10 : 20)).text, out);
    else if (!strcmp(format, "endpoint"))
        fputs(format_endpoint(node).text, out);
    else if (!strcmp(format, "service"))
        fputs(format_service(node).text, out);
    else /* "all", "count" and "more" */
        write_entries(out, node, format);
}

/* Write the placeholder {*}, the row's state. Return whether the row has a state. */
static bool write_state(FILE *out, const struct view_row *row)
{
    const struct view_table *table = row->table;
    AUTO_FREE char *own = view_text(row, table->state);
    const char *state = own;
    const struct view_condition *condition = row->standing.own;
    if (condition && table->wording == WORD_BESIDE_ORDER && !strcmp(condition->nature, "ordered"))
        condition = NULL;
    if (!condition && (table->wording == WORD_OF_PARTS || !*state))
        condition = row->standing.cause;
    /*
     * A user who may read only the alarms gets a text that is derived from the alarm's type. In
     * that case prefer the engine's state: "down" reads better than "real server down".
     */
    if (condition && !condition->worded && *state &&
        (strstr(condition->state, state) ||
         (table->wording == WORD_OF_PARTS && data_find(row->object, "order/kind"))))
        condition = NULL;
    const char *word = condition ? condition->state : "";
    if (condition && (table->wording != WORD_FOLLOWS || !strcmp(condition->nature, "unknown") ||
                      strstr(word, state)))
        state = "";
    else if (strstr(state, word))
        word = "";
    if (out)
        fprintf(out, "%s%s%s", state, *state && *word ? ", " : "", word);
    return *state || *word;
}

/*
 * Write the placeholder {#HEADING}, the row's text in that column. Return whether there is any
 * text.
 */
static bool write_column(FILE *out, const struct view_row *row, const char *heading)
{
    const struct view_column *column = row->table->columns;
    while (column->heading && strcmp(column->heading, heading) != 0)
        column++;
    AUTO_FREE char *text = view_cell(row, column);
    if (out)
        fputs(text, out);
    return *text;
}

static const struct lyd_node *find_node(const struct view_row *row, const char *path)
{
    for (size_t i = 0; i < 2 && row->table->parts[i]; i++) {
        const size_t length = strlen(row->table->parts[i]);
        if (!strncmp(path, row->table->parts[i], length) && path[length] == '/')
            return data_find(row->parts[i], path + length + 1);
    }
    return data_find(row->object, path);
}

static bool write_leaf(FILE *out, const char *name, const void *arg)
{
    const struct view_row *row = arg;
    if (*name == '*')
        return write_state(out, row);
    if (*name == '!')
        return row->standing.known;
    if (*name == '#')
        return write_column(out, row, name + 1);
    char path[80];
    const char *mark = name + strcspn(name, ":=!?");
    snprintf(path, sizeof(path), "%.*s", (int)(mark - name), name);
    const struct lyd_node *node = find_node(row, path);
    if (*mark == '=' || *mark == '!')
        return data_is(node, "", strchr(mark, '=') + 1) == (*mark == '=');
    if (!lyd_child(node) && !*data_text(node, ""))
        return false;
    if (out && *mark != '?')
        write_value(out, node, *mark ? mark + 1 : "");
    return true;
}

char *view_cell(const struct view_row *row, const struct view_column *column)
{
    char *text = NULL;
    size_t size;
    FILE *out = allocated(open_memstream(&text, &size));
    const bool shown = !column->once || !row->further;
    if (shown && column->cell)
        column->cell(out, row);
    else if (shown && column->text)
        template_write(out, column->text, write_leaf, row);
    if (fclose(out))
        out_of_memory();
    return text;
}

char *view_text(const struct view_row *row, const char *template)
{
    return view_cell(row, &(struct view_column){.text = template});
}

static bool holds(const struct view_row *row, const char *template)
{
    return template && template_write(NULL, template, write_leaf, row);
}

enum tone view_row_tone(const struct view_row *row)
{
    const enum tone tone = row->standing.tone;
    if (tone <= TONE_WELL && holds(row, row->table->off))
        return TONE_NOTED;
    return tone == TONE_NONE && holds(row, row->table->failed) ? TONE_WARNING : tone;
}

/* Collecting rows. */

/* The state of one walk from a top-level node down to the objects of a table. */
struct walk {
    struct view_rows *rows;
    const struct view_table *table;
    const struct view_status *node_status;
};

static void add_row(struct view_rows *rows, struct view_row row)
{
    row.place = rows->count;
    ARRAY_APPEND(rows->list, rows->count, rows->room, row);
}

static void add_object(const struct walk *walk, const struct lyd_node *object, const char *path)
{
    const char *const *parts = walk->table->parts;
    struct view_row row = {.table = walk->table, .object = object};
    if (walk->table->when && !holds(&row, walk->table->when))
        return;
    row.standing = view_standing_of(walk->node_status, path);
    if (row.standing.tone == TONE_WELL && walk->table->well && !holds(&row, walk->table->well))
        row.standing.tone = TONE_NONE;
    if (!parts[0]) {
        add_row(walk->rows, row);
        return;
    }
    DATA_FOR(object, parts[0], part) {
        row.parts[0] = part;
        row.parts[1] = parts[1] ? data_find(object, parts[1]) : NULL;
        row.further = false;
        do {
            add_row(walk->rows, row);
            row.further = true;
        } while (row.parts[1] && (row.parts[1] = data_next(row.parts[1])));
    }
}

/*
 * Match a node against `steps`, the rest of the table's path, and add rows for the objects that the
 * whole path selects.
 * @param above The path of the node's parent, in the form of view_path().
 */
static void walk_node(const struct walk *walk, const struct lyd_node *node, const char *steps,
                      const char *above)
{
    const char *name = LYD_NAME(node);
    if (strcspn(steps, "/[") != strlen(name) || !starts_with(steps, name))
        return;
    CLEANUP(text_free) struct text path = {0};
    text_add_string(&path, above);
    if (strcmp(name, "status") != 0) {
        text_add_string(&path, name);
        text_add_string(&path, VIEW_STEP);
    }
    for (steps += strlen(name); *steps == '['; steps = strchr(steps, ']') + 1) {
        char key[32];
        snprintf(key, sizeof(key), "%.*s", (int)strcspn(steps + 1, "]"), steps + 1);
        text_add_string(&path, data_text(node, key));
        text_add_string(&path, VIEW_STEP);
    }
    if (!*steps)
        add_object(walk, node, path.data);
    else
        for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
            walk_node(walk, child, steps + 1, path.data);
}

void view_rows_add(struct view_rows *rows, const struct view_table *table,
                   const struct lyd_node *top, const struct view_status *node_status)
{
    if (top)
        walk_node(&(struct walk){rows, table, node_status}, top, table->objects, "");
}

static int compare_rows(const void *a, const void *b)
{
    const struct view_row *left = a, *right = b;
    const enum tone one = view_row_tone(left), other = view_row_tone(right);
    if (one != other && (one >= TONE_WARNING || other >= TONE_WARNING))
        return one > other ? -1 : 1;
    return (left->place > right->place) - (left->place < right->place);
}

void view_rows_sort(struct view_rows *rows)
{
    if (rows->count)
        qsort(rows->list, rows->count, sizeof(*rows->list), compare_rows);
}
