#include "privilege/request.h"

#include <stdlib.h>
#include <string.h>

#include "base/alloc.h"

/* The kernel's limit on the number of supplementary groups (NGROUPS_MAX). */
#define GROUPS_MAX 65536

#define NUMBER_SIZE sizeof(int64_t)

/*
 * A byte buffer that a request is serialised into, or parsed from. Each pass_*() function below
 * works in both directions, so that writer and reader always agree.
 */
struct row {
    const bool written; /* true when serialising, false when parsing */
    char *octets;
    size_t size; /* the number of bytes in the buffer */
    size_t room; /* the allocated size, when serialising */
    size_t at;   /* the offset of the next byte, when parsing */
    bool failed;
};

/*
 * Append bytes when serialising, or consume bytes when parsing.
 * @return Their address in the buffer, or NULL if too few are left or if out of memory.
 */
static char *pass(struct row *row, const void *octets, size_t size)
{
    if (!row->written) {
        if (row->failed || size > row->size - row->at) {
            row->failed = true;
            return NULL;
        }
        row->at += size;
        return row->octets + row->at - size;
    }
    while (!row->failed && size > row->room - row->size) {
        char *larger = realloc(row->octets, row->room * 2);
        row->failed = !larger;
        row->octets = larger ? larger : row->octets;
        row->room *= larger ? 2 : 1;
    }
    if (row->failed)
        return NULL;
    if (size)
        memcpy(row->octets + row->size, octets, size);
    row->size += size;
    return row->octets + row->size - size;
}

static void pass_number(struct row *row, int64_t *number)
{
    const char *place = pass(row, number, NUMBER_SIZE);
    if (place && !row->written)
        memcpy(number, place, NUMBER_SIZE);
}

/*
 * Serialise or parse the number of the items that follow.
 * @param least The minimum size of one item, in bytes, which is used to reject an impossible count.
 */
static void pass_count(struct row *row, size_t *count, size_t least)
{
    int64_t number = (int64_t)*count;
    pass_number(row, &number);
    if (row->written)
        return;
    if (number < 0 || (size_t)number > (row->size - row->at) / least)
        row->failed = true;
    *count = row->failed ? 0 : (size_t)number;
}

static void pass_data(struct row *row, const void **data, size_t *size)
{
    pass_count(row, size, 1);
    const char *place = pass(row, *data, *size);
    if (!row->written)
        *data = place;
}

/*
 * Serialise or parse a string, including its terminating NUL. A NULL pointer is stored as zero
 * bytes.
 */
static void pass_text(struct row *row, const char **text)
{
    size_t size = row->written && *text ? strlen(*text) + 1 : 0;
    const void *data = *text;
    pass_data(row, &data, &size);
    if (row->written)
        return;
    *text = size ? data : NULL;
    if (*text && memchr(*text, '\0', size) != *text + size - 1)
        row->failed = true;
}

/*
 * When parsing, allocate an array for `count` items, or return NULL if out of memory. When
 * serialising, return the existing array `there`.
 */
static void *room_for(struct row *row, const void *there, size_t count, size_t size)
{
    if (row->written)
        return (void *)there;
    void *made = row->failed ? NULL : calloc(count + 1, size);
    row->failed = !made;
    return made;
}

/* Serialise or parse a NULL-terminated array of strings. */
static void pass_list(struct row *row, char *const **list)
{
    size_t count = 0;
    while (row->written && *list && (*list)[count])
        count++;
    pass_count(row, &count, NUMBER_SIZE);
    char **texts = room_for(row, *list, count, sizeof(*texts));
    for (size_t i = 0; i < count && !row->failed; i++) {
        const char *text = texts[i];
        pass_text(row, &text);
        if (!row->written)
            texts[i] = (char *)text;
        row->failed = row->failed || !text;
    }
    *list = texts;
}

static void pass_sysctls(struct row *row, struct request *request)
{
    pass_count(row, &request->count, 3 * NUMBER_SIZE);
    struct privilege_sysctl *sysctls =
        room_for(row, request->sysctls, request->count, sizeof(*sysctls));
    for (size_t i = 0; i < request->count && !row->failed; i++) {
        struct privilege_sysctl sysctl = sysctls[i];
        pass_text(row, &sysctl.name);
        pass_text(row, &sysctl.interface);
        pass_text(row, &sysctl.value);
        if (!row->written)
            sysctls[i] = sysctl;
        row->failed = row->failed || !sysctl.name;
    }
    request->sysctls = sysctls;
}

static void pass_int(struct row *row, int *number)
{
    int64_t wide = *number;
    pass_number(row, &wide);
    if (wide != (int)wide)
        row->failed = true;
    *number = (int)wide;
}

static void pass_user(struct row *row, const struct program_user **user)
{
    const struct program_user *given = *user;
    int64_t is = given != NULL, has_uid = is && given->has_uid;
    int64_t uid = is ? given->uid : 0, gid = is ? given->gid : 0;
    const void *groups = is ? given->groups : NULL;
    size_t size = is ? given->group_count * sizeof(gid_t) : 0;
    pass_number(row, &is);
    pass_number(row, &has_uid);
    pass_number(row, &uid);
    pass_number(row, &gid);
    pass_data(row, &groups, &size);
    if (row->written || (!is && !size))
        return;
    if (row->failed || !is || size % sizeof(gid_t) || size / sizeof(gid_t) > GROUPS_MAX) {
        row->failed = true;
        return;
    }
    struct program_user *made = xcalloc(1, sizeof(*made) + size);
    made->has_uid = has_uid;
    made->uid = (uid_t)uid;
    made->gid = (gid_t)gid;
    made->group_count = size / sizeof(gid_t);
    if (size)
        memcpy(made->groups, groups, size);
    *user = made;
}

static void pass_socket(struct row *row, struct privilege_socket *socket)
{
    int64_t mark = socket->mark;
    pass_text(row, &socket->namespace);
    pass_int(row, &socket->family);
    pass_int(row, &socket->type);
    pass_int(row, &socket->protocol);
    pass_number(row, &mark);
    pass_text(row, &socket->interface);
    socket->mark = (uint32_t)mark;
}

static void pass_program(struct row *row, struct privilege_program *program)
{
    int64_t configured = program->configured;
    pass_list(row, &program->arguments);
    pass_list(row, &program->environment);
    pass_text(row, &program->folder);
    pass_user(row, &program->user);
    pass_number(row, &configured);
    program->configured = configured;
}

/*
 * Return whether a request has all arguments that its operation requires. privilege.h says which
 * other arguments may be NULL.
 */
static bool is_whole(const struct request *request)
{
    switch (request->operation) {
    case OPEN_SOCKET:
        return request->socket.interface;
    case START_PROGRAM:
        return request->program.arguments && request->program.environment &&
               request->program.folder;
    case RENAME_FILE:
        return request->path && request->name;
    case FIND_FILE:
    case OPEN_FILE:
    case OPEN_FIFO:
    case WRITE_FILE:
    case REMOVE_FILE:
        return request->path;
    default:
        return request->operation > 0 && request->operation < OPERATION_END;
    }
}

static void pass_request(struct row *row, struct request *request)
{
    int operation = (int)request->operation;
    pass_int(row, &operation);
    request->operation = operation;
    pass_text(row, &request->namespace);
    pass_text(row, &request->path);
    pass_text(row, &request->name);
    pass_number(row, &request->number);
    pass_number(row, &request->detail);
    pass_data(row, &request->data, &request->size);
    if (operation == OPEN_SOCKET)
        pass_socket(row, &request->socket);
    if (operation == OPEN_SYSCTLS || operation == WRITE_SYSCTLS)
        pass_sysctls(row, request);
    if (operation == START_PROGRAM)
        pass_program(row, &request->program);
}

bool request_write(const struct request *request, char **octets, size_t *size)
{
    struct row row = {.written = true, .octets = malloc(4096), .room = 4096};
    struct request same = *request;
    row.failed = !row.octets;
    pass_request(&row, &same);
    if (row.failed)
        free(row.octets);
    *octets = row.failed ? NULL : row.octets;
    *size = row.size;
    return !row.failed;
}

bool request_read(char *octets, size_t size, struct request *request)
{
    struct row row = {.octets = octets, .size = size};
    *request = (struct request){.files = {-1, -1, -1}};
    pass_request(&row, request);
    if (!row.failed && row.at == size && is_whole(request))
        return true;
    request_clear(request);
    return false;
}

void request_clear(struct request *request)
{
    free((void *)request->sysctls);
    free((void *)request->program.arguments);
    free((void *)request->program.environment);
    free((void *)request->program.user);
    *request = (struct request){.files = {-1, -1, -1}};
}
