#include "agent/snmp/engine_id.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "arc.h"
#include "base/file.h"
#include "base/log.h"
#include "base/record.h"
#include "base/state_folder.h"

#define BARE_FILE "engine-id"
#define CHECKED_FILE "engine-id.checked"

/*
 * An SnmpEngineID (RFC 3411) consists of the enterprise number with its top bit set, a format byte,
 * and further octets.
 */
#define PREFIX_SIZE 5
#define OCTETS_FORMAT 5
#define RANDOM_OCTETS 12

enum found { MISSING, DAMAGED, WHOLE };

static void put_prefix(unsigned char *octets)
{
    const uint32_t enterprise = UINT32_C(0x80000000) | NORIA_ENTERPRISE_NUMBER;
    for (size_t i = 0; i < 4; i++)
        octets[i] = (unsigned char)(enterprise >> (24 - 8 * i));
    octets[4] = OCTETS_FORMAT;
}

static bool make_id(struct snmp_engine_id *id)
{
    put_prefix(id->octets);
    id->length = PREFIX_SIZE + RANDOM_OCTETS;
    return getrandom(id->octets + PREFIX_SIZE, RANDOM_OCTETS, 0) == RANDOM_OCTETS;
}

static bool is_blank(const unsigned char *octets, size_t size)
{
    return (*octets == 0 || *octets == 0xff) && !memcmp(octets, octets + 1, size - 1);
}

/*
 * Return whether bytes without a checksum look like a valid engine ID. An ID with a foreign prefix
 * is accepted, because an operator may have copied it from another agent.
 */
static bool is_plausible(const unsigned char *octets, size_t size)
{
    unsigned char own[PREFIX_SIZE];
    put_prefix(own);
    if (size < PREFIX_SIZE || is_blank(octets, size))
        return false;
    return memcmp(octets, own, PREFIX_SIZE) != 0 ||
           (size == PREFIX_SIZE + RANDOM_OCTETS && !is_blank(octets + size - 4, 4));
}

static enum found read_id(const char *folder, bool checked, struct snmp_engine_id *id)
{
    const size_t header = checked ? RECORD_HEADER_SIZE : 0;
    char path[PATH_MAX];
    size_t size;
    snprintf(path, sizeof(path), "%s/%s", folder, checked ? CHECKED_FILE : BARE_FILE);
    unsigned char *data =
        (unsigned char *)file_read_at(AT_FDCWD, path, header + SNMP_ENGINE_ID_MAX, &size);
    if (!data)
        return errno == ENOENT ? MISSING : DAMAGED;
    id->length = size;
    const bool whole = checked ? record_check(data, size, &id->length) && id->length >= PREFIX_SIZE
                               : is_plausible(data, size);
    if (whole)
        memcpy(id->octets, data + header, id->length);
    free(data);
    return whole ? WHOLE : DAMAGED;
}

/* Write both files of the engine ID. Return false with errno set on failure. */
static bool store(const char *folder, const struct snmp_engine_id *id)
{
    char record[RECORD_HEADER_SIZE + SNMP_ENGINE_ID_MAX], *octets = record + RECORD_HEADER_SIZE;
    memcpy(octets, id->octets, id->length);
    record_header((unsigned char *)record, octets, id->length);
    return state_folder_answers() && file_make_folder(folder) &&
           state_folder_replace(folder, BARE_FILE, octets, id->length) &&
           state_folder_replace(folder, CHECKED_FILE, record, RECORD_HEADER_SIZE + id->length);
}

enum outcome snmp_engine_id_load(const char *folder, struct snmp_engine_id *id, struct error *err)
{
    struct snmp_engine_id other = {0};
    const enum found checked = read_id(folder, true, id), bare = read_id(folder, false, &other);
    if (checked == WHOLE && bare == WHOLE && id->length == other.length &&
        !memcmp(id->octets, other.octets, id->length))
        return DONE;
    if (checked == DAMAGED)
        log_error(AREA_SNMP, "%s/" CHECKED_FILE " is damaged, and is written anew", folder);
    if (checked == WHOLE)
        log_error(AREA_SNMP,
                  "%s/" BARE_FILE " is damaged or missing: the engine keeps the ID of " CHECKED_FILE
                  ". To change the ID, remove that file, too",
                  folder);
    else if (bare == WHOLE)
        *id = other;
    else if (!make_id(id))
        return fail(err, TAG_OPERATION_FAILED, NULL, "The kernel gives no random numbers.");
    else if (bare == DAMAGED || checked == DAMAGED)
        log_error(AREA_SNMP,
                  "%s/" BARE_FILE
                  " is damaged, so the engine gets a new ID, and all keys of SNMPv3 "
                  "users are invalid: restore a backup, or make new keys",
                  folder);
    if (!store(folder, id))
        log_error(AREA_SNMP, "the engine ID cannot be stored in %s: %s%s", folder,
                  state_folder_strerror(errno),
                  checked == WHOLE || bare == WHOLE ? "" : "; the next start makes another one");
    return DONE;
}
