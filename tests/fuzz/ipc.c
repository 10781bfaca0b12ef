/*
 * What the processes without rights say to the agent, which reads it as root.
 *
 * A whole agent runs, but that it is about to end, and this program takes the place of its
 * processes: it has a companion_start() of its own. Byte 0 says which one speaks: 's' noria-snmp,
 * 'h' noria-http, 'l' noria-ssh of a client that logs in, 'c' noria-checks, 'r' the same, with a
 * result of the run that was ordered last. Messages follow: kind, number, two bytes of length (the
 * lower one first), and texts. After each input the agent has to answer a question that is right.
 */
#include <net/if.h>
#include <openssl/crypto.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/life.h"
#include "agent/metrics/http_messages.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/wire/ssh_questions.h"
#include "agent/program/companion.h"
#include "agent/snmp/messages.h"
#include "backends/health/io/child_messages.h"
#include "base/ipc.h"
#include "base/log.h"

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The answers to so many messages fit into a socket that nobody reads. */
#define MESSAGES_MAX 32

/* What the agent has for noria-snmp at its start is less than that. */
#define INSTRUCTIONS_MAX 16

/* The number of the question that has to be answered. */
#define LAST_NUMBER 1000

/* A process whose place is taken. */
struct companion {
    const char *name;
    int agent, own;                  /* The two ends. */
    atomic_bool answered;            /* There was a message with LAST_NUMBER. */
    atomic_uint check, run;          /* Of noria-checks: what was ordered last. */
    struct ipc_message heard, asked; /* To work with. */
};

static struct companion companions[] = {{.name = "noria-snmp"},
                                        {.name = "noria-http"},
                                        {.name = "noria-ssh"},
                                        {.name = "noria-checks"}};
enum { SNMP, HTTP, SSH, CHECKS, COMPANIONS };

static struct agent agent;
static char folder[] = "/tmp/noria-fuzz-XXXXXX", run_folder[64], config[64];

/* --- the processes --- */

static void note_runs(struct companion *companion)
{
    const char *text = companion->heard.texts;
    for (const char *end = text + companion->heard.length; text < end; text += strlen(text) + 1) {
        unsigned check, run;
        if (sscanf(text, "%u %u", &check, &run) == 2) {
            companion->check = check;
            companion->run = run;
        }
    }
}

/* What the agent says is taken at once. */
static void *hear(void *arg)
{
    struct companion *companion = arg;
    while (ipc_receive(companion->own, &companion->heard) > 0) {
        ipc_close(&companion->heard);
        if (companion->heard.kind == CHILD_RUN && companion == &companions[CHECKS])
            note_runs(companion);
        if (companion->heard.number == LAST_NUMBER)
            companion->answered = true;
    }
    return NULL;
}

struct companion *companion_start(uv_loop_t *loop, const struct companion_options *options)
{
    int ends[2];
    struct companion *companion = companions;
    while (strcmp(companion->name, options->name) != 0)
        companion++;
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
        abort();
    companion->agent = ends[0];
    companion->own = ends[1];
    if (companion != &companions[SSH] && !server_thread(hear, companion))
        abort();
    return companion;
}

int companion_socket(const struct companion *companion)
{
    return companion->agent;
}

void companion_replace_stopped(struct companion *companion)
{
}

void companion_end(struct companion *companion)
{
}

/* Let the agent's core thread, which this is, do what it has to do. */
static void run_agent(void)
{
    uv_run(&agent.loop, UV_RUN_NOWAIT);
    usleep(10);
}

static void ask_and_wait(struct companion *companion, uint32_t kind, const char *const *texts)
{
    companion->answered = false;
    ipc_begin(&companion->asked, kind, LAST_NUMBER);
    for (; *texts; texts++)
        ipc_add(&companion->asked, *texts);
    if (!ipc_send(companion->own, &companion->asked))
        abort();
    while (!companion->answered)
        run_agent();
}

/* --- the agent --- */

static void remove_folder(void)
{
    char command[64];
    snprintf(command, sizeof(command), "rm -r %s", folder);
    if (system(command))
        fprintf(stderr, "%s is left\n", folder);
}

/* A network with a loopback and nothing else. */
static void leave_network(void)
{
    struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP | IFF_RUNNING};
    int any = -1;
    if ((!unshare(CLONE_NEWNET) || !unshare(CLONE_NEWUSER | CLONE_NEWNET)) &&
        (any = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) >= 0 &&
        !ioctl(any, SIOCSIFFLAGS, &loopback)) {
        close(any);
        return;
    }
    perror("cannot make a network namespace");
    exit(1);
}

static void write_configuration(void)
{
    snprintf(config, sizeof(config), "%s/noria.xml", folder);
    FILE *file = fopen(config, "w");
    if (!file)
        abort();
    fputs(
        "<netconf-server xmlns=\"urn:noria:yang:noria-agent\"><user><name>ann</name><password>"
        "$5$rounds=1000$salt$rj3h7T..9Gau5/Q8rIUKW9QAFHin8a14mtfiJMRC1QD</password></user>"
        "</netconf-server>"
        "<snmp-agent xmlns=\"urn:noria:yang:noria-agent\"><listen><name>a</name><address>127.0.0.1"
        "</address><port>1161</port></listen><community><name>public</name></community>"
        "</snmp-agent>"
        "<metrics xmlns=\"urn:noria:yang:noria-metrics\"><openmetrics><enabled>true</enabled><port>"
        "1080</port><token>long-word</token></openmetrics></metrics>"
        "<virtual-servers xmlns=\"urn:noria:yang:noria-virtual-server\"><virtual-server><name>web"
        "</name><address>192.0.2.1</address><port>80</port><health "
        "xmlns=\"urn:noria:yang:noria-health\"><check><name>page</name><delay-loop>0.01"
        "</delay-loop><http><url><path>/</path></url></http></check></health><real-server><address>"
        "127.0.0.1</address><port>80</port></real-server></virtual-server></virtual-servers>",
        file);
    fclose(file);
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    struct error error = {0};
    static const char *const nothing[] = {NULL};
    leave_network();
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL); /* the agent's threads run until the end */
    if (!mkdtemp(folder) || atexit(remove_folder))
        abort();
    write_configuration();
    snprintf(run_folder, sizeof(run_folder), "%s/run", folder);
    struct agent_options options = {.config = config,
                                    .state_dir = folder,
                                    .run_dir = run_folder,
                                    .yang_dirs = NORIA_TEST_YANG_DIRS,
                                    .null_backend = true,
                                    .null_stand_ins = true};
    log_set_level(0);         /* most of what comes is wrong */
    signal(SIGPIPE, SIG_IGN); /* as life_give_up_rights() does */
    if (life_start(&agent, &options, -1, &error) != DONE) {
        fprintf(stderr, "%s\n", error_message(&error));
        abort();
    }
    ask_and_wait(&companions[SNMP], SNMP_HELLO, nothing);
    for (size_t i = 0; i < INSTRUCTIONS_MAX; i++)
        ask_and_wait(&companions[SNMP], SNMP_FETCH, nothing);
    agent.ending = true;
    calls_close(&agent.calls);
    return 0;
}

/* --- messages --- */

/* @return Behind a message, of which nothing is left out but what is not there. */
static const uint8_t *read_message(const uint8_t *at, const uint8_t *end,
                                   struct ipc_message *message)
{
    ipc_begin(message, at[0], at[1]);
    size_t length = at[2] | (size_t)at[3] << 8, there = (size_t)(end - at) - 4;
    message->length = length < there ? length : there;
    memcpy(message->texts, at + 4, message->length);
    return at + 4 + message->length;
}

static void send_messages(const uint8_t *data, size_t size, int socket, struct ipc_message *message)
{
    const uint8_t *end = data + size;
    for (size_t i = 0; i < MESSAGES_MAX && end - data >= 4; i++) {
        data = read_message(data, end, message);
        if (!ipc_send(socket, message))
            return; /* the agent has had enough */
    }
}

static void send_result(const uint8_t *data, size_t size)
{
    struct companion *companion = &companions[CHECKS];
    struct ipc_message *message = &companion->asked;
    ipc_begin(message, CHILD_RESULTS, 0);
    message->length =
        (size_t)snprintf(message->texts, 64, "%u %u ", companion->check, companion->run);
    memcpy(message->texts + message->length, data, size);
    message->length += size;
    message->texts[message->length++] = '\0';
    message->texts[message->length++] = '\0';
    ipc_send(companion->own, message);
}

static void wait_for_checks(void)
{
    int left = 1;
    while (!ioctl(companions[CHECKS].agent, FIONREAD, &left) && left)
        run_agent();
    run_agent();
}

/* --- a client of SSH --- */

static struct connection *begin_connection(int socket)
{
    struct netconf_server *server = agent.netconf;
    struct connection *connection = calloc(1, sizeof(*connection));
    if (!connection)
        abort();
    *connection = (struct connection){.server = server,
                                      .socket = socket,
                                      .host = strdup("192.0.2.7"),
                                      .limits = settings_limits(server->settings)};
    pthread_mutex_lock(&server->lock);
    connection->next = server->connections;
    server->connections = connection;
    server->connection_count++;
    server->login_count++;
    pthread_mutex_unlock(&server->lock);
    return connection;
}

static bool has_connections(void)
{
    pthread_mutex_lock(&agent.netconf->lock);
    bool has = agent.netconf->connections || agent.netconf->sessions;
    pthread_mutex_unlock(&agent.netconf->lock);
    return has;
}

static void serve_client(const uint8_t *data, size_t size)
{
    struct companion *companion = &companions[SSH];
    struct ipc_message *message = &companion->heard;
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) ||
        !server_thread(ssh_run, begin_connection(ends[0])) ||
        ipc_receive(companion->own, message) <= 0 || message->files[1] < 0)
        abort();
    int questions = message->files[1];
    message->files[1] = -1;
    ipc_close(message);
    send_messages(data, size, questions, &companion->asked);
    shutdown(questions, SHUT_WR);
    while (ipc_receive(questions, message) > 0)
        ipc_close(message);
    close(questions);
    close(ends[1]);
    while (has_connections())
        run_agent();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const page[] = {"1", "/none", "127.0.0.1", "", "", "", NULL};
    static const char *const nothing[] = {NULL};
    struct companion *snmp = &companions[SNMP], *http = &companions[HTTP];
    struct companion *checks = &companions[CHECKS];
    if (size < 5 || size > IPC_TEXT_MAX / 2)
        return -1;
    const uint8_t *messages = data + 1;
    switch (*data) {
    case 's':
        send_messages(messages, size - 1, snmp->own, &snmp->asked);
        ask_and_wait(snmp, SNMP_FETCH, nothing);
        return 0;
    case 'h':
        send_messages(messages, size - 1, http->own, &http->asked);
        ask_and_wait(http, HTTP_ASK, page);
        return 0;
    case 'l':
        serve_client(messages, size - 1);
        return 0;
    case 'c':
        send_messages(messages, size - 1, checks->own, &checks->asked);
        wait_for_checks();
        return 0;
    case 'r':
        send_result(messages, size - 1);
        wait_for_checks();
        return 0;
    default:
        return -1;
    }
}
