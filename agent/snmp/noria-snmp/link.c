#include "agent/snmp/noria-snmp/link.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static struct {
    int64_t number; /* The sequence number of the last request to the agent. */
    struct octets question, statement, answer;
    struct octets_head head; /* The header of the last message received. */
    int file;
    bool woken;
    struct {
        /* The request's sequence number. 0 means that no asynchronous request is pending. */
        int64_t number;
        bool answered;
        enum snmp_message kind;
        struct octets answer;
    } ahead; /* The asynchronous request from link_ask_ahead(). */
    struct ipc_message message;
} own = {.file = -1, .woken = true};

struct octets *link_begin(void)
{
    octets_clear(&own.question);
    return &own.question;
}

struct octets *link_begin_statement(void)
{
    octets_clear(&own.statement);
    return &own.statement;
}

/*
 * Send a message to the agent. On failure, print the error and exit; the agent copies standard
 * error to its log.
 */
static void send_message(enum snmp_message kind, int64_t number, const struct octets *octets)
{
    const struct octets_head head = {.kind = kind, .number = number, .file = -1};
    if (octets_send(STDIN_FILENO, &head, octets, &own.message))
        return;
    perror("noria-snmp: cannot tell the agent");
    _exit(1);
}

static void forget_file(void)
{
    if (own.file >= 0)
        close(own.file);
    own.file = -1;
}

static void receive_whole(void)
{
    int got;
    octets_clear(&own.answer);
    forget_file();
    do {
        got = octets_receive(STDIN_FILENO, &own.head, &own.answer, &own.message);
        explicit_bzero(own.message.texts, own.message.length); /* The message may hold keys. */
        if (got > 0 && own.head.file >= 0) {
            forget_file();
            own.file = own.head.file;
        }
    } while (got == 2);
    if (got == 1)
        return;
    if (got < 0)
        perror("noria-snmp: cannot hear the agent");
    _exit(got < 0);
}

static void take_ahead(void)
{
    struct octets before = own.ahead.answer;
    own.ahead.answer = own.answer;
    own.answer = before;
    own.ahead.kind = (enum snmp_message)own.head.kind;
    own.ahead.answered = true;
}

/*
 * Receive one message from the agent, and return whether it is the reply to the last request. A
 * reply meant for a previous noria-snmp process is ignored.
 */
static bool receive_answer(void)
{
    receive_whole();
    own.woken = own.woken || own.head.kind == SNMP_WAKE;
    if (own.ahead.number && own.head.number == own.ahead.number)
        take_ahead();
    else if (own.head.kind != SNMP_WAKE && own.head.number == own.number)
        return true;
    return false;
}

/*
 * Return the sequence number for the next request to the agent. The upper half of the number is the
 * process ID, so the numbers differ from those of a previous process.
 */
static int64_t next_number(void)
{
    own.number = own.number ? own.number + 1 : (int64_t)getpid() << 32;
    return own.number;
}

enum snmp_message link_ask(enum snmp_message question)
{
    send_message(question, next_number(), &own.question);
    while (!receive_answer())
        continue;
    return (enum snmp_message)own.head.kind;
}

void link_ask_ahead(enum snmp_message question)
{
    own.ahead.number = next_number();
    own.ahead.answered = false;
    send_message(question, own.ahead.number, &own.question);
}

bool link_is_ahead(void)
{
    return own.ahead.number;
}

bool link_has_ahead(void)
{
    return own.ahead.number && own.ahead.answered;
}

enum snmp_message link_take_ahead(struct octets **answer)
{
    while (!own.ahead.answered)
        receive_answer();
    own.ahead.number = 0;
    *answer = &own.ahead.answer;
    return own.ahead.kind;
}

struct octets *link_answer(void)
{
    return &own.answer;
}

int link_file(void)
{
    int file = own.file;
    own.file = -1;
    return file;
}

void link_say(enum snmp_message statement)
{
    send_message(statement, 0, &own.statement);
}

void link_read(void)
{
    receive_answer();
}

bool link_is_woken(void)
{
    return own.woken;
}

void link_rest(void)
{
    own.woken = false;
}
