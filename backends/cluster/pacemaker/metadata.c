#include "backends/cluster/pacemaker/metadata.h"

#include <libxml/parser.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/command.h"
#include "backends/cluster/model/area.h"
#include "base/array.h"
#include "base/milliseconds.h"
#include "base/xml_element.h"
#include "distribution.h"

#define LIMIT_MS 15000
#define OUTPUT_MAX ((size_t)1 << 20)

struct answer {
    xmlDoc *document; /* NULL if the resource agent gave no metadata. */
    int64_t time;
};

const xmlNode *metadata_find(struct metadata *metadata, const char *agent, int64_t since)
{
    if (strstr(agent, "..")) /* A name with ".." could escape from the agents' directory. */
        return NULL;
    const struct answer *answer = xmlHashLookup(metadata->answers, BAD_CAST agent);
    if (answer && answer->time >= since)
        return xmlDocGetRootElement(answer->document);
    if (!*metadata->missing.text)
        snprintf(metadata->missing.text, sizeof(metadata->missing.text), "%s", agent);
    return NULL;
}

struct program *metadata_read(struct metadata *metadata, uv_loop_t *loop, struct agent_name *agent,
                              void (*done)(void *arg, const struct program_result *result),
                              void *arg)
{
    char option[sizeof(agent->text) + 32];
    char *arguments[] = {"crm_resource", option, NULL};
    *agent = metadata->missing;
    *metadata->missing.text = '\0';
    snprintf(option, sizeof(option), "--show-metadata=%s", agent->text);
    return program_start(loop, &(struct program_options){.arguments = arguments,
                                                         .output_max = OUTPUT_MAX,
                                                         .limit_ms = LIMIT_MS,
                                                         .done = done,
                                                         .arg = arg});
}

static xmlDoc *parse(const struct program_text *output)
{
    const size_t blanks = strspn(output->text, " \t\n");
    xmlDoc *document =
        xmlReadMemory(output->text + blanks, (int)(output->size - blanks), NULL, NULL,
                      XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
    const xmlNode *root = xmlDocGetRootElement(document);
    if (root && xml_is(root, "resource-agent"))
        return document;
    xmlFreeDoc(document);
    return NULL;
}

static void answer_free(void *payload, const xmlChar *name)
{
    struct answer *answer = payload;
    xmlFreeDoc(answer->document);
    free(answer);
}

void metadata_store(struct metadata *metadata, const char *agent,
                    const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    struct answer *answer = xmalloc(sizeof(*answer));
    *answer = (struct answer){.document = command_succeeded(result) ? parse(&result->output) : NULL,
                              .time = milliseconds_now()};
    if (!answer->document && (result->late || !xmlHashLookup(metadata->answers, BAD_CAST agent)))
        log_notice(AREA_CLUSTER, "resource agent %s has no metadata on this node: crm_resource %s",
                   agent, program_ending(result, ending));
    if (!metadata->answers)
        metadata->answers = allocated(xmlHashCreate(16));
    if (xmlHashUpdateEntry(metadata->answers, BAD_CAST agent, answer, answer_free))
        out_of_memory();
}

static bool has_file(const char *name, int length, const char *suffix)
{
    static const char *const folders[] = {
        "/etc/systemd/system",          "/run/systemd/system",
        "/run/systemd/transient",       "/run/systemd/generator",
        "/run/systemd/generator.early", "/run/systemd/generator.late",
        "/lib/systemd/system",          NORIA_SYSTEMD_UNITS,
        "/usr/local/lib/systemd/system"};
    char path[PATH_MAX];
    for (size_t i = 0; i < COUNT(folders); i++) {
        snprintf(path, sizeof(path), "%s/%.*s%s", folders[i], length, name, suffix);
        if (!access(path, F_OK))
            return true;
    }
    return false;
}

/* The unit's name may omit ".service", and may name an instance of a template (systemd.unit(5)). */
bool metadata_has_unit(const char *name)
{
    const char *at = strchr(name, '@'), *dot = strrchr(name, '.');
    const int length = (int)strlen(name), stem = at ? (int)(at - name) + 1 : 0;
    return has_file(name, length, "") || has_file(name, length, ".service") ||
           (at && (has_file(name, stem, ".service") || (dot && has_file(name, stem, dot))));
}

void metadata_clear(struct metadata *metadata)
{
    xmlHashFree(metadata->answers, answer_free);
    *metadata = (struct metadata){0};
}
