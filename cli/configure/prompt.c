/*
 * The prompt: a line editor with completion, "?" and history.
 */
#include "cli/configure/prompt.h"

#include <histedit.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/string_match.h"
#include "cli/command.h"
#include "cli/configure/complete.h"
#include "cli/configure/complete_options.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/line.h"
#include "cli/terminal.h"

/* The number of lines that the history keeps. */
#define HISTORY_MAX 1000

/* The maximum number of completions that are listed. */
#define SHOWN_MAX 100

struct prompt {
    struct session *session;
    EditLine *editor; /* NULL if the input is not a terminal. */
    History *history;
    char *file; /* The history file, or NULL. */
    char *text; /* The prompt string, such as "noria# ". */
    char *line;
    size_t room;
};

/* The words that are typed up to the cursor. Free `words` with line_clear(). */
struct typed {
    struct line words;
    const char *last; /* the word at the cursor, which may be "" */
    bool open;        /* The last word has an unclosed quote. */
};

/* History */

/*
 * Return the path of the history file, normally ~/.local/state/noria/history, and create its
 * folders. Return NULL if there is no place for it.
 */
static char *find_history(void)
{
    const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");
    char *file = state && *state == '/' ? xformat("%s/noria/history", state)
                 : home && *home == '/' ? xformat("%s/.local/state/noria/history", home)
                                        : NULL;
    if (!file)
        return NULL;
    for (char *slash = strchr(file + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        mkdir(file, 0700);
        *slash = '/';
    }
    return file;
}

/* Completion */

static void read_typed(EditLine *editor, struct typed *typed)
{
    const LineInfo *info = el_line(editor);
    AUTO_FREE char *text = xstrndup(info->buffer, (size_t)(info->cursor - info->buffer));
    const char *at = text;
    unsigned number = 1;
    *typed = (struct typed){0};
    typed->open = line_read(&at, &number, &typed->words, NULL) == REFUSED;
    if (!typed->words.touched)
        line_add(&typed->words, "");
    typed->last = typed->words.list[typed->words.count - 1];
}

static void add_next(struct next *next, const char *word, const char *about)
{
    ARRAY_APPEND(next->words, next->count, next->room, {xstrdup(word), xstrdup(about)});
}

static void take_offer(void *arg, const char *word, const char *about)
{
    struct next *next = arg;
    for (size_t i = 0; i < next->count; i++)
        if (next->words[i].word && !strcmp(next->words[i].word, word))
            return;
    add_next(next, word, about);
}

/*
 * Collect the completions that bash or zsh would be offered: options, and names of objects on the
 * agent.
 */
static void find_arguments(const struct prompt *prompt, char *const *words, size_t count,
                           struct next *next)
{
    const struct command *command = command_find(*words);
    if (!command)
        return;
    AUTO_FREE char **copy = xmemdup(words, count * sizeof(*copy));
    complete_redirect(take_offer, next);
    complete_arguments(prompt->session, command, copy, count - 1, words[count - 1]);
    complete_redirect(NULL, NULL);
}

static void find_next(const struct prompt *prompt, const struct typed *typed, struct next *next,
                      struct error *err)
{
    char *const *words = typed->words.list;
    size_t count = typed->words.count;
    if (count && !strcmp(words[0], "noria")) {
        words++;
        count--;
    }
    if (count > 2 && !strcmp(words[0], "show") && !strcmp(words[1], "config")) {
        words++;
        count--;
    }
    if (count >= 2) {
        complete_configuration(prompt->session, words[0], words + 1, count - 2, next, err);
        if (!next->count || *words[count - 1] == '-')
            find_arguments(prompt, words, count, next);
        if (next->count && err)
            error_clear(err);
        return;
    }
    const struct command *command;
    for (const struct command_group *group = command_groups; group->title; group++)
        for (size_t i = 0; (command = command_at(group, i)); i++)
            if (strcmp(command->name, "configure") != 0)
                add_next(next, command->name, command->summary);
    add_next(next, "exit", "Leave this prompt");
}

static bool fits(const struct next_word *next, const struct typed *typed)
{
    return next->word && starts_with(next->word, typed->last);
}

/* Print a text in the right-hand column, wrapped to `width`. */
static void show_about(const char *text, int indent, int width)
{
    while ((int)strlen(text) > width) {
        int length = width;
        while (length && text[length] != ' ')
            length--;
        if (!length)
            break;
        terminal_print(PLAIN, "%.*s\n%*s", length, text, indent, "");
        text += length + 1;
    }
    terminal_print(PLAIN, "%s\n", text);
}

/* List the possible next words below the input line. A free-form value is shown as "<value>". */
static void show_next(const struct next *next, const struct typed *typed)
{
    int width = 0, room = terminal.width > 20 ? terminal.width : 80;
    for (size_t i = 0; i < next->count; i++) {
        int length = fits(&next->words[i], typed) ? (int)strlen(next->words[i].word) : 7;
        width = length > width && length < 40 ? length : width;
    }
    putchar('\n');
    size_t shown = 0;
    for (size_t i = 0; i < next->count; i++) {
        const struct next_word *word = &next->words[i];
        if (word->word && (!fits(word, typed) || shown++ >= SHOWN_MAX))
            continue;
        terminal_print(word->word ? STRONG : FAINT, "  %-*s", width,
                       word->word ? word->word : "<value>");
        fputs("  ", stdout);
        show_about(word->about, width + 4, room - width - 5);
    }
    if (shown > SHOWN_MAX)
        terminal_print(FAINT, "  and %zu more\n", shown - SHOWN_MAX);
}

/* Replace the partly typed word by its completion. */
static void put_word(EditLine *editor, const struct typed *typed, const char *word)
{
    const size_t length = strlen(typed->last);
    const LineInfo *info = el_line(editor);
    bool as_typed = (size_t)(info->cursor - info->buffer) >= length &&
                    !strncmp(info->cursor - length, typed->last, length);
    if (!as_typed || typed->open)
        return;
    struct capture quoting;
    word_write(capture_begin(&quoting), word);
    fputc(' ', quoting.out);
    AUTO_FREE char *quoted = capture_end(&quoting);
    /* el_deletestr() counts characters, not bytes. */
    size_t characters = mbstowcs(NULL, typed->last, 0);
    if (length && characters != (size_t)-1)
        el_deletestr(editor, (int)characters);
    el_insertstr(editor, quoted);
}

/*
 * Return the length of the common prefix of all words that match what is typed. Store the first
 * match in *first, and the number of matches in *count.
 */
static size_t common_length(const struct next *next, const struct typed *typed, const char **first,
                            size_t *count)
{
    size_t common = 0;
    *first = NULL;
    *count = 0;
    for (size_t i = 0; i < next->count; i++) {
        const char *word = next->words[i].word;
        if (!fits(&next->words[i], typed))
            continue;
        if (!*first) {
            *first = word;
            common = strlen(word);
        }
        while (strncmp(word, *first, common) != 0)
            common--;
        (*count)++;
    }
    return common;
}

static void say_error(struct error *err)
{
    if (!err->message)
        return;
    putchar('\n');
    terminal_error("%s", error_message(err));
    error_clear(err);
}

static unsigned char complete(EditLine *editor, int key)
{
    struct prompt *prompt;
    struct typed typed;
    CLEANUP(next_clear) struct next next = {0};
    CLEANUP(error_clear) struct error err = {0};
    unsigned char result = CC_REFRESH;
    const char *first;
    size_t count;
    el_get(editor, EL_CLIENTDATA, &prompt);
    read_typed(editor, &typed);
    find_next(prompt, &typed, &next, &err);
    size_t common = common_length(&next, &typed, &first, &count);
    if (count == 1) {
        put_word(editor, &typed, first);
    } else if (common > strlen(typed.last)) {
        AUTO_FREE char *more = xstrndup(first + strlen(typed.last), common - strlen(typed.last));
        el_insertstr(editor, more);
    } else if (next.count || err.message) {
        say_error(&err);
        if (next.count)
            show_next(&next, &typed);
        result = CC_REDISPLAY;
    } else {
        result = CC_REFRESH_BEEP;
    }
    line_clear(&typed.words);
    return result;
}

/* Print the help of a command whose arguments are not configuration names. */
static void explain_command(const char *name)
{
    const struct command *command = command_find(name);
    if (!command)
        return;
    putchar('\n');
    command_help(command);
}

static unsigned char explain(EditLine *editor, int key)
{
    struct prompt *prompt;
    struct typed typed;
    CLEANUP(next_clear) struct next next = {0};
    struct error err = {0};
    el_get(editor, EL_CLIENTDATA, &prompt);
    read_typed(editor, &typed);
    if (typed.open) { /* Inside quotes, "?" is an ordinary character. */
        el_insertstr(editor, "?");
        line_clear(&typed.words);
        return CC_REFRESH;
    }
    find_next(prompt, &typed, &next, &err);
    say_error(&err);
    if (next.count)
        show_next(&next, &typed);
    else if (typed.words.count > 1)
        explain_command(typed.words.list[!strcmp(typed.words.list[0], "noria")]);
    line_clear(&typed.words);
    return CC_REDISPLAY;
}

/*
 * The handler of ^C. It drops only the current line, so that the session and its changes survive.
 */
static unsigned char drop_line(EditLine *editor, int key)
{
    const LineInfoW *info = el_wline(editor);
    int length = (int)(info->lastchar - info->buffer);
    el_cursor(editor, (int)(info->lastchar - info->cursor));
    fputs("^C\n", stdout);
    if (length)
        el_deletestr(editor, length);
    return CC_REDISPLAY;
}

/* Reading */

static char *prompt_text(EditLine *editor)
{
    struct prompt *prompt;
    el_get(editor, EL_CLIENTDATA, &prompt);
    return prompt->text;
}

static bool begin_editor(struct prompt *prompt)
{
    HistEvent event;
    prompt->editor = el_init("noria", stdin, stdout, stderr);
    prompt->history = history_init();
    if (!prompt->editor || !prompt->history)
        return false;
    history(prompt->history, &event, H_SETSIZE, HISTORY_MAX);
    history(prompt->history, &event, H_SETUNIQUE, 1);
    prompt->file = find_history();
    if (prompt->file)
        history(prompt->history, &event, H_LOAD, prompt->file);
    el_set(prompt->editor, EL_CLIENTDATA, prompt);
    el_set(prompt->editor, EL_EDITOR, "emacs");
    el_set(prompt->editor, EL_PROMPT, prompt_text);
    el_set(prompt->editor, EL_HIST, history, prompt->history);
    el_set(prompt->editor, EL_ADDFN, "noria-complete", "Complete a word", complete);
    el_set(prompt->editor, EL_ADDFN, "noria-explain", "What can come next", explain);
    el_set(prompt->editor, EL_ADDFN, "noria-drop", "Drop the line", drop_line);
    el_source(prompt->editor, NULL); /* Read the user's ~/.editrc. */
    el_set(prompt->editor, EL_SETTY, "-d", "-isig", NULL);
    el_set(prompt->editor, EL_BIND, "^C", "noria-drop", NULL);
    el_set(prompt->editor, EL_BIND, "^I", "noria-complete", NULL);
    el_set(prompt->editor, EL_BIND, "?", "noria-explain", NULL);
    el_set(prompt->editor, EL_BIND, "^R", "em-inc-search-prev", NULL);
    return true;
}

struct prompt *prompt_begin(struct session *session)
{
    struct prompt *prompt = xcalloc(1, sizeof(*prompt));
    prompt->session = session;
    const char *peer = session_is_local(session) ? "noria" : session_peer(session);
    prompt->text = xformat("%s# ", peer);
    if (!isatty(STDIN_FILENO) || begin_editor(prompt))
        return prompt;
    prompt_end(prompt);
    return NULL;
}

void prompt_end(struct prompt *prompt)
{
    HistEvent event;
    if (!prompt)
        return;
    if (prompt->editor)
        el_end(prompt->editor);
    if (prompt->history) {
        mode_t mask = umask(077);
        if (prompt->file)
            history(prompt->history, &event, H_SAVE, prompt->file);
        umask(mask);
        history_end(prompt->history);
    }
    free(prompt->file);
    free(prompt->text);
    free(prompt->line);
    free(prompt);
}

const char *prompt_read(struct prompt *prompt)
{
    if (!prompt->editor)
        return getline(&prompt->line, &prompt->room, stdin) < 0 ? NULL : prompt->line;
    int length;
    terminal_begin();
    el_resize(prompt->editor);
    const char *line = el_gets(prompt->editor, &length);
    free(prompt->line);
    prompt->line = xstrdup(line);
    if (!line)
        putchar('\n');
    return prompt->line;
}

void prompt_remember(struct prompt *prompt)
{
    HistEvent event;
    if (prompt->history && prompt->line && prompt->line[strspn(prompt->line, " \t\r\n")])
        history(prompt->history, &event, H_ENTER, prompt->line);
}

bool prompt_is_live(const struct prompt *prompt)
{
    return prompt->editor;
}
