#include "agent/metrics/noria-history/journal.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/checked_text.h"
#include "base/file.h"
#include "base/string_match.h"

#define PATH_SIZE 4096
#define NAME "journal"
#define BEFORE "journal.before"

static const char *path_of(const char *folder, const char *name, char path[PATH_SIZE])
{
    snprintf(path, PATH_SIZE, "%s/%s", folder, name);
    return path;
}

void journal_open(struct journal *journal, const char *folder)
{
    char path[PATH_SIZE];
    journal->folder = folder;
    if (!journal->groups.length)
        text_add_string(&journal->groups, "\n");
    journal->fd =
        open(path_of(folder, NAME, path), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

static void take_lines(struct text *lines, void (*take)(char *line))
{
    char *rest = lines->length && !lines->failed ? lines->data : NULL;
    while (rest && *rest)
        take(strsep(&rest, "\n"));
    text_free(lines);
}

/*
 * Pass the lines of one journal file to take(), and return whether all checksums are right. A
 * checksum line follows the lines of each write. An earlier release wrote no checksums; its lines
 * end at an empty line or at the end of the file. Add the number of samples to `count`.
 */
static bool read_file(FILE *file, void (*take)(char *line), size_t *count)
{
    struct text lines = {.may_fail = true};
    char *line = NULL, right[CHECKED_LINE_SIZE];
    size_t room = 0;
    ssize_t length;
    bool whole = true;
    while ((length = getline(&line, &room, file)) > 0 && line[length - 1] == '\n') {
        *count += !strcmp(line, "end\n");
        if (length == 1)
            take_lines(&lines, take);
        if (length != CHECKED_LINE_SIZE - 1 || !checked_text_has_line(line)) {
            text_add(&lines, line, (size_t)length);
            continue;
        }
        checked_text_line(lines.data, lines.length, right);
        if (strcmp(line, right) != 0) {
            whole = false;
            text_free(&lines);
        }
        take_lines(&lines, take);
    }
    take_lines(&lines, take);
    free(line);
    return whole;
}

size_t journal_read(const char *folder, void (*take)(char *line), void (*damaged)(const char *path))
{
    static const char *const names[] = {BEFORE, NAME};
    size_t counts[2] = {0};
    for (size_t i = 0; i < 2; i++) {
        char path[PATH_SIZE];
        AUTO_FCLOSE FILE *file = fopen(path_of(folder, names[i], path), "re");
        if (file && !read_file(file, take, &counts[i]))
            damaged(path);
    }
    return counts[1];
}

void journal_add(struct journal *journal, const char *line)
{
    bool group = starts_with(line, "group\t");
    struct text *texts[] = {&journal->sample, group ? &journal->groups : NULL};
    for (size_t i = 0; i < 2 && texts[i]; i++) {
        text_add_string(texts[i], line);
        text_add_string(texts[i], "\n");
    }
}

/* Append a text and its checksum. If the disk is full, append nothing. */
static bool append(const struct journal *journal, const struct text *text)
{
    if (journal->fd < 0 || text->failed)
        return false;
    char sum[CHECKED_LINE_SIZE];
    checked_text_line(text->data, text->length, sum);
    off_t end = lseek(journal->fd, 0, SEEK_END);
    if (!text->length || (file_write(journal->fd, text->data, text->length) &&
                          file_write(journal->fd, sum, strlen(sum))))
        return true;
    (void)!ftruncate(journal->fd, end);
    return false;
}

void journal_write(struct journal *journal)
{
    /*
     * Ignore a failure. On a full disk only the journal lacks this sample, which is still in
     * memory.
     */
    journal->begun = journal->begun || append(journal, &journal->groups);
    if (journal->begun)
        append(journal, &journal->sample);
    journal->sample.length = 0;
    journal->count++;
}

void journal_turn(struct journal *journal, size_t kept)
{
    char path[PATH_SIZE], before[PATH_SIZE];
    path_of(journal->folder, NAME, path);
    path_of(journal->folder, BEFORE, before);
    if (journal->count < kept && !access(before, F_OK))
        return;
    if (journal->fd >= 0)
        close(journal->fd);
    rename(path, before);
    journal->count = 0;
    journal_open(journal, journal->folder);
    journal->begun = append(journal, &journal->groups);
}

void journal_drop(const struct journal *journal)
{
    char path[PATH_SIZE];
    unlink(path_of(journal->folder, BEFORE, path));
}

void journal_close(struct journal *journal, bool whole)
{
    char path[PATH_SIZE];
    if (whole) {
        journal_drop(journal);
        unlink(path_of(journal->folder, NAME, path));
    }
    if (journal->fd >= 0)
        close(journal->fd);
    text_free(&journal->groups);
    text_free(&journal->sample);
}
