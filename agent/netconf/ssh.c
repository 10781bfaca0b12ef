/*
 * The agent's side of SSH connections (RFC 6242). The unprivileged process noria-ssh speaks SSH
 * with the client, and this file answers its queries. The agent decides who may log in, how many
 * attempts are allowed, and what a user may do.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "agent/access/access.h"
#include "agent/access/login.h"
#include "agent/group/group.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/wire/hostkey.h"
#include "agent/netconf/wire/ssh_questions.h"
#include "base/ipc.h"
#include "base/log.h"

/* How long a new connection waits if noria-ssh does not accept it. */
#define SEND_SECONDS 30

/* The state of one SSH client: its login, and the queries from noria-ssh about it. */
struct login {
    struct connection *connection;
    int questions;
    int attempts;
    char *user; /* NULL until the client has logged in. */
    struct ipc_message message;
};

static bool answer(struct login *login, enum ssh_answer answer, int file)
{
    ipc_begin(&login->message, SSH_ANSWER, answer);
    login->message.files[0] = file;
    return ipc_send(login->questions, &login->message);
}

/*
 * Log the result of a login attempt and reply to noria-ssh. Return whether to keep serving the
 * client.
 */
static bool finish_attempt(struct login *login, char *user, const char *method, bool good)
{
    struct connection *connection = login->connection;
    bool over = false;
    if (good) {
        login->user = user;
        log_info(AREA_SSH, "user %s logged in from %s by %s", user, connection->host, method);
        server_logged_in(connection);
        return answer(login, SSH_YES, -1);
    }
    login_log_refusal(connection->server->agent, AREA_SSH, user, connection->host, method,
                      strcmp(method, "password") ? "the key is not authorised"
                                                 : "the password is wrong");
    over = ++login->attempts >= connection->limits.login_attempts;
    if (over)
        server_limit_met(connection->server, LIMIT_LOGIN_ATTEMPTS);
    free(user);
    return answer(login, over ? SSH_OVER : SSH_NO, -1);
}

static bool answer_password(struct login *login)
{
    const char *user = ipc_text(&login->message, 0), *password = ipc_text(&login->message, 1);
    struct agent *agent = login->connection->server->agent;
    const bool invited = user && password && group_is_invited(agent->group, user, password);
    char *name =
        user && password && !login->user ? xstrdup(invited ? ACCESS_INVITED_USER : user) : NULL;
    bool good = name && (invited || login_password(agent, user, password, NULL));
    explicit_bzero(login->message.texts, login->message.length);
    return name && finish_attempt(login, name, "password", good);
}

/*
 * Check a public key. A client may first ask without a signature whether the key would be accepted.
 * For a known key, that does not count as a login attempt.
 */
static bool answer_key(struct login *login, bool signed_with)
{
    const char *user = ipc_text(&login->message, 0), *type = ipc_text(&login->message, 1);
    const char *base64 = ipc_text(&login->message, 2);
    char *name = base64 && !login->user ? xstrdup(user) : NULL;
    bool known = name && auth_key(login->connection->server->agent, user, type, base64);
    if (known && !signed_with) {
        free(name);
        return answer(login, SSH_YES, -1);
    }
    return name && finish_attempt(login, name, "public key", known);
}

/*
 * Start a session for a client that has logged in, and pass one end of its socket pair to
 * noria-ssh.
 */
static bool answer_session(struct login *login)
{
    int ends[2];
    if (!login->user || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
        return answer(login, SSH_NO, -1);
    struct link *link = session_begin(login->connection, login->user, false);
    if (link)
        server_add_session(login->connection, ends[0], link);
    else
        close(ends[0]);
    bool sent = answer(login, link ? SSH_YES : SSH_NO, link ? ends[1] : -1);
    close(ends[1]);
    return sent;
}

/* Answer one query from noria-ssh. Return whether to keep serving the client. */
static bool answer_question(struct login *login)
{
    const struct ipc_message *message = &login->message;
    const char *line = ipc_text(message, 0);
    switch (message->kind) {
    case SSH_PASSWORD:
        return answer_password(login);
    case SSH_KEY:
    case SSH_KEY_SIGNED:
        return answer_key(login, message->kind == SSH_KEY_SIGNED);
    case SSH_SESSION:
        return answer_session(login);
    case SSH_MET_TIME:
        server_limit_met(login->connection->server, LIMIT_LOGIN_TIME);
        return true;
    case SSH_LOG:
        if (line && message->number >= LOG_LEVEL_WARNING && message->number <= LOG_LEVEL_DEBUG)
            log_line((enum log_level)message->number, AREA_SSH, "%s", line);
        return true;
    default:
        log_error(AREA_SSH, "noria-ssh asks what the agent does not know (%u)", message->kind);
        return false;
    }
}

static void answer_questions(struct login *login)
{
    while (ipc_receive(login->questions, &login->message) > 0) {
        /*
         * Close any descriptors that came with the query now. The reply reuses this struct and puts
         * a borrowed descriptor into it, which must not be closed here.
         */
        ipc_close(&login->message);
        if (!answer_question(login))
            return;
    }
}

static void on_silence_changed(void *arg, bool silent)
{
    const struct netconf_server *server = arg;
    listeners_set_ssh_silent(settings_listeners(server->settings), silent);
}

enum outcome ssh_start(struct netconf_server *server, struct error *err)
{
    const struct timeval patience = {.tv_sec = SEND_SECONDS};
    const struct companion_options options = {.name = "noria-ssh",
                                              .area = AREA_SSH,
                                              .loss = "clients of SSH have to connect anew",
                                              .silence_changed = on_silence_changed,
                                              .arg = server};
    server->ssh = companion_start(&server->agent->loop, &options);
    if (!server->ssh)
        return fail(err, TAG_RESOURCE_DENIED, NULL, "Cannot start noria-ssh: %s.", strerror(errno));
    setsockopt(companion_socket(server->ssh), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    return DONE;
}

/*
 * Pass a client's connection to noria-ssh.
 * @param questions The socket on which noria-ssh sends its queries about this client.
 */
static bool hand_over(struct login *login, int questions)
{
    const struct connection *connection = login->connection;
    struct ipc_message *message = &login->message;
    bool traced = log_wanted(LOG_LEVEL_DEBUG, AREA_SSH);
    ipc_begin(message, traced ? SSH_CLIENT_TRACED : SSH_CLIENT, connection->limits.login_time);
    message->files[0] = connection->socket;
    message->files[1] = questions;
    bool sent = ipc_add(message, connection->host) &&
                hostkeys_add(settings_hostkeys(connection->server->settings), message) &&
                ipc_send(companion_socket(connection->server->ssh), message);
    int reason = errno;
    explicit_bzero(message->texts, message->length);
    errno = reason;
    return sent;
}

void *ssh_run(void *arg)
{
    struct connection *connection = arg;
    struct login *login = xcalloc(1, sizeof(*login));
    int ends[2] = {-1, -1};
    if (!socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends)) {
        login->connection = connection;
        login->questions = ends[0];
        bool served = hand_over(login, ends[1]);
        int reason = errno;
        close(ends[1]);
        if (served)
            answer_questions(login);
        else
            log_error(AREA_SSH, "noria-ssh does not take the connection of %s: %s",
                      connection->host, strerror(reason));
        close(ends[0]);
        free(login->user);
    }
    free(login);
    shutdown(connection->socket, SHUT_RDWR);
    server_connection_ended(connection);
    return NULL;
}
