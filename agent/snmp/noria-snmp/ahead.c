#include "agent/snmp/noria-snmp/ahead.h"

#include <stdbool.h>
#include <string.h>

#include "agent/snmp/library/host.h"
#include "agent/snmp/noria-snmp/link.h"
#include "agent/snmp/wire/pdu.h"
#include "base/milliseconds.h"

/* Managers that walk at the same time. */
#define WALKS_MAX 8

/* Columns that are walked through together. */
#define COLUMNS_MAX 8

/* As many variables has an answer to GETBULK of Net-SNMP's agents at most. */
#define ANSWER_MAX 100

/* So many are read ahead, each time more. */
#define AHEAD_MIN 100
#define AHEAD_GROWTH 4

/* Requests in a row before more is read than they ask for. */
#define ROW_MIN 2

/* Milliseconds that what was read can be given. */
#define LIFETIME 500

struct name {
    size_t length;
    oid numbers[MAX_OID_LEN];
};

/* One that may be going on. */
struct walk {
    struct octets manager; /* Who it is, and how much it asks for. */
    int64_t used;          /* In milliseconds. */
    size_t columns;
    struct name ends[COLUMNS_MAX]; /* Of the answer before. */
    struct octets kept;            /* Variables, as the agent has written them. */
    size_t count;                  /* Of those kept. */
    size_t last;                   /* Where their last row begins. */
    int64_t read;                  /* When they were. */
    long size;                     /* How many were read ahead the last time. */
    unsigned row;                  /* Requests that began where the answer before ended. */
    bool more;                     /* More was asked for than for the request at hand. */
};

static struct walk walks[WALKS_MAX];
static struct walk *asking;  /* For which the agent has been asked ahead; NULL: it is over. */
static struct walk *current; /* That of the request at hand; NULL: it is no part of any. */

/* The agent has counted variables that nobody asked for. */
static void discount(size_t count)
{
    snmp_increment_statistic_by(STAT_SNMPINTOTALREQVARS, -(int)count);
}

static void drop(struct walk *walk)
{
    if (asking == walk)
        asking = NULL;
    discount(walk->count);
    octets_clear(&walk->kept);
    walk->count = 0;
}

void ahead_forget(void)
{
    for (size_t i = 0; i < WALKS_MAX; i++) {
        drop(&walks[i]);
        walks[i].row = 0;
    }
}

/* --- which walk a request is of --- */

/* @return 0: more than are looked after. */
static size_t columns_of(const netsnmp_pdu *request)
{
    size_t count = 0;
    for (const netsnmp_variable_list *at = request->variables; at; at = at->next_variable)
        count++;
    return count <= COLUMNS_MAX ? count : 0;
}

static long repetitions_of(const netsnmp_pdu *request)
{
    return request->command == SNMP_MSG_GETBULK ? request->errindex : 1;
}

static bool is_step(const netsnmp_pdu *request)
{
    if (request->version == SNMP_VERSION_1 || !columns_of(request))
        return false;
    return request->command == SNMP_MSG_GETNEXT ||
           (request->command == SNMP_MSG_GETBULK && request->errstat == 0 &&
            request->errindex > 0 && request->errindex <= ANSWER_MAX);
}

static void write_manager(struct octets *octets, const netsnmp_pdu *request)
{
    octets_clear(octets);
    octets_put(octets, (uint32_t)request->version);
    octets_put(octets, (uint32_t)request->command);
    octets_put(octets, (uint32_t)request->errindex);
    octets_put(octets, (uint32_t)columns_of(request));
    octets_put(octets, (uint32_t)request->securityLevel);
    octets_put_data(octets, request->community, request->community_len);
    octets_put_data(octets, request->securityName, request->securityNameLen);
    octets_put_data(octets, request->contextName, request->contextNameLen);
    pdu_put_peer(octets, request->transport_data, request->transport_data_length);
}

/* @return That of the same manager, or else that which was not used for longest, emptied. */
static struct walk *find_walk(const netsnmp_pdu *request)
{
    static struct octets manager;
    struct walk *oldest = walks;
    write_manager(&manager, request);
    for (struct walk *at = walks; at < walks + WALKS_MAX; at++) {
        if (at->manager.length == manager.length && !manager.bad &&
            !memcmp(at->manager.data, manager.data, manager.length))
            return at;
        if (at->used < oldest->used)
            oldest = at;
    }
    drop(oldest);
    oldest->row = 0;
    write_manager(&oldest->manager, request);
    return oldest;
}

/* Whether a request begins where the answer before has ended. */
static bool goes_on(const struct walk *walk, const netsnmp_pdu *request)
{
    const struct name *end = walk->ends;
    for (const netsnmp_variable_list *at = request->variables; at; at = at->next_variable, end++)
        if (at->name_length != end->length ||
            memcmp(at->name, end->numbers, end->length * sizeof(oid)) != 0)
            return false;
    return true;
}

/* --- what is kept --- */

/* Note where an answer ends. */
static void note_ends(struct walk *walk, const netsnmp_variable_list *answered)
{
    for (size_t i = 0; answered; i++, answered = answered->next_variable) {
        struct name *end = &walk->ends[i % walk->columns];
        end->length = answered->name_length;
        memcpy(end->numbers, answered->name, answered->name_length * sizeof(oid));
    }
}

static bool has_value(unsigned type)
{
    return type != SNMP_ENDOFMIBVIEW && type != SNMP_NOSUCHOBJECT && type != SNMP_NOSUCHINSTANCE;
}

/* Keep what the agent has read, up to the end of the last whole row. */
static void keep(struct walk *walk, const struct octets *variables)
{
    struct octets *kept = &walk->kept;
    size_t end = kept->length - kept->at, row = end, count = 0, good = 0;
    bool whole = true;
    walk->last -= walk->count ? kept->at : 0;
    octets_append(kept, variables);
    kept->at = end;
    for (struct pdu_variable variable; pdu_next_variable(kept, &variable);) {
        whole = whole && has_value(variable.type);
        if (++count % walk->columns || !whole)
            continue;
        good = count;
        walk->last = row;
        row = end = kept->at;
    }
    discount(count - good);
    walk->count += good;
    kept->length = end;
    kept->at = 0;
    walk->read = milliseconds_now();
}

/* Keep what the agent was asked for ahead, for whomever it is. */
static void take_asked(void)
{
    struct octets *answer;
    netsnmp_pdu read = {0};
    struct walk *walk = asking;
    size_t count = 0;
    asking = NULL;
    if (link_take_ahead(&answer) != SNMP_RESPONSE)
        return;
    if (pdu_get_answer(answer, &read, 0) && walk && !read.errstat) {
        keep(walk, answer);
        return;
    }
    for (struct pdu_variable variable; pdu_next_variable(answer, &variable);)
        count++;
    discount(count);
}

/* @return Whether they are sound. */
static bool take(struct walk *walk, size_t count, struct octets *taken)
{
    struct pdu_variable variable;
    *taken = walk->kept;
    for (size_t i = 0; i < count && pdu_next_variable(&walk->kept, &variable); i++) {
        struct name *end = &walk->ends[i % walk->columns];
        end->length = i + walk->columns >= count ? variable.name_length : 0;
        for (size_t at = 0; at < end->length; at++)
            end->numbers[at] = pdu_name_at(&variable, at);
    }
    taken->length = walk->kept.at;
    walk->count -= count;
    if (!walk->kept.bad)
        return true;
    drop(walk);
    return false;
}

size_t ahead_take(const netsnmp_pdu *request, struct octets *variables)
{
    current = NULL;
    if (request->command == SNMP_MSG_SET)
        ahead_forget();
    if (!is_step(request))
        return 0;
    int64_t now = milliseconds_now();
    struct walk *walk = find_walk(request);
    size_t count = (size_t)repetitions_of(request) * columns_of(request);
    current = walk;
    walk->columns = columns_of(request);
    walk->used = now;
    walk->row = goes_on(walk, request) ? walk->row + 1 : 0;
    bool late = now - walk->read > LIFETIME;
    if (link_has_ahead() || (asking == walk && walk->row && walk->count < count))
        take_asked();
    if (!walk->row || walk->count < count || late) {
        walk->size = walk->row && !late ? walk->size : 0;
        drop(walk);
        return 0;
    }
    if (!take(walk, count, variables))
        return 0;
    if (request->command == SNMP_MSG_GETNEXT)
        snmp_increment_statistic(STAT_SNMPINGETNEXTS);
    snmp_increment_statistic(STAT_SNMPOUTPKTS);
    snmp_increment_statistic(STAT_SNMPOUTGETRESPONSES);
    return count;
}

/* RFC 3416, 4.2.3, leaves it to the agent how many are too many. */
static long bound_repetitions(const netsnmp_pdu *request)
{
    long columns = -request->errstat;
    for (const netsnmp_variable_list *at = request->variables; at; at = at->next_variable)
        columns++;
    long most = columns > 0 ? ANSWER_MAX / columns : request->errindex;
    return request->errindex < most ? request->errindex : most;
}

/* What to ask for in place of a request. */
struct question {
    int command;
    long repetitions, size; /* As errindex and msgMaxSize have them. */
};

/*
 * What is read beyond the end of a walk is wasted, and a variable of the host's MIBs can cost a
 * thousand times as much as one of ours. There, two answers are enough to keep the agent busy.
 */
static long most_ahead(const netsnmp_pdu *request, long once)
{
    const netsnmp_variable_list *first = request->variables;
    return snmp_host_has(first->name, first->name_length) && 2 * once < AHEAD_MAX ? 2 * once
                                                                                  : AHEAD_MAX;
}

static struct question choose(const netsnmp_pdu *request)
{
    struct question question = {request->command, request->errindex, request->msgMaxSize};
    if (request->command == SNMP_MSG_GETBULK)
        question.repetitions = bound_repetitions(request);
    if (!current)
        return question;
    current->more = false;
    if (current->row < ROW_MIN)
        return question;
    long size = current->size ? current->size * AHEAD_GROWTH : AHEAD_MIN;
    long once = repetitions_of(request) * (long)columns_of(request);
    long most = most_ahead(request, once);
    current->size = size < most ? size : most;
    current->more = once > 0 && current->size >= 2 * once;
    if (current->more)
        question = (struct question){SNMP_MSG_GETBULK,
                                     repetitions_of(request) * (current->size / once), 0};
    return question;
}

static void set_question(netsnmp_pdu *pdu, const struct question *question)
{
    pdu->command = question->command;
    pdu->errindex = question->repetitions;
    pdu->msgMaxSize = question->size;
}

void ahead_write(netsnmp_pdu *request)
{
    const struct question asked = {request->command, request->errindex, request->msgMaxSize};
    struct question question = choose(request);
    struct octets *octets = link_begin();
    messages_put_counters(octets);
    set_question(request, &question);
    pdu_put_request(octets, request);
    set_question(request, &asked);
}

/* Behind the last object, GETNEXT repeats the name that was asked for (RFC 3416, 4.2.2). */
static void name_ends(const netsnmp_pdu *request, netsnmp_variable_list *answered)
{
    for (const netsnmp_variable_list *at = request->variables; at && answered;
         at = at->next_variable, answered = answered->next_variable)
        if (!has_value(answered->type))
            snmp_set_var_objid(answered, at->name, at->name_length);
}

size_t ahead_count(const netsnmp_pdu *request)
{
    return current && current->more ? (size_t)repetitions_of(request) * current->columns : SIZE_MAX;
}

void ahead_keep(const netsnmp_pdu *request, netsnmp_pdu *answer, const struct octets *rest)
{
    if (!current)
        return;
    note_ends(current, answer->variables);
    if (current->more && request->command == SNMP_MSG_GETNEXT) {
        snmp_increment_statistic(STAT_SNMPINGETNEXTS);
        name_ends(request, answer->variables);
    }
    keep(current, rest);
    if (answer->errstat)
        drop(current);
}

void ahead_ask(netsnmp_pdu *request)
{
    if (!current || !current->count || current->count > (size_t)current->size / 2 ||
        link_is_ahead())
        return;
    struct octets last = current->kept; /* a look at it alone */
    last.at = current->last;
    netsnmp_variable_list *variables = request->variables;
    request->variables = pdu_get_first_variables(&last, current->columns);
    if (!last.bad) {
        ahead_write(request);
        asking = current;
        link_ask_ahead(SNMP_REQUEST);
    }
    snmp_free_varbind(request->variables);
    request->variables = variables;
}
