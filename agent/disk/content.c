#include "agent/disk/content.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "agent/program/command.h"
#include "base/file.h"

/*
 * The numbers of bytes at the start and at the end of a device that must be zero for it to count as
 * empty.
 */
#define HEAD (UINT64_C(64) << 20)
#define TAIL (UINT64_C(1) << 20)

#define LIMIT_MS 60000
#define SIGNATURES_MAX 16
#define FAULT_SIZE 200

static void explain(struct command *command, const char *name, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    const char *errors = result->errors.text;
    if (*errors && command->status > 0)
        snprintf(command->text, FAULT_SIZE, "%.*s", (int)strcspn(errors, "\n"), errors);
    else
        snprintf(command->text, FAULT_SIZE, "%s %s", name, program_ending(result, ending));
}

/*
 * Run a program, and return its exit status or -1.
 * @param answer Initialise it with {0} before the first call. The caller frees its output.
 */
static int run(const char *const *arguments, const atomic_bool *hurry, struct command *answer)
{
    free(answer->output);
    *answer = (struct command){.hurry = hurry, .limit_ms = LIMIT_MS, .output_max = 16384};
    arguments_add_all(&answer->arguments, arguments);
    command_run(answer, explain);
    return answer->status;
}

struct range {
    char offset[24], length[24];
};

/* A block device, and the parts of it that are read or zeroed. */
struct target {
    dev_t number;
    struct range ranges[2];
    size_t range_count;
};

static void add_range(struct target *target, uint64_t offset, uint64_t length)
{
    snprintf(target->ranges[target->range_count].offset, 24, "%" PRIu64, offset);
    snprintf(target->ranges[target->range_count++].length, 24, "%" PRIu64, length);
}

/*
 * Find a device's number, and the ranges to read or zero. Return NULL on success, or else why the
 * device is unusable.
 */
static const char *find_target(const char *device, struct target *target)
{
    struct stat status;
    char path[64];
    *target = (struct target){0};
    if (stat(device, &status))
        return errno == ENOENT ? "there is no such device" : "its path cannot be followed";
    if (!S_ISBLK(status.st_mode))
        return "it is no block device";
    target->number = status.st_rdev;
    snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/size", major(status.st_rdev),
             minor(status.st_rdev));
    AUTO_FREE char *sectors = file_read_at(AT_FDCWD, path, 4096, NULL);
    const uint64_t size = sectors ? strtoull(sectors, NULL, 10) * 512 : 0;
    add_range(target, 0, size > HEAD + TAIL ? HEAD : size);
    if (size > HEAD + TAIL)
        add_range(target, size - TAIL, TAIL);
    return size ? NULL : "it has no size";
}

/* Signatures. */

struct signature {
    char type[33];
    bool table; /* the signature is a partition table */
};

static int compare_signatures(const void *one, const void *other)
{
    return strcmp(((const struct signature *)one)->type, ((const struct signature *)other)->type);
}

/*
 * Parse wipefs's lines "TYPE USAGE", and return the number of distinct signatures. The protective
 * MBR of a GPT counts as part of the GPT.
 */
static unsigned read_signatures(char *lines, struct signature found[SIGNATURES_MAX])
{
    const bool gpt = strstr(lines, "gpt ");
    unsigned count = 0;
    char *rest = NULL;
    for (char *line = strtok_r(lines, "\n", &rest); line && count < SIGNATURES_MAX;
         line = strtok_r(NULL, "\n", &rest)) {
        struct signature one = {.table = strstr(line, " partition")};
        bool known = sscanf(line, "%32s", one.type) != 1 || (gpt && !strcmp(one.type, "PMBR"));
        for (unsigned i = 0; i < count; i++)
            known = known || !strcmp(found[i].type, one.type);
        if (!known)
            found[count++] = one;
    }
    qsort(found, count, sizeof(*found), compare_signatures);
    return count;
}

/*
 * Append `word` to `text`. If `text` is not empty, insert the separator `joint` first. Return false
 * if the result does not fit.
 */
static bool append(char *text, size_t size, const char *joint, const char *word)
{
    const size_t length = strlen(text);
    return (size_t)snprintf(text + length, size - length, "%s%s", length ? joint : "", word) <
           size - length;
}

static void name_signatures(const struct signature *found, struct disk_content *content)
{
    bool fits = true;
    for (unsigned i = 0; i < content->signatures; i++) {
        char words[64];
        snprintf(words, sizeof(words), found[i].table ? "a %.32s partition table" : "%.32s",
                 found[i].type);
        append(content->text, sizeof(content->text), i + 1 < content->signatures ? ", " : " and ",
               words);
        fits = fits && append(content->name, sizeof(content->name), "-", found[i].type);
    }
    if (!fits)
        snprintf(content->name, sizeof(content->name), "several");
}

/* Inspecting a device. */

/*
 * Compare a range of the device with zeroes. cmp(1) exits with 0 if the bytes are equal, 1 if they
 * differ, and 2 if it cannot read.
 */
static int compare_range(const char *device, const struct range *range, const atomic_bool *hurry,
                         struct command *answer)
{
    const char *const compare[] = {"cmp",       "-n",          range->length, device,
                                   "/dev/zero", range->offset, NULL};
    return run(compare, hurry, answer);
}

static enum disk_state read_for_zeroes(const char *device, const struct target *target,
                                       const atomic_bool *hurry, struct command *answer)
{
    for (size_t i = 0; i < target->range_count; i++)
        if (compare_range(device, &target->ranges[i], hurry, answer))
            return answer->status == 1 ? DISK_HOLDS : DISK_UNKNOWN;
    return DISK_EMPTY;
}

void disk_judge(const char *device, const atomic_bool *hurry, struct disk_content *content)
{
    /*
     * Flush the cache first, because writes by DRBD and by other nodes bypass this node's page
     * cache.
     */
    const char *const flush[] = {"blockdev", "--flushbufs", device, NULL};
    const char *const list[] = {"wipefs", "--no-act", "--noheadings", "--output", "TYPE,USAGE",
                                device,   NULL};
    struct signature found[SIGNATURES_MAX];
    struct target target;
    struct command answer = {0};
    const char *fault = find_target(device, &target);
    *content = (struct disk_content){.state = DISK_UNKNOWN};
    if (target.number)
        disk_find_user(target.number, content->user);
    if (fault || run(flush, hurry, &answer) || run(list, hurry, &answer)) {
        snprintf(content->text, sizeof(content->text), "%.199s", fault ? fault : answer.text);
        free(answer.output);
        return;
    }
    content->signatures = read_signatures(answer.output, found);
    if (content->signatures) {
        content->state = DISK_HOLDS;
        name_signatures(found, content);
        free(answer.output);
        return;
    }
    content->state = read_for_zeroes(device, &target, hurry, &answer);
    if (content->state == DISK_HOLDS)
        snprintf(content->name, sizeof(content->name), DISK_NO_SIGNATURE);
    snprintf(content->text, sizeof(content->text), "%.199s",
             content->state == DISK_HOLDS   ? "data that no signature names"
             : content->state == DISK_EMPTY ? "nothing"
                                            : answer.text);
    free(answer.output);
}

/*
 * Zero a range. Try to punch a hole first, since a hole takes no space on a thin-provisioned disk.
 * The kernel makes one only if the device guarantees that it reads as zeroes; otherwise write
 * zeroes.
 */
static bool zero_range(const char *device, const struct range *range, const atomic_bool *hurry,
                       struct command *answer)
{
    const char *const punch[] = {"fallocate", "--punch-hole", "--offset", range->offset,
                                 "--length",  range->length,  device,     NULL};
    const char *const zero[] = {"blkdiscard", "--zeroout",   "--offset", range->offset,
                                "--length",   range->length, device,     NULL};
    return !run(punch, hurry, answer) || !run(zero, hurry, answer);
}

/*
 * Without --force, wipefs opens the device exclusively. It therefore also fails if the device is in
 * use in a way that sysfs does not show.
 */
bool disk_clear(const char *device, const atomic_bool *hurry, char text[512])
{
    const char *const wipe[] = {"wipefs", "--all", "--quiet", device, NULL};
    char user[DISK_USER_SIZE];
    struct target target;
    struct command answer = {0};
    const char *fault = find_target(device, &target);
    if (!fault && disk_find_user(target.number, user))
        fault = user;
    if (!fault && run(wipe, hurry, &answer))
        fault = answer.text;
    for (size_t i = 0; !fault && i < target.range_count; i++)
        if (!zero_range(device, &target.ranges[i], hurry, &answer))
            fault = answer.text;
    if (fault)
        snprintf(text, 512, "%.255s cannot be cleared: %.199s.", device, fault);
    free(answer.output);
    return !fault;
}
