/*
 * The helpers that run an engine's commands and put its files: with real programs and files.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/program/generated_file.h"
#include "agent/program/queue.h"

#include <cmocka.h>

/* The agent starts only its engines' programs. This mock of one runs its first argument. */
static char folder[] = "/tmp/command.XXXXXX", tool[64];

static int make_tool(void **state)
{
    if (!mkdtemp(folder))
        return -1;
    snprintf(tool, sizeof(tool), "%s/drbdadm", folder);
    return !generated_text_put(GENERATED_RUN, tool, "#!/bin/sh\neval \"$1\"\n") ||
           chmod(tool, 0700);
}

static int remove_tool(void **state)
{
    return unlink(tool) || rmdir(folder);
}

static void explain(struct command *command, const char *name, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    snprintf(command->text, sizeof(command->text), "%s %s [%s]", strrchr(name, '/') + 1,
             program_ending(result, ending), result->errors.text);
}

static void arguments_have_no_limit(void **state)
{
    struct command command = {.output_max = 64};
    command_add(&command, tool, NULL, "shift; echo $# ${5000}");
    for (unsigned i = 1; i <= 5000; i++)
        command_format(&command, "a%u", i);
    assert_true(command_run(&command, explain));
    assert_string_equal(command.output, "5000 a5000\n");
    assert_string_equal(command.text, "");
    assert_int_equal(command.arguments.count, 0);
    free(command.output);
}

static void diagnostics_are_apart_from_output_that_is_read(void **state)
{
    struct command command = {.output_max = 64};
    command_add(&command, tool, "printf out; printf err >&2; exit 3");
    assert_false(command_run(&command, explain));
    assert_int_equal(command.status, 3);
    assert_string_equal(command.output, "out");
    assert_string_equal(command.text, "drbdadm ended with exit status 3 [err]");
    free(command.output);

    command.output_max = 0;
    command_add(&command, tool, "printf out; printf err >&2; exit 3");
    assert_false(command_run(&command, explain));
    assert_null(command.output);
    assert_string_equal(command.text, "drbdadm ended with exit status 3 [outerr]");
}

static void a_missing_or_late_program_has_no_status(void **state)
{
    struct command missing = {0}, late = {.limit_ms = 20};
    command_add(&missing, "/nonexistent/drbdadm");
    assert_false(command_run(&missing, explain));
    assert_true(missing.missing);
    assert_int_equal(missing.status, -1);
    command_add(&late, tool, "exec sleep 600");
    assert_false(command_run(&late, explain));
    assert_false(late.missing);
    assert_int_equal(late.status, -1);
    assert_string_equal(late.text, "drbdadm took too long and was ended []");
}

static char *skip_warnings(char *line)
{
    return strncmp(line, "WARNING", 7) ? line : NULL;
}

static void a_summary_is_one_line(void **state)
{
    char *text = command_summary("  WARNING: old\n\n\tno disk\n \nno room\n", "; ", skip_warnings);
    assert_string_equal(text, "no disk; no room");
    free(text);
}

static void note_error(void *err, const struct program_result *result)
{
    if (!command_succeeded(result))
        command_fail(err, "/top", "the check", result);
}

static void a_started_command_becomes_an_outcome(void **state)
{
    char *arguments[] = {tool, "printf no; printf pe >&2; exit 1", NULL};
    struct error err = {0};
    uv_loop_t loop;
    uv_loop_init(&loop);
    command_start(&loop,
                  (struct program_options){.arguments = arguments, .done = note_error, .arg = &err},
                  NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
    assert_int_equal(err.outcome, FAILED);
    assert_string_equal(err.message, "the check ended with exit status 1: nope");
    error_clear(&err);
}

/* Queues. */

#define NOTES_SIZE 200

static char *errors_of(const char *name, const struct program_result *result)
{
    return strdup(result->errors.text);
}

static void note_end(void *notes, const struct command_fault *fault)
{
    snprintf(notes, NOTES_SIZE, "%s: %s", fault ? fault->subject : "all",
             fault ? fault->text : "done");
}

static void run_queue(struct command_queue *queue, bool ends, char notes[NOTES_SIZE])
{
    static struct log_area area = {.name = "test"};
    uv_loop_t loop;
    struct command_runner runner = {
        .loop = &loop, .area = &area, .errors_only = true, .explain = errors_of};
    uv_loop_init(&loop);
    command_queue_run(&runner, queue, &(struct command_callbacks){.done = note_end, .arg = notes});
    if (ends)
        command_runner_end(&runner);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
}

static void a_queue_ends_at_the_first_failure_that_counts(void **state)
{
    char notes[NOTES_SIZE] = "";
    struct command_queue *queue = command_queue_new();
    command_queue_add(queue, "a", ARGUMENTS(tool, "exit 1"));
    command_queue_allow_failure(queue);
    command_queue_add(queue, "b", ARGUMENTS(tool, "printf out; printf busy >&2; exit 1"));
    command_queue_add(queue, "c", ARGUMENTS(tool, "exit 1"));
    run_queue(queue, false, notes);
    assert_string_equal(notes, "b: busy");
    run_queue(command_queue_new(), false, notes);
    assert_string_equal(notes, "all: done");
}

/* A program that keeps running, as the queue sees it. */
struct fed {
    struct program_options present;
    char notes[NOTES_SIZE];
};

static void note(void *arg, const char *text)
{
    struct fed *fed = arg;
    const size_t used = strlen(fed->notes);
    snprintf(fed->notes + used, NOTES_SIZE - used, "%s;", text);
}

static bool feed(void *arg, const struct program_options *options)
{
    note(arg, options->arguments[0]);
    ((struct fed *)arg)->present = *options;
    return true;
}

static void note_fed_end(void *arg, const struct command_fault *fault)
{
    note(arg, fault ? fault->text : "done");
}

static void fed_queues_run_one_at_a_time(void **state)
{
    static struct log_area area = {.name = "test"};
    struct fed fed = {0};
    struct command_runner runner = {.area = &area, .explain = errors_of, .feed = feed, .arg = &fed};
    const struct command_callbacks callbacks = {.done = note_fed_end, .line = note, .arg = &fed};
    for (const char *const *text = ARGUMENTS("a", "b", "c", "d"); *text; text++) {
        struct command_queue *queue = command_queue_new();
        command_queue_add(queue, *text, ARGUMENTS(*text));
        command_queue_run(&runner, queue, &callbacks);
    }
    assert_string_equal(fed.notes, "a;");
    fed.present.done(fed.present.arg, &(struct program_result){.output = {"1\n2\n"}});
    fed.present.done(fed.present.arg, &(struct program_result){.status = 1, .errors = {"busy"}});
    command_runner_end(&runner);
    assert_string_equal(fed.notes, "a;1;2;done;b;busy;c;the agent ends;the agent ends;");
}

static void a_queue_ends_with_its_runner(void **state)
{
    char notes[NOTES_SIZE] = "";
    struct command_queue *queue = command_queue_new();
    command_queue_add(queue, "a", ARGUMENTS(tool, "exec sleep 600"));
    run_queue(queue, true, notes);
    assert_string_equal(notes, ": the agent ends");
}

/* Files. */

static void a_generated_file_is_replaced_whole_or_not_at_all(void **state)
{
    char path[64], next[72];
    snprintf(path, sizeof(path), "%s/engine.conf", folder);
    snprintf(next, sizeof(next), "%s.new", path);
    assert_true(generated_text_put(GENERATED_RUN, path, "the first text"));
    assert_true(generated_text_put(GENERATED_RUN, path, "second"));
    assert_int_equal(symlink("/dev/full", next), 0);
    assert_false(generated_text_put(GENERATED_RUN, path, "third"));
    assert_int_equal(errno, ENOSPC);
    struct saved_file saved = generated_file_save(path);
    assert_string_equal(saved.data, "second");
    free(saved.data);
    assert_true(generated_text_put(GENERATED_RUN, path, NULL));
    assert_true(generated_text_put(GENERATED_RUN, path, NULL));
    assert_null(generated_file_save(path).data);
    assert_int_equal(access(next, F_OK), -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(arguments_have_no_limit),
        cmocka_unit_test(diagnostics_are_apart_from_output_that_is_read),
        cmocka_unit_test(a_missing_or_late_program_has_no_status),
        cmocka_unit_test(a_summary_is_one_line),
        cmocka_unit_test(a_started_command_becomes_an_outcome),
        cmocka_unit_test(a_queue_ends_at_the_first_failure_that_counts),
        cmocka_unit_test(a_queue_ends_with_its_runner),
        cmocka_unit_test(fed_queues_run_one_at_a_time),
        cmocka_unit_test(a_generated_file_is_replaced_whole_or_not_at_all),
    };
    return cmocka_run_group_tests(tests, make_tool, remove_tool);
}
