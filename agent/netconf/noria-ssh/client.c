#include "agent/netconf/noria-ssh/client.h"

#include <libssh/callbacks.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "agent/netconf/wire/ssh_questions.h"
#include "base/log.h"
#include "base/milliseconds.h"

/*
 * A client is dead if its TCP has been silent for this time. That is a little more than the longest
 * interval of TCP's probes to a client that does not read.
 */
#define SILENCE_MS 125000

int64_t client_deadline(const struct client *client)
{
    return milliseconds_now() + client->login_time * 1000;
}

/* The buffer for queries to the agent. One is enough, since each query waits for its reply. */

static struct ipc_message question;

void client_log(const struct client *client, int level, const char *format, ...)
{
    char line[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line, sizeof(line), format, arguments);
    va_end(arguments);
    ipc_begin(&question, SSH_LOG, level);
    ipc_add(&question, line);
    ipc_send(client->agent, &question);
}

void client_too_slow(const struct client *client, const char *what)
{
    client_log(client, LOG_LEVEL_INFO, "%s took too long to %s", client->host, what);
    ipc_begin(&question, SSH_MET_TIME, 0);
    ipc_send(client->agent, &question);
}

int64_t client_ask(struct client *client, uint32_t kind, const char *const *texts, int *file)
{
    bool whole = true;
    ipc_begin(&question, kind, 0);
    for (; *texts && whole; texts++)
        whole = ipc_add(&question, *texts);
    bool sent = whole && ipc_send(client->agent, &question);
    explicit_bzero(question.texts, question.length); /* may hold a password */
    if (!whole)
        return SSH_NO;
    if (!sent || ipc_receive(client->agent, &question) <= 0 || question.kind != SSH_ANSWER) {
        client->over = true;
        return SSH_OVER;
    }
    if (file) {
        *file = question.files[0];
        question.files[0] = -1;
    }
    ipc_close(&question);
    client->over = question.number == SSH_OVER;
    return question.number;
}

/* Login. */

static int on_none(ssh_session ssh, const char *user, void *arg)
{
    return SSH_AUTH_DENIED; /* the client only wants the list of methods */
}

static int on_password(ssh_session ssh, const char *user, const char *password, void *arg)
{
    struct client *client = arg;
    if (client->logged_in || client->over || !user || !password)
        return SSH_AUTH_DENIED;
    const char *texts[] = {user, password, NULL};
    client->logged_in = client_ask(client, SSH_PASSWORD, texts, NULL) == SSH_YES;
    return client->logged_in ? SSH_AUTH_SUCCESS : SSH_AUTH_DENIED;
}

/*
 * Handle public key authentication. A request without a signature only asks whether the key would
 * be accepted.
 */
static int on_key(ssh_session ssh, const char *user, struct ssh_key_struct *key, char state,
                  void *arg)
{
    struct client *client = arg;
    char *blob = NULL;
    bool signed_with = state == SSH_PUBLICKEY_STATE_VALID;
    if (client->logged_in || client->over || !user || !key ||
        (!signed_with && state != SSH_PUBLICKEY_STATE_NONE) ||
        ssh_pki_export_pubkey_base64(key, &blob) != SSH_OK)
        return SSH_AUTH_DENIED;
    const char *texts[] = {user, ssh_key_type_to_char(ssh_key_type(key)), blob, NULL};
    bool good = client_ask(client, signed_with ? SSH_KEY_SIGNED : SSH_KEY, texts, NULL) == SSH_YES;
    ssh_string_free_char(blob);
    client->logged_in = good && signed_with;
    return good ? SSH_AUTH_SUCCESS : SSH_AUTH_DENIED;
}

/* The connection. */

/* Refuse every request that no other callback has handled: shells, commands, forwarding. */
static int on_message(ssh_session ssh, ssh_message message, void *arg)
{
    return 1;
}

static void on_library_line(int priority, const char *function, const char *line, void *arg)
{
    client_log(arg, LOG_LEVEL_DEBUG, "%s", line);
}

/* Create an ssh_bind with the host keys, which are the message's strings from the second one on. */
static ssh_bind make_bind(const struct ipc_message *message)
{
    bool own_settings = false; /* do not read the settings in /etc/ssh */
    const char *text;
    ssh_bind bind = ssh_bind_new();
    if (!bind)
        return NULL;
    ssh_bind_options_set(bind, SSH_BIND_OPTIONS_PROCESS_CONFIG, &own_settings);
    for (size_t i = 1; (text = ipc_text(message, i)); i++) {
        ssh_key key = NULL;
        if (ssh_pki_import_privkey_base64(text, NULL, NULL, NULL, &key) == SSH_OK)
            /* The ssh_bind takes ownership of the key. */
            ssh_bind_options_set(bind, SSH_BIND_OPTIONS_IMPORT_KEY, key);
    }
    return bind;
}

static bool exchange_keys(struct client *client, struct ipc_message *message)
{
    ssh_bind bind = make_bind(message);
    int result = bind ? ssh_bind_accept_fd(bind, client->ssh, message->files[0]) : SSH_ERROR;
    explicit_bzero(message->texts + strlen(client->host) + 1,
                   message->length - strlen(client->host) - 1);
    if (result != SSH_OK) {
        client_log(client, LOG_LEVEL_WARNING, "libssh did not take the connection of %s: %s",
                   client->host, bind ? ssh_get_error(bind) : "out of memory");
        return false;
    }
    if (ssh_handle_key_exchange(client->ssh) == SSH_OK) {
        ssh_set_blocking(client->ssh, 0);
        return true;
    }
    client_log(client, LOG_LEVEL_INFO, "no key exchange with %s: %s", client->host,
               ssh_get_error(client->ssh));
    if (milliseconds_now() >= client->deadline) {
        ipc_begin(&question, SSH_MET_TIME, 0);
        ipc_send(client->agent, &question);
    }
    return false;
}

/*
 * The agent sends only replies, so an event on its socket at any other time means that the agent
 * has exited. End the connection.
 */
static int on_agent(socket_t socket, int events, void *arg)
{
    ((struct client *)arg)->over = true;
    return 0;
}

/*
 * Return how much longer the client's TCP may be silent, in ms. A live client answers each
 * keep-alive or retransmission. TCP's own limit is 15 minutes while it has data in flight, and
 * TCP_USER_TIMEOUT would count from the first lost data, not from the start of the silence.
 */
static int64_t patience_left(const struct client *client)
{
    struct tcp_info info = {0};
    getsockopt(ssh_get_fd(client->ssh), IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof(info)});
    return SILENCE_MS - (int64_t)MIN(info.tcpi_last_ack_recv, info.tcpi_last_data_recv);
}

static void serve(struct client *client)
{
    /*
     * Check ssh_is_connected() explicitly. ssh_event_dopoll() reports a lost connection as an error
     * only if it is polling no other descriptor.
     */
    while (!client->over && ssh_is_connected(client->ssh)) {
        bool waits = !client->channels || !client->logged_in;
        int64_t deadline = waits ? client->deadline : channels_deadline(client);
        const int64_t left = deadline - milliseconds_now(), patience = patience_left(client);
        if (waits && left <= 0) {
            client_too_slow(client, client->logged_in ? "open a channel" : "log in");
            return;
        }
        if (patience <= 0) {
            client_log(client, LOG_LEVEL_INFO, "%s no longer answers", client->host);
            return;
        }
        if (ssh_event_dopoll(client->event, (int)MAX(MIN(left, patience), 0)) == SSH_ERROR)
            return;
        channels_serve(client);
    }
}

int client_serve(struct ipc_message *message)
{
    struct client client = {.agent = message->files[1], .login_time = (long)message->number};
    struct ssh_server_callbacks_struct callbacks = {
        .userdata = &client,
        .auth_none_function = on_none,
        .auth_password_function = on_password,
        .auth_pubkey_function = on_key,
        .channel_open_request_session_function = channel_open,
    };
    client.host = ipc_text(message, 0);
    client.deadline = client_deadline(&client);
    client.ssh = ssh_new();
    client.event = ssh_event_new();
    if (!client.host || !client.ssh || !client.event)
        return 1;
    ssh_set_log_userdata(&client);
    ssh_set_log_callback(on_library_line);
    ssh_set_log_level(message->kind == SSH_CLIENT_TRACED ? SSH_LOG_PROTOCOL : SSH_LOG_NOLOG);
    ssh_callbacks_init(&callbacks);
    ssh_set_server_callbacks(client.ssh, &callbacks);
    ssh_set_message_callback(client.ssh, on_message, NULL);
    ssh_set_auth_methods(client.ssh, SSH_AUTH_METHOD_PASSWORD | SSH_AUTH_METHOD_PUBLICKEY);
    ssh_options_set(client.ssh, SSH_OPTIONS_TIMEOUT, &client.login_time);
    if (exchange_keys(&client, message) &&
        ssh_event_add_session(client.event, client.ssh) == SSH_OK &&
        ssh_event_add_fd(client.event, client.agent, POLLIN, on_agent, &client) == SSH_OK)
        serve(&client);
    channels_free(&client);
    ssh_disconnect(client.ssh);
    return 0;
}
