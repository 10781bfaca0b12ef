/*
 * Writes the readiness report of a member with the services "s0" and "s1", as assess.c does.
 */
#ifndef NORIA_TESTS_GIVEN_REPORT_H
#define NORIA_TESTS_GIVEN_REPORT_H

#include <string.h>

#include "agent/readiness/report_format.h"

/* What a member says of one service. */
struct says {
    bool serves, advisory;
    enum readiness readiness;
    const char *down[4]; /* virtual servers; with a leading '+', a real server is on the member */
    bool all_down;       /* no other virtual server works */
    const char *failing, *starting;
    unsigned sight;
    /* What the clients of the virtual servers in `down` get. */
    enum { GET_NOTHING, GET_SORRY_PAGE, GET_SURVIVORS } clients;
    const char *unchecked; /* a virtual server without a first result */
    bool awaits_script;    /* A tracked script has no first result. */
    bool is_critical;      /* There is a critical fault without a name. */
    unsigned beside;       /* See service_faults.beside. */
    int cause;             /* If not 0, equal on two members with the same fault. */
    const char *loss;      /* a warning for a move */
};

struct member {
    struct says first, second; /* the move's services */
    enum duty duty;
    enum {
        WITH_NAMES,
        NO_NAMES,
        NO_REPORT,
        AWAY
    } sends;               /* A large report has no room for names. */
    const char *remaining; /* the name of an engine that still works */
};

static void put(json_t *report, const char *section, enum service_kind kind, const char *name,
                json_t *value)
{
    const bool of_cluster = kind == SERVICE_RESOURCE && strcmp(section, REPORT_SIGHTS) != 0;
    json_auto_t *one = json_pack("{s{s{so}}}", of_cluster ? REPORT_CLUSTER : section,
                                 of_cluster ? section : service_keys[kind], name, value);
    json_object_update_recursive(report, one);
}

/* Return a service's fitness, and add its virtual servers to `names`. */
static json_t *write_fitness(const struct says *says, json_t *names)
{
    json_t *fitness = json_pack("[is]", (int)says->readiness, "So.");
    json_int_t count = 0, bits = 0;
    for (const char *const *down = says->down; *down; down++, count++) {
        const bool is_own = **down == '+';
        json_object_set_new(names, *down + is_own,
                            json_integer(MARK_UNREADY | MARK_DOWN | (is_own ? 0 : MARK_REMOTE)));
        bits |= (json_int_t)faults_hash(*down + is_own);
    }
    if (!count && !says->unchecked)
        return fitness;
    const bool others = says->all_down || says->beside;
    json_array_append_new(fitness, json_pack("[IIbi]", count, bits, others, (int)says->beside));
    if (says->unchecked) {
        json_object_set_new(names, says->unchecked, json_integer(MARK_UNREADY));
        count++;
        bits |= (json_int_t)faults_hash(says->unchecked);
    }
    json_array_append_new(fitness,
                          json_pack("[IIbi]", count, bits, others || says->awaits_script,
                                    (int)says->beside | (says->awaits_script ? BESIDE_ANY : 0)));
    return fitness;
}

static void write_service(json_t *report, enum service_kind kind, const char *name,
                          const struct says *says)
{
    json_t *names = json_object();
    put(report, REPORT_FITNESS, kind, name, write_fitness(says, names));
    if (says->serves)
        put(report, REPORT_SERVING, kind, name, json_true());
    if (says->advisory)
        put(report, REPORT_BINDING, kind, name,
            json_integer(says->unchecked ? READINESS_NOT_YET : READINESS_READY));
    if (says->cause)
        put(report, REPORT_CAUSES, kind, name, json_integer(says->cause));
    if (says->loss)
        put(report, REPORT_LOSSES, kind, name, json_pack("[s]", says->loss));
    if (says->clients == GET_SORRY_PAGE)
        put(report, REPORT_SORRY, kind, name, json_true());
    if (says->is_critical ||
        (says->readiness == READINESS_NOT && !says->advisory && says->clients != GET_SURVIVORS))
        put(report, REPORT_OUTAGES, kind, name, json_string("It fails."));
    if (says->sight)
        put(report, REPORT_SIGHTS, kind, name, json_integer(says->sight));
    if (says->failing) {
        put(report, REPORT_OUTAGES, kind, name, json_string("It fails."));
        put(report, REPORT_FAILING, kind, name,
            json_integer((json_int_t)faults_hash(says->failing)));
        json_object_set_new(names, says->failing, json_integer(MARK_FAILING));
    }
    if (says->starting) {
        put(report, REPORT_STARTS, kind, name,
            json_pack("[sI]", "It starts.", (json_int_t)faults_hash(says->starting)));
        json_object_set_new(names, says->starting, json_integer(MARK_STARTING));
    }
    put(report, REPORT_NAMES, kind, name, names);
}

static json_t *begin_report(const struct member *member)
{
    return json_pack("{si s{} s{} s{}}", "duty", (int)member->duty, REPORT_SIGHTS, REPORT_STARTS,
                     REPORT_NAMES);
}

static struct report *end_report(json_t *report, const struct member *member)
{
    if (member->remaining)
        json_object_set_new(report, REPORT_REMAINING, json_pack("{ss}", member->remaining, "work"));
    if (member->sends == NO_NAMES)
        json_object_set_new(report, REPORT_NAMES, json_object());
    return report_new(report);
}

static struct report *write_report(enum service_kind kind, bool has_volume,
                                   const struct member *member)
{
    if (member->sends >= NO_REPORT)
        return NULL;
    json_t *report = begin_report(member);
    write_service(report, kind, "s0", &member->first);
    if (has_volume)
        write_service(report, SERVICE_VOLUME, "s1", &member->second);
    return end_report(report, member);
}

#endif
