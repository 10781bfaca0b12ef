/*
 * Commits in records.
 */
#include "agent/datastore/commit_record.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/references.h"
#include "agent/schema/libyang.h"
#include "base/array.h"
#include "base/string_match.h"

/* What a note begins with, as no key does. */
#define NOTE "by"
#define NOTE_SIZE 2048

/* The same of an attachment. */
#define ATTACHMENT "with\t"

/* A large record has 100,000s of numbers and texts: printf() would take most of its time. */
static void write_number(FILE *stream, size_t number)
{
    char digits[24], *at = digits + sizeof(digits);
    do
        *--at = (char)('0' + number % 10);
    while (number /= 10);
    *--at = ' ';
    fwrite_unlocked(at, 1, (size_t)(digits + sizeof(digits) - at), stream);
}

/* One text with its length before it. @param pieces Ended by NULL. */
static void write_pieces(FILE *stream, const char *const *pieces)
{
    size_t length = 0;
    for (size_t i = 0; pieces[i]; i++)
        length += strlen(pieces[i]);
    write_number(stream, length);
    fputc_unlocked(' ', stream);
    for (size_t i = 0; pieces[i]; i++)
        fputs_unlocked(pieces[i], stream);
}

static void write_text(FILE *stream, const char *text)
{
    write_pieces(stream, (const char *const[]){text, NULL});
}

/* An entry's data in its top-level container, from the text that it keeps of itself. */
static void write_data(FILE *stream, const struct unit *unit, const char *xml)
{
    const char *top = unit->top->name, *namespace = unit->top->module->ns;
    fputs_unlocked("\ndata", stream);
    if (!unit->list && *xml)
        write_text(stream, xml);
    else
        write_pieces(stream, (const char *const[]){"<", top, " xmlns=\"", namespace, "\">", xml,
                                                   "</", top, ">", NULL});
    fputc_unlocked('\n', stream);
}

static bool write_entry(FILE *stream, const struct entry *entry)
{
    const char *xml = entry_text(entry);
    if (!xml)
        return false;
    fputs_unlocked("put", stream);
    write_number(stream, entry->number);
    write_number(stream, entry->last_row);
    write_text(stream, entry->unit->path);
    for (size_t i = 0; i < entry->row_count; i++) {
        fputs_unlocked("\nrow", stream);
        write_number(stream, entry->rows[i].number);
        write_text(stream, entry->rows[i].path);
    }
    write_data(stream, entry->unit, xml);
    return true;
}

static void write_commit(FILE *stream, const struct schema *schema, const struct snapshot *snapshot)
{
    fprintf(stream, "commit %" PRIu64 " %" PRId64 "\nschema %s\n", snapshot->revision,
            snapshot->committed, schema->fingerprint);
}

/* A word of a note; what would end it becomes a space. */
static void add_word(char *note, size_t size, const char *word)
{
    size_t length = strlen(note);
    if (length + 1 < size)
        snprintf(note + length, size - length, "\t%s", word ? word : "");
    for (char *at = note + length + 1; at < note + size && *at; at++)
        if ((unsigned char)*at < ' ')
            *at = ' ';
}

static void write_note(FILE *stream, const struct schema *schema, const struct commit_note *note)
{
    char text[NOTE_SIZE] = NOTE;
    if (!note->user)
        return;
    add_word(text, sizeof(text), note->user);
    add_word(text, sizeof(text), note->protocol);
    add_word(text, sizeof(text), note->host);
    add_word(text, sizeof(text), note->comment);
    fputs("del", stream);
    write_text(stream, schema->units[0].path);
    write_text(stream, text);
    fputc('\n', stream);
}

void commit_record_attach(FILE *stream, const struct schema *schema, const char *attachment)
{
    if (!attachment)
        return;
    fputs("del", stream);
    write_text(stream, schema->units[0].path);
    fprintf(stream, " %zu " ATTACHMENT "%s\n", strlen(ATTACHMENT) + strlen(attachment), attachment);
}

/*
 * Such a change is stored as a "del" and a "put". An older version that does not know the container
 * skips the empty "put". Without the "del", it would refuse to start because of the earlier
 * settings.
 */
static bool empties_container(const struct change *change)
{
    const char *xml = change->before && !change->unit->list ? entry_text(change->after) : NULL;
    return xml && foreign_is_empty(xml);
}

bool commit_record_write(FILE *stream, const struct schema *schema,
                         const struct change_set *changes)
{
    write_commit(stream, schema, changes->after);
    write_note(stream, schema, &changes->note);
    commit_record_attach(stream, schema, changes->attachment);
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (!change->after || empties_container(change)) {
            fputs("del", stream);
            write_text(stream, change->unit->path);
            write_text(stream, change->before->key);
            fputc('\n', stream);
        }
        if (change->after && !write_entry(stream, change->after))
            return false;
    }
    return !ferror(stream);
}

bool commit_record_write_all(FILE *stream, const struct schema *schema,
                             const struct snapshot *snapshot, const record_numbers *numbers)
{
    write_commit(stream, schema, snapshot);
    for (size_t i = 0; i < schema->unit_count; i++) {
        fprintf(stream, "last %" PRIu32, numbers[i]);
        write_text(stream, schema->units[i].path);
        fputc('\n', stream);
    }
    for (size_t i = 0; i < snapshot->count; i++)
        if (snapshot->entries[i]->unit->config && !write_entry(stream, snapshot->entries[i]))
            return false;
    return !ferror(stream);
}

/* Reading: a cursor over the payload; the first thing that does not fit makes it bad for good. */
struct cursor {
    const char *at;
    size_t left;
    bool bad;
};

static bool take_word(struct cursor *cursor, const char *word)
{
    size_t length = strlen(word);
    if (cursor->bad || cursor->left < length || memcmp(cursor->at, word, length) != 0)
        return false;
    cursor->at += length;
    cursor->left -= length;
    return true;
}

static void expect(struct cursor *cursor, const char *word)
{
    if (!take_word(cursor, word))
        cursor->bad = true;
}

static uint64_t read_number(struct cursor *cursor)
{
    uint64_t number = 0;
    size_t digits = 0;
    expect(cursor, " ");
    /* Not by strtoull(): nothing ends the payload. */
    while (!cursor->bad && digits < cursor->left && isdigit((unsigned char)cursor->at[digits]))
        number = number * 10 + (uint64_t)(cursor->at[digits++] - '0');
    cursor->bad = cursor->bad || !digits;
    cursor->at += digits;
    cursor->left -= digits;
    return number;
}

/* A text with its length before it; to be freed. */
static char *read_text(struct cursor *cursor)
{
    uint64_t length = read_number(cursor);
    expect(cursor, " ");
    if (cursor->bad || length > cursor->left) {
        cursor->bad = true;
        return NULL;
    }
    char *text = strndup(cursor->at, length);
    if (!text)
        cursor->bad = true;
    cursor->at += length;
    cursor->left -= length;
    return text;
}

/* What a record holds, while it is read. */
struct replay {
    const struct schema *schema;
    struct foreign *foreign;
    struct entry **puts;
    size_t put_count, put_room;
    const struct entry **dels;
    size_t del_count, del_room;
    bool skip;    /* the base has it already */
    bool trusted; /* it was valid under the modules of today */
};

static void free_stand_in(struct entry *stand_in)
{
    for (size_t i = 0; i < stand_in->row_count; i++)
        free(stand_in->rows[i].path);
    free(stand_in->rows);
}

/* A stand-in for the entry's predecessor, from which the entry takes over its numbers. */
static void read_rows(struct cursor *cursor, struct entry *stand_in)
{
    size_t room = 0;
    while (take_word(cursor, "row")) {
        uint32_t number = (uint32_t)read_number(cursor);
        char *path = read_text(cursor);
        expect(cursor, "\n");
        if (cursor->bad) {
            free(path);
            return;
        }
        ARRAY_APPEND(stand_in->rows, stand_in->row_count, room, (struct row_number){path, number});
    }
}

static bool stop_at_first(const struct lyd_node *leaf, const struct unit *target, const char *key,
                          void *arg)
{
    return false;
}

/* Whether an entry can be validated alone; else its company may be in a later record. */
static bool is_alone(const struct schema *schema, const struct entry *entry)
{
    return !schema->rules[entry->unit->rank].whole &&
           references_of(schema, entry, stop_at_first, NULL);
}

static enum outcome make_entry(struct replay *replay, const struct unit *unit, const char *xml,
                               const struct entry *stand_in, struct entry **entry,
                               struct error *err)
{
    const struct schema *schema = replay->schema;
    /* Where defaults depend on other entries, these have to be there first. */
    bool restores = replay->trusted && !schema->rules[unit->rank].whole;
    struct lyd_node *tree = NULL;
    struct entry *bare;
    if (libyang_parse_data(schema->ctx, xml, &tree) || !tree)
        return schema_refuse(schema, NULL, err, "The data cannot be read.");
    if (restores)
        return entry_restore(unit, tree, stand_in, entry, err);
    enum outcome outcome = entry_new_checked(schema, unit, tree, stand_in, &bare, err);
    if (outcome != DONE)
        return outcome;
    if (bare->valid || !is_alone(schema, bare)) {
        *entry = bare;
        return DONE;
    }
    return entry_validate_taken(schema, bare, entry, err);
}

/* An entry that is not understood, which may be replaced or deleted later. */
static enum outcome put_foreign(struct replay *replay, const char *path, uint32_t number,
                                const char *xml, struct error *cause, struct error *err)
{
    AUTO_FREE char *reason = xformat("%s%s%s", error_message(cause), cause->path ? " at " : "",
                                     cause->path ? cause->path : "");
    error_clear(cause);
    return foreign_note(replay->foreign, path, number, xml, reason, err);
}

/* One of a module that is not there. */
static enum outcome put_unknown(struct replay *replay, const char *path, uint32_t number,
                                const char *xml, struct error *err)
{
    struct error cause = {0};
    if (replay->skip || foreign_is_empty(xml))
        return DONE;
    fail(&cause, TAG_OPERATION_FAILED, NULL, "It holds %s, which is in no YANG module here.", path);
    return put_foreign(replay, path, number, xml, &cause, err);
}

static enum outcome put_known(struct replay *replay, const struct unit *unit, const char *xml,
                              const struct entry *stand_in, struct error *err)
{
    struct entry *entry = NULL;
    struct error cause = {0};
    enum outcome outcome = make_entry(replay, unit, xml, stand_in, &entry, &cause);
    if (outcome == REFUSED)
        return put_foreign(replay, unit->path, stand_in->number, xml, &cause, err);
    if (outcome != DONE) {
        error_move(err, &cause);
        return outcome;
    }
    foreign_replaced(replay->foreign, unit->path, stand_in->number);
    ARRAY_APPEND(replay->puts, replay->put_count, replay->put_room, entry);
    return DONE;
}

static enum outcome read_put(struct cursor *cursor, struct replay *replay, record_numbers *numbers,
                             struct error *err)
{
    CLEANUP(free_stand_in) struct entry stand_in = {0};
    stand_in.number = (uint32_t)read_number(cursor);
    stand_in.last_row = (uint32_t)read_number(cursor);
    AUTO_FREE char *path = read_text(cursor);
    const struct unit *unit = path ? schema_unit_find(replay->schema, path) : NULL;
    expect(cursor, "\n");
    read_rows(cursor, &stand_in);
    expect(cursor, "data");
    AUTO_FREE char *xml = read_text(cursor);
    expect(cursor, "\n");
    if (cursor->bad)
        return FAILED;
    if (unit && numbers[unit->rank] < stand_in.number)
        numbers[unit->rank] = stand_in.number;
    if (!unit)
        return put_unknown(replay, path, stand_in.number, xml, err);
    return replay->skip ? DONE : put_known(replay, unit, xml, &stand_in, err);
}

static enum outcome read_del(struct cursor *cursor, struct replay *replay,
                             const struct snapshot *base, struct error *err)
{
    AUTO_FREE char *path = read_text(cursor);
    AUTO_FREE char *key = read_text(cursor);
    expect(cursor, "\n");
    const struct unit *unit = path ? schema_unit_find(replay->schema, path) : NULL;
    const struct entry *entry = !cursor->bad && unit ? snapshot_find(base, unit, key) : NULL;
    if (!cursor->bad && replay->foreign->count)
        foreign_deleted(replay->foreign, replay->schema->ctx, path, key);
    if (entry)
        ARRAY_APPEND(replay->dels, replay->del_count, replay->del_room, entry);
    return cursor->bad ? FAILED : DONE;
}

/* The highest number of a unit; of one that is not there nobody needs it. */
static void read_last(struct cursor *cursor, const struct schema *schema, record_numbers *numbers)
{
    expect(cursor, "last");
    uint32_t number = (uint32_t)read_number(cursor);
    AUTO_FREE char *path = read_text(cursor);
    const struct unit *unit = path ? schema_unit_find(schema, path) : NULL;
    expect(cursor, "\n");
    if (unit && numbers[unit->rank] < number)
        numbers[unit->rank] = number;
}

/* Whether the next commit of the same record follows. */
static bool at_commit(const struct cursor *cursor)
{
    struct cursor ahead = *cursor;
    return take_word(&ahead, "commit");
}

static enum outcome read_items(struct cursor *cursor, struct replay *replay,
                               const struct snapshot *base, record_numbers *numbers,
                               struct error *err)
{
    enum outcome outcome = DONE;
    while (outcome == DONE && !cursor->bad && cursor->left && !at_commit(cursor)) {
        if (take_word(cursor, "put"))
            outcome = read_put(cursor, replay, numbers, err);
        else if (take_word(cursor, "del"))
            outcome = read_del(cursor, replay, base, err);
        else
            read_last(cursor, replay->schema, numbers);
    }
    if (outcome == DONE && !cursor->bad)
        return DONE;
    /* The checksum is right, so this is no damage: another version wrote it. */
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "The record holds what this version does not understand, %zu bytes before its "
                "end.",
                cursor->left);
}

/* Records of before there were fingerprints have none. */
static bool read_trust(struct cursor *cursor, const struct schema *schema)
{
    if (!take_word(cursor, "schema "))
        return false;
    bool same = take_word(cursor, schema->fingerprint);
    if (!same && cursor->left >= FINGERPRINT_SIZE - 1) {
        cursor->at += FINGERPRINT_SIZE - 1;
        cursor->left -= FINGERPRINT_SIZE - 1;
    }
    expect(cursor, "\n");
    return same && !cursor->bad;
}

const char *commit_record_advice(const struct schema *schema, const char *payload, size_t length)
{
    static const char word[] = "\nschema ";
    const char *at = memmem(payload, length, word, sizeof(word) - 1);
    size_t left = at ? length - (size_t)(at + sizeof(word) - 1 - payload) : 0;
    if (left < FINGERPRINT_SIZE - 1 ||
        !memcmp(at + sizeof(word) - 1, schema->fingerprint, FINGERPRINT_SIZE - 1))
        return "";
    return " It was written by another version of noriad, or with other YANG modules. Install that "
           "version again; what this one does not take can be removed there.";
}

static enum outcome replay_commit(struct cursor *cursor, const struct schema *schema,
                                  const struct snapshot *base, record_numbers *numbers,
                                  struct foreign *foreign, struct snapshot **next,
                                  struct error *err)
{
    struct replay replay = {.schema = schema, .foreign = foreign};
    expect(cursor, "commit");
    uint64_t revision = read_number(cursor);
    int64_t committed = (int64_t)read_number(cursor);
    expect(cursor, "\n");
    replay.trusted = read_trust(cursor, schema);
    replay.skip = base->revision && revision <= base->revision;
    enum outcome outcome = read_items(cursor, &replay, base, numbers, err);
    if (outcome == DONE && replay.skip) {
        *next = snapshot_ref(base);
    } else if (outcome == DONE) {
        *next = snapshot_with(base, replay.puts, replay.put_count, replay.dels, replay.del_count);
        (*next)->revision = revision;
        (*next)->committed = committed;
    }
    for (size_t i = 0; i < replay.put_count; i++)
        entry_unref(replay.puts[i]);
    free(replay.puts);
    free(replay.dels);
    return outcome;
}

/* The revision of the commit that follows; of what is none, the lowest. */
static uint64_t next_revision(const struct cursor *cursor)
{
    struct cursor ahead = *cursor;
    return take_word(&ahead, "commit") ? read_number(&ahead) : 0;
}

enum outcome commit_record_replay(const struct schema *schema, const struct snapshot *base,
                                  const char *payload, size_t length, record_numbers *numbers,
                                  struct foreign *foreign, struct snapshot **next,
                                  struct error *err)
{
    return commit_record_replay_to(schema, base, payload, length, UINT64_MAX, numbers, foreign,
                                   next, err);
}

enum outcome commit_record_replay_to(const struct schema *schema, const struct snapshot *base,
                                     const char *payload, size_t length, uint64_t revision,
                                     record_numbers *numbers, struct foreign *foreign,
                                     struct snapshot **next, struct error *err)
{
    struct cursor cursor = {.at = payload, .left = length};
    AUTO_SNAPSHOT struct snapshot *reached = snapshot_ref(base);
    do {
        struct snapshot *after = NULL;
        if (next_revision(&cursor) > revision)
            break;
        const enum outcome outcome =
            replay_commit(&cursor, schema, reached, numbers, foreign, &after, err);
        if (outcome != DONE)
            return outcome;
        snapshot_unref(reached);
        reached = after;
    } while (cursor.left);
    *next = TAKE(reached);
    return DONE;
}

/* Listing: the same lines, without a schema. */

static void skip_text(struct cursor *cursor)
{
    uint64_t length = read_number(cursor);
    expect(cursor, " ");
    cursor->bad = cursor->bad || length > cursor->left;
    if (cursor->bad)
        return;
    cursor->at += length;
    cursor->left -= length;
}

/* A line that is no commit's first. */
static void skip_item(struct cursor *cursor, struct commit_summary *summary)
{
    if (take_word(cursor, "schema ")) {
        const char *end = memchr(cursor->at, '\n', cursor->left);
        cursor->bad = !end;
        cursor->left -= end ? (size_t)(end - cursor->at) : 0;
        cursor->at = end ? end : cursor->at;
    } else if (take_word(cursor, "del")) {
        skip_text(cursor);
        char *key = read_text(cursor);
        summary->is_empty &= key && (starts_with(key, NOTE "\t") || starts_with(key, ATTACHMENT));
        if (key && !summary->note && starts_with(key, NOTE "\t"))
            summary->note = xstrdup(key + strlen(NOTE "\t"));
        if (key && !summary->attachment && starts_with(key, ATTACHMENT))
            summary->attachment =
                memmove(key, key + strlen(ATTACHMENT), strlen(key + strlen(ATTACHMENT)) + 1);
        else
            free(key);
    } else if (take_word(cursor, "put")) {
        summary->is_empty = false;
        read_number(cursor);
        read_number(cursor);
        skip_text(cursor);
    } else if (take_word(cursor, "row") || take_word(cursor, "last")) {
        read_number(cursor);
        skip_text(cursor);
    } else {
        expect(cursor, "data");
        skip_text(cursor);
    }
    expect(cursor, "\n");
}

bool commit_record_list(const char *payload, size_t length,
                        void (*told)(void *arg, struct commit_summary *summary), void *arg)
{
    struct cursor cursor = {.at = payload, .left = length};
    while (cursor.left && !cursor.bad) {
        struct commit_summary summary = {.is_empty = true};
        expect(&cursor, "commit");
        summary.revision = read_number(&cursor);
        summary.committed = (int64_t)read_number(&cursor);
        expect(&cursor, "\n");
        while (cursor.left && !cursor.bad && !at_commit(&cursor))
            skip_item(&cursor, &summary);
        if (cursor.bad)
            free(summary.note);
        else
            told(arg, &summary);
        free(summary.attachment);
    }
    return !cursor.bad;
}
