/*
 * One command for many resources: real programs that fail for one of them.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "backends/volume/drbd/commands.h"

#include <cmocka.h>

static struct log_area area = {.name = "test"};

/* What a row of commands has told. */
struct told {
    char faults[200];
    bool done;
};

static bool on_failed(void *arg, const struct command_fault *fault)
{
    struct told *told = arg;
    size_t length = strlen(told->faults);
    snprintf(told->faults + length, sizeof(told->faults) - length, "%s: %s. ", fault->subject,
             fault->text);
    return true;
}

static void on_done(void *arg, const struct command_fault *fault)
{
    struct told *told = arg;
    assert_null(fault);
    told->done = true;
}

/* Run a script as drbdadm for the subjects 0 to 3. It notes each call, and what it was for. */
static char *run(const char *script, struct told *told)
{
    char folder[] = "/tmp/volume-commands.XXXXXX", program[64], notes[64], text[300] = "";
    const struct command_callbacks callbacks = {.failed = on_failed, .done = on_done, .arg = told};
    struct command_queue *commands = command_queue_new();
    uv_loop_t loop;
    struct command_runner list = volume_runner(&loop, &area);
    assert_non_null(mkdtemp(folder));
    snprintf(program, sizeof(program), "%s/drbdadm", folder);
    snprintf(notes, sizeof(notes), "%s/notes", folder);
    FILE *file = fopen(program, "we");
    if (!file)
        abort();
    fprintf(file, "#!/bin/sh\nnotes=$1\nshift\n%s\n", script);
    assert_int_equal(fchmod(fileno(file), 0700), 0);
    fclose(file);
    uv_loop_init(&loop);
    for (char subject[] = "0"; *subject < '4'; ++*subject)
        command_queue_join(commands, subject, ARGUMENTS(program, notes));
    command_queue_run(&list, commands, &callbacks);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
    file = fopen(notes, "re");
    assert_non_null(file);
    text[fread(text, 1, sizeof(text) - 1, file)] = 0;
    fclose(file);
    remove(program);
    remove(notes);
    remove(folder);
    assert_true(told->done);
    return strdup(text);
}

static void one_call_is_for_all(void **state)
{
    struct told told = {0};
    char *calls = run("echo \"$*\" >>$notes", &told);
    assert_string_equal(calls, "0 1 2 3\n");
    assert_string_equal(told.faults, "");
    free(calls);
}

static void the_one_that_is_named_is_left_out(void **state)
{
    struct told told = {0};
    char *calls = run("echo \"$*\" >>$notes; case \"$*\" in *2*) "
                      "echo drbdmeta 2 v08 /dev/x internal apply-al; echo No data; exit 1;; esac",
                      &told);
    assert_string_equal(calls, "0 1 2 3\n0 1 3\n");
    assert_string_equal(told.faults, "2: No data. ");
    free(calls);
}

static void the_one_that_is_not_named_is_searched(void **state)
{
    struct told told = {0};
    char *calls =
        run("echo \"$*\" >>$notes; case \"$*\" in *2*) echo No address; exit 1;; esac", &told);
    assert_string_equal(calls, "0 1 2 3\n0 1\n2 3\n2\n3\n");
    assert_string_equal(told.faults, "2: No address. ");
    free(calls);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_call_is_for_all),
        cmocka_unit_test(the_one_that_is_named_is_left_out),
        cmocka_unit_test(the_one_that_is_not_named_is_searched),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
