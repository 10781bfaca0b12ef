/*
 * State files: stored late or before the answer, together, whole, and read back or told.
 */
#include "tests/unit/given.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/record.h"
#include "base/state_file.h"

#include <cmocka.h>

#define FIRST_LINE "# sum " STATE_FILE_SUM "\n"

static char folder[64];
static uv_loop_t loop;
static char content[64]; /* what is to be stored, and what was read */
static unsigned written; /* how often it was printed */
static bool understood, reads_text;

static bool write_content(FILE *stream, const void *arg)
{
    written++;
    fputs(content, stream);
    return true;
}

static enum outcome read_content(void *arg, char *data, size_t size, struct error *err)
{
    assert_int_equal(strlen(data), size);
    snprintf(content, sizeof(content), "%s", data);
    return understood ? DONE : (fail)(err, TAG_OPERATION_FAILED, NULL, "not understood");
}

static const struct state_file_type type = {.name = "words",
                                            .what = "words",
                                            .area = AREA_AGENT,
                                            .limit = 60,
                                            .delay_ms = 20,
                                            .write = write_content,
                                            .read = read_content};

static int begin(void **state)
{
    log_set_level(LOG_LEVEL_ERROR - 1);
    strcpy(folder, "/tmp/noria-state-XXXXXX");
    written = 0;
    understood = true;
    reads_text = false;
    strcpy(content, "nothing");
    return mkdtemp(folder) && !uv_loop_init(&loop) ? 0 : -1;
}

static int end(void **state)
{
    char command[128];
    snprintf(command, sizeof(command), "rm -r %s", folder);
    return uv_loop_close(&loop) || system(command);
}

static struct state_file *open_file(const struct state_file_type *of)
{
    struct state_file *file = state_file_open(of, &loop, folder, NULL);
    assert_non_null(file);
    return file;
}

static void close_file(struct state_file *file)
{
    state_file_close(file);
    uv_run(&loop, UV_RUN_DEFAULT);
}

static const char *read_again(void)
{
    strcpy(content, "nothing");
    struct state_file_type also_text = type;
    also_text.text = reads_text ? FIRST_LINE : NULL;
    close_file(open_file(&also_text));
    return content;
}

/* Somebody who waits. */
struct asker {
    struct state_file_waiter waiter;
    unsigned answers;
    enum outcome outcome;
    char message[128];
};

static void answered(struct state_file_waiter *waiter, enum outcome outcome, struct error *err)
{
    struct asker *asker = (struct asker *)waiter;
    asker->answers++;
    asker->outcome = outcome;
    snprintf(asker->message, sizeof(asker->message), "%s", error_message(err));
}

static void changes_are_stored_together(void **state)
{
    for (unsigned text = 0; text < 2; text++) {
        struct state_file_type of = type;
        of.text = text ? FIRST_LINE : NULL;
        of.name = text ? "text" : "record";
        written = 0;
        struct state_file *file = open_file(&of);
        for (int i = 0; i < 100; i++) {
            snprintf(content, sizeof(content), "change %d", i);
            state_file_changed(file);
        }
        uv_run(&loop, UV_RUN_DEFAULT);
        assert_int_equal(written, 1);
        close_file(file);
        assert_int_equal(written, 1);
        strcpy(content, "nothing");
        close_file(open_file(&of));
        assert_string_equal(content, "change 99");
    }
}

static void those_who_wait_are_told_when_it_is_stored(void **state)
{
    struct asker askers[100] = {0};
    struct state_file *file = open_file(&type);
    for (int i = 0; i < 100; i++) {
        askers[i].waiter.stored = answered;
        state_file_store(file, &askers[i].waiter);
    }
    strcpy(content, "asked");
    assert_int_equal(askers[0].answers, 0);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(written, 1);
    for (int i = 0; i < 100; i++)
        assert_true(askers[i].answers == 1 && askers[i].outcome == DONE);
    assert_string_equal(read_again(), "asked"); /* as after a crash */
    close_file(file);
}

static void the_end_stores_what_is_left(void **state)
{
    struct asker asker = {.waiter.stored = answered}, late = {.waiter.stored = answered};
    struct state_file *file = open_file(&type);
    state_file_store(file, &asker.waiter);
    strcpy(content, "first");
    uv_run(&loop, UV_RUN_ONCE); /* now it is being written */
    state_file_store(file, &late.waiter);
    strcpy(content, "last");
    state_file_close(file);
    assert_true(asker.answers == 1 && late.answers == 1 && late.outcome == DONE);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_string_equal(read_again(), "last");
}

static void what_cannot_be_stored_is_told_and_tried_again(void **state)
{
    struct asker asker = {.waiter.stored = answered};
    char moved[80];
    snprintf(moved, sizeof(moved), "%s.away", folder);
    struct state_file *file = open_file(&type);
    assert_int_equal(rename(folder, moved), 0);
    strcpy(content, "kept");
    state_file_store(file, &asker.waiter);
    while (!asker.answers)
        uv_run(&loop, UV_RUN_ONCE);
    assert_int_equal(asker.outcome, FAILED);
    assert_non_null(strstr(asker.message, "No such file"));
    assert_int_equal(rename(moved, folder), 0);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_string_equal(read_again(), "kept");
    close_file(file);
}

static void what_is_too_long_is_not_stored(void **state)
{
    struct asker asker = {.waiter.stored = answered};
    struct state_file *file = open_file(&type);
    memset(content, 'x', sizeof(content) - 1);
    state_file_store(file, &asker.waiter);
    while (!asker.answers)
        uv_run(&loop, UV_RUN_ONCE);
    assert_int_equal(asker.outcome, FAILED);
    assert_non_null(strstr(asker.message, "of which 60 can be stored"));
    strcpy(content, "short");
    close_file(file);
    assert_string_equal(read_again(), "short");
}

static void put(const char *name, const char *data, size_t size)
{
    char path[128];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    FILE *file = fopen(path, "w");
    if (!file)
        abort();
    assert_int_equal(fwrite(data, 1, size, file), size);
    fclose(file);
}

static bool is_there(const char *name)
{
    char path[128];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    return !access(path, F_OK);
}

/* Each octet of a file is damaged in turn, and the file is cut at each. */
static void damage_is_noticed_and_the_file_kept(void **state)
{
    struct error error = {0};
    char *data;
    size_t size;
    strcpy(content, "whole");
    assert_int_equal(record_frame(&data, &size, write_content, NULL, &error), DONE);
    for (size_t i = 0; i < size; i++) {
        data[i] ^= 1;
        put("words", data, size);
        data[i] ^= 1;
        assert_string_equal(read_again(), "nothing");
        put("words", data, i);
        assert_string_equal(read_again(), "nothing");
        assert_true(is_there("words.kept"));
    }
    put("words", data, size);
    assert_string_equal(read_again(), "whole");
    free(data);
}

static void resilience_the_text_of_an_earlier_release_gets_a_checksum(void **state)
{
    reads_text = true;
    put("words", "\0\0\0", 3);
    assert_string_equal(read_again(), "nothing");
    put("words", "# sum", 5);
    assert_string_equal(read_again(), "nothing");
    put("words", "plain", 5);
    assert_string_equal(read_again(), "plain");
    assert_string_equal(read_again(), "plain");
    char path[128];
    snprintf(path, sizeof(path), "%s/words", folder);
    assert_int_equal(truncate(path, (off_t)strlen(FIRST_LINE "plai")), 0);
    assert_string_equal(read_again(), "nothing");
}

/* What the log says of a file that cannot be read. */
static void assert_told(const char *data, size_t size, const char *words)
{
    char line[1024] = "";
    int pipes[2], before = dup(STDERR_FILENO);
    put("words", data, size);
    if (before < 0 || pipe(pipes))
        abort();
    dup2(pipes[1], STDERR_FILENO);
    log_set_level(LOG_LEVEL_ERROR);
    read_again();
    log_set_level(LOG_LEVEL_ERROR - 1);
    dup2(before, STDERR_FILENO);
    close(before);
    close(pipes[1]);
    assert_true(read(pipes[0], line, sizeof(line) - 1) > 0);
    close(pipes[0]);
    assert_non_null(strstr(line, words));
}

static void the_log_says_why_a_file_cannot_be_read(void **state)
{
    struct error error = {0};
    char *data;
    size_t size;
    assert_int_equal(record_frame(&data, &size, write_content, NULL, &error), DONE);
    data[size - 1] ^= 1;
    assert_told(data, size, "It is damaged");
    data[size - 1] ^= 1;
    data[5]++;
    assert_told(data, size, "A newer version of noriad wrote it: install that version again.");
    data[5]--;
    understood = false;
    assert_told(data, size, "not understood");
    free(data);
}

int main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        CASE(changes_are_stored_together),
        CASE(those_who_wait_are_told_when_it_is_stored),
        CASE(the_end_stores_what_is_left),
        CASE(what_cannot_be_stored_is_told_and_tried_again),
        CASE(what_is_too_long_is_not_stored),
        CASE(damage_is_noticed_and_the_file_kept),
        CASE(resilience_the_text_of_an_earlier_release_gets_a_checksum),
        CASE(the_log_says_why_a_file_cannot_be_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
