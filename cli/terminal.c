#include "cli/terminal.h"

#include <ctype.h>
#include <langinfo.h>
#include <limits.h>
#include <locale.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <wchar.h>

#include "view/format.h"

struct terminal terminal;

/* Switch to a UTF-8 locale, because wcwidth() knows the widths of all characters only there. */
static void choose_locale(void)
{
    setlocale(LC_CTYPE, "");
    if (strcmp(nl_langinfo(CODESET), "UTF-8") != 0)
        setlocale(LC_CTYPE, "C.UTF-8");
}

void terminal_begin(void)
{
    struct winsize size = {0};
    const char *kind = getenv("TERM"), *columns = getenv("COLUMNS"), *plain = getenv("NO_COLOR");
    bool shown = isatty(STDOUT_FILENO);
    choose_locale();
    terminal.live = shown && kind && *kind && strcmp(kind, "dumb") != 0;
    terminal.coloured = terminal.live && !(plain && *plain);
    terminal.width = terminal.height = 0;
    if (!shown)
        return;
    ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
    terminal.width = size.ws_col ? size.ws_col : columns ? atoi(columns) : 80;
    terminal.height = size.ws_row ? size.ws_row : 24;
    if (terminal.width < 20)
        terminal.width = 20;
}

bool terminal_is_left(void)
{
    struct pollfd reader = {.fd = STDOUT_FILENO};
    return poll(&reader, 1, 0) > 0 && reader.revents & POLLERR;
}

bool terminal_end(void)
{
    if ((!fflush(stdout) && !ferror(stdout)) || terminal_is_left())
        return true;
    terminal_error("not all of the output could be written: is the disk full?");
    return false;
}

/*
 * Return a copy of a text in which unprintable and misleading characters are replaced.
 * @param lines Whether to keep line breaks and tabs.
 */
static char *clean(const char *text, bool lines)
{
    char *result = xmalloc(strlen(text) + 1), *to = result;
    mbstate_t state = {0};
    while (*text) {
        wchar_t letter = 0;
        size_t length = mbrtowc(&letter, text, MB_CUR_MAX, &state);
        if (length == (size_t)-1 || length == (size_t)-2) {
            state = (mbstate_t){0};
            length = 1;
            *to++ = '?';
        } else if (letter == '\n' || letter == '\t' || letter == '\r') {
            *to++ = lines && letter != '\r' ? (char)letter : ' ';
        } else if (wcwidth(letter) < 0 || format_misleading_length(text)) {
            *to++ = '?';
        } else {
            memcpy(to, text, length);
            to += length;
        }
        text += length;
    }
    *to = '\0';
    return result;
}

char *terminal_text(const char *text)
{
    return clean(text, false);
}

int terminal_columns(const char *text)
{
    int columns = 0;
    mbstate_t state = {0};
    while (*text) {
        wchar_t letter;
        size_t length = mbrtowc(&letter, text, MB_CUR_MAX, &state);
        if (length == (size_t)-1 || length == (size_t)-2)
            return columns + (int)strlen(text);
        columns += wcwidth(letter) > 0 ? wcwidth(letter) : 0;
        text += length;
    }
    return columns;
}

static void put(enum colour colour, const char *text)
{
    static const char *const codes[] = {[GOOD] = "32", [WARNING] = "33", [BAD] = "31;1",
                                        [FAINT] = "2", [STRONG] = "1",   [NOTED] = "36"};
    if (terminal.coloured && colour != PLAIN && *text)
        printf("\033[%sm%s\033[0m", codes[colour], text);
    else
        fputs(text, stdout);
}

static char *format_safely(const char *format, va_list args, bool lines)
{
    AUTO_FREE char *raw = xvformat(format, args);
    return clean(raw, lines);
}

void terminal_print(enum colour colour, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    AUTO_FREE char *text = format_safely(format, args, true);
    va_end(args);
    if (!terminal.mute)
        put(colour, text);
}

void terminal_error(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    AUTO_FREE char *text = format_safely(format, args, true);
    va_end(args);
    fflush(stdout);
    fprintf(stderr, "noria: %s\n", text);
}

struct cell {
    char *text;
    enum colour colour;
};

struct table {
    const struct column *columns;
    size_t width; /* the number of columns */
    struct cell *cells;
    size_t count, room;
};

struct table *table_new(const struct column *columns)
{
    struct table *table = xcalloc(1, sizeof(*table));
    table->columns = columns;
    while (columns[table->width].heading)
        table->width++;
    return table;
}

void table_cell(struct table *table, enum colour colour, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = format_safely(format, args, false);
    va_end(args);
    ARRAY_APPEND(table->cells, table->count, table->room, {text, colour});
}

size_t table_rows(const struct table *table)
{
    return table->count / table->width;
}

static const char *cell_text(const struct cell *cell)
{
    return cell->text ? cell->text : "";
}

/*
 * Compute the width of each column. An empty column gets 0. Return the total width, including the
 * gaps.
 */
static int measure(const struct table *table, int *widths)
{
    int sum = 0;
    for (size_t i = 0; i < table->width; i++)
        widths[i] = 0;
    for (size_t i = 0; i < table->count; i++) {
        int width = terminal_columns(cell_text(&table->cells[i]));
        if (width > widths[i % table->width])
            widths[i % table->width] = width;
    }
    for (size_t i = 0; i < table->width; i++) {
        int heading = terminal_columns(table->columns[i].heading);
        if (widths[i] && widths[i] < heading)
            widths[i] = heading;
        sum += widths[i] ? widths[i] + 2 : 0;
    }
    return sum - 2;
}

/*
 * Narrow the columns whose shrink mode is `way`, always the widest first, by up to `excess`
 * characters in total.
 * @return How many characters of `excess` could not be removed.
 */
static int shrink(const struct table *table, int *widths, int way, int excess)
{
    static const int least[] = {
        [SHRINK_CUT] = 12, [SHRINK_WRAP] = 16, [SHRINK_SPARE] = 12, [SHRINK_LATE] = 12};
    while (excess > 0) {
        int widest = -1;
        for (size_t i = 0; i < table->width; i++)
            if ((int)table->columns[i].shrinks == way && widths[i] > least[way] &&
                (widest < 0 || widths[i] > widths[widest]))
                widest = (int)i;
        if (widest < 0)
            return excess;
        widths[widest]--;
        excess--;
    }
    return excess;
}

/* Make a table narrower by `excess` characters, as far as its columns allow. */
static void fit(const struct table *table, int *widths, int excess)
{
    excess = shrink(table, widths, SHRINK_SPARE, excess);
    for (size_t i = table->width; i-- && excess > 0;) {
        if (table->columns[i].shrinks != SHRINK_SPARE || !widths[i])
            continue;
        excess -= widths[i] + 2;
        widths[i] = 0;
    }
    excess = shrink(table, widths, SHRINK_WRAP, excess);
    excess = shrink(table, widths, SHRINK_CUT, excess);
    shrink(table, widths, SHRINK_LATE, excess);
}

/* Return how many bytes of a text fit into `width` columns. */
static size_t fitting(const char *text, int width)
{
    const char *end = text;
    mbstate_t state = {0};
    for (int columns = 0; *end;) {
        wchar_t letter;
        size_t length = mbrtowc(&letter, end, MB_CUR_MAX, &state);
        columns += wcwidth(letter) > 0 ? wcwidth(letter) : 0;
        if (columns > width)
            break;
        end += length;
    }
    return (size_t)(end - text);
}

/*
 * Remove from a cell as much text as fits on one line, and return that text, which the caller
 * frees. If the column wraps, the remaining text stays in the cell. Otherwise it is discarded.
 */
static char *take_line(struct cell *cell, const struct column *column, int width)
{
    char *text = cell->text, *line;
    if (!text || terminal_columns(text) <= width) {
        cell->text = NULL;
        return text;
    }
    if (column->shrinks != SHRINK_WRAP && column->shrinks != SHRINK_WRAP_BELOW) {
        line = xformat("%.*s..", (int)fitting(text, width - 2), text);
        cell->text = NULL;
        free(text);
        return line;
    }
    size_t length = fitting(text, width), space = length;
    while (space && text[space] != ' ')
        space--;
    if (space)
        length = space;
    line = xstrndup(text, length);
    memmove(text, text + length + (space > 0), strlen(text + length + (space > 0)) + 1);
    return line;
}

/* Write one line of a row. @return Whether a wrapped cell continues on the next line. */
static bool show_line(const struct table *table, const int *widths, struct cell *cells, int indent)
{
    /*
     * Pending spaces. They are written only when more text follows, so that no line has trailing
     * spaces.
     */
    int owed = indent;
    bool more = false;
    for (size_t i = 0; i < table->width; i++) {
        if (!widths[i])
            continue;
        const struct column *column = &table->columns[i];
        AUTO_FREE char *line = take_line(&cells[i], column, widths[i]);
        int gap = widths[i] - (line ? terminal_columns(line) : 0);
        more |= cells[i].text != NULL;
        if (!line || !*line) {
            owed += widths[i] + 2;
        } else {
            printf("%*s", owed + (column->right ? gap : 0), "");
            put(cells[i].colour, line);
            owed = (column->right ? 0 : gap) + 2;
        }
    }
    putchar('\n');
    return more;
}

static void table_free(struct table *table)
{
    for (size_t i = 0; i < table->count; i++)
        free(table->cells[i].text);
    free(table->cells);
    free(table);
}

/*
 * Write a row, in as many lines as it needs.
 * @param below Whether the last cell goes on a line of its own below the row.
 */
static void show_row(const struct table *table, const int *widths, struct cell *cells, int indent,
                     bool below)
{
    const struct column *column = &table->columns[table->width - 1];
    struct cell *last = &cells[table->width - 1];
    const int margin = column->shrinks == SHRINK_BELOW ? indent + widths[0] + 2 : indent + 2;
    const int room = column->shrinks == SHRINK_BELOW ? INT_MAX : terminal.width - margin - 3;
    while (show_line(table, widths, cells, indent))
        ;
    for (const char *mark = "->"; below && *cell_text(last); mark = "  ") {
        AUTO_FREE char *line = take_line(last, column, room);
        printf("%*s%s ", margin, "", mark);
        put(last->colour, line);
        putchar('\n');
    }
}

void table_show(struct table *table, int indent)
{
    AUTO_FREE int *widths = xcalloc(table->width, sizeof(*widths));
    AUTO_FREE struct cell *headings = xcalloc(table->width, sizeof(*headings));
    if (table_rows(table) && !terminal.mute) {
        int width = measure(table, widths) + indent, *last = &widths[table->width - 1];
        const enum shrink way = table->columns[table->width - 1].shrinks;
        bool below = terminal.width && width > terminal.width &&
                     (way == SHRINK_BELOW || way == SHRINK_WRAP_BELOW);
        if (below) {
            width -= *last + 2;
            *last = 0;
        }
        if (terminal.width)
            fit(table, widths, width - terminal.width);
        for (size_t i = 0; i < table->width; i++)
            headings[i] = (struct cell){xstrdup(table->columns[i].heading), FAINT};
        show_line(table, widths, headings, indent);
        for (size_t row = 0; row < table_rows(table); row++)
            show_row(table, widths, &table->cells[row * table->width], indent, below);
    }
    for (size_t i = 0; i < table->width; i++)
        free(headings[i].text);
    table_free(table);
}

/*
 * Write a JSON string. Only quotes and backslashes need escaping, because cells contain no control
 * codes.
 */
static void put_json(const char *text)
{
    putchar('"');
    for (; *text; text++) {
        if (*text == '"' || *text == '\\')
            putchar('\\');
        putchar(*text);
    }
    putchar('"');
}

static void put_name(const char *heading)
{
    putchar('"');
    for (const char *letter = *heading ? heading : "result"; *letter; letter++)
        putchar(*letter == ' ' ? '-' : tolower((unsigned char)*letter));
    fputs("\": ", stdout);
}

void table_json(struct table *table)
{
    putchar('[');
    for (size_t row = 0; row < table_rows(table); row++) {
        const struct cell *cells = &table->cells[row * table->width];
        const char *before = "";
        fputs(row ? ",\n  {" : "\n  {", stdout);
        for (size_t i = 0; i < table->width; i++) {
            if (!*cell_text(&cells[i]))
                continue;
            fputs(before, stdout);
            put_name(table->columns[i].heading);
            put_json(cell_text(&cells[i]));
            before = ", ";
        }
        putchar('}');
    }
    puts("\n]");
    table_free(table);
}
