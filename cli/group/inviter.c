/*
 * The session with the inviting member, which is NETCONF 1.0 over libssh. ssh(1) is not used,
 * because it cannot check a host key by a given fingerprint, and may not be installed.
 */
#include <libssh/libssh.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cli/group/group.h"
#include "view/data.h"

#define BASE "urn:ietf:params:xml:ns:netconf:base:1.0"
#define END "]]>]]>"
#define CONNECT_SECONDS 20L
#define ANSWER_MS 120000
#define ANSWER_MAX ((size_t)400 << 20)

struct inviter {
    ssh_session ssh;
    ssh_channel channel;
    struct ly_ctx *bare; /* A context without modules, so replies are parsed as plain elements. */
    char own_address[GROUP_ADDRESS_SIZE];
    char address[GROUP_ADDRESS_SIZE];
};

static enum outcome connect_to(struct inviter *inviter, const struct group_token *token,
                               struct error *err)
{
    const char *algorithms = token->algorithm == 'd'   ? "ssh-ed25519"
                             : token->algorithm == 's' ? "rsa-sha2-512,rsa-sha2-256"
                                                       : "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,"
                                                         "ecdsa-sha2-nistp521";
    const unsigned port = token->port;
    const long seconds = CONNECT_SECONDS;
    const bool no = false;
    const int yes = 1;
    struct sockaddr_storage own;
    socklen_t length = sizeof(own);
    ssh_session ssh = inviter->ssh;
    if (ssh_options_set(ssh, SSH_OPTIONS_PROCESS_CONFIG, &no) ||
        ssh_options_set(ssh, SSH_OPTIONS_HOST, token->address) ||
        ssh_options_set(ssh, SSH_OPTIONS_PORT, &port) ||
        ssh_options_set(ssh, SSH_OPTIONS_USER, GROUP_TOKEN_USER) ||
        ssh_options_set(ssh, SSH_OPTIONS_TIMEOUT, &seconds) ||
        ssh_options_set(ssh, SSH_OPTIONS_NODELAY, &yes) ||
        ssh_options_set(ssh, SSH_OPTIONS_HOSTKEYS, algorithms) || ssh_connect(ssh) != SSH_OK)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "Cannot reach the inviter at %s, TCP port %u: %s", token->address, port,
                    ssh_get_error(ssh));
    if (!getsockname(ssh_get_fd(ssh), (struct sockaddr *)&own, &length))
        getnameinfo((struct sockaddr *)&own, length, inviter->own_address,
                    sizeof(inviter->own_address), NULL, 0, NI_NUMERICHOST);
    return DONE;
}

static bool has_host_key(ssh_session ssh, const struct group_token *token)
{
    ssh_key key = NULL;
    unsigned char *hash = NULL;
    size_t size = 0;
    const bool same = ssh_get_server_publickey(ssh, &key) == SSH_OK &&
                      !ssh_get_publickey_hash(key, SSH_PUBLICKEY_HASH_SHA256, &hash, &size) &&
                      size >= sizeof(token->fingerprint) &&
                      !memcmp(hash, token->fingerprint, sizeof(token->fingerprint));
    ssh_clean_pubkey_hash(&hash);
    ssh_key_free(key);
    return same;
}

static bool say(struct inviter *inviter, const char *text)
{
    return ssh_channel_write(inviter->channel, text, (uint32_t)strlen(text)) == (int)strlen(text);
}

/*
 * Read one message, up to its end mark. Nothing can follow the mark, because the server only sends
 * replies.
 */
static bool hear(struct inviter *inviter, struct text *message)
{
    const size_t end = strlen(END);
    char buffer[65536];
    while (!message->failed && message->length < ANSWER_MAX) {
        int size = ssh_channel_read_timeout(inviter->channel, buffer, sizeof(buffer), 0, ANSWER_MS);
        if (size <= 0)
            return false;
        const size_t seen = message->length > end ? message->length - end : 0;
        text_add(message, buffer, (size_t)size);
        char *mark = message->failed ? NULL : strstr(message->data + seen, END);
        if (mark) {
            *mark = '\0';
            return true;
        }
    }
    return false;
}

static enum outcome log_in(struct inviter *inviter, const struct group_token *token,
                           struct error *err)
{
    char password[GROUP_PASSWORD_SIZE];
    CLEANUP(text_free) struct text hello = {.may_fail = true};
    group_token_password(token, password);
    if (!has_host_key(inviter->ssh, token))
        return refuse(err, TAG_ACCESS_DENIED, NULL,
                      "The host key of %s is not the one in the token: another node answers "
                      "there, or the key has changed. Get a new token by 'noria group invite'.",
                      token->address);
    if (ssh_userauth_password(inviter->ssh, NULL, password) != SSH_AUTH_SUCCESS)
        return refuse(err, TAG_ACCESS_DENIED, NULL,
                      "%s does not know this token any more: get a new one by 'noria group "
                      "invite' on a member.",
                      token->address);
    inviter->channel = ssh_channel_new(inviter->ssh);
    const bool greeted =
        inviter->channel && ssh_channel_open_session(inviter->channel) == SSH_OK &&
        ssh_channel_request_subsystem(inviter->channel, "netconf") == SSH_OK &&
        hear(inviter, &hello) &&
        say(inviter, "<hello xmlns=\"" BASE "\"><capabilities><capability>"
                     "urn:ietf:params:netconf:base:1.0</capability></capabilities></hello>" END);
    return greeted ? DONE
                   : fail(err, TAG_OPERATION_FAILED, NULL,
                          "%s opens no NETCONF session: see its log.", token->address);
}

enum outcome inviter_open(const struct group_token *token, struct inviter **result,
                          struct error *err)
{
    struct inviter *inviter = *result = xcalloc(1, sizeof(*inviter));
    if (!(inviter->ssh = ssh_new()) ||
        ly_ctx_new(NULL, LY_CTX_NO_YANGLIBRARY | LY_CTX_DISABLE_SEARCHDIRS, &inviter->bare))
        return fail_memory(err);
    memcpy(inviter->address, token->address, sizeof(inviter->address));
    const enum outcome outcome = connect_to(inviter, token, err);
    return outcome == DONE ? log_in(inviter, token, err) : outcome;
}

const char *inviter_own_address(const struct inviter *inviter)
{
    return inviter->own_address;
}

enum outcome inviter_call(struct inviter *inviter, const char *xml, struct lyd_node **reply,
                          struct error *err)
{
    struct text text = {.may_fail = true};
    const bool answered = say(inviter, "<rpc xmlns=\"" BASE "\" message-id=\"1\">") &&
                          say(inviter, xml) && say(inviter, "</rpc>" END) && hear(inviter, &text) &&
                          !lyd_parse_data_mem(inviter->bare, text.data, LYD_XML,
                                              LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, reply);
    text_free(&text);
    if (!answered)
        return fail(err, TAG_OPERATION_FAILED, NULL, "%s has not answered: see its log.",
                    inviter->address);
    if (data_find(*reply, "rpc-error"))
        return refuse(err, TAG_OPERATION_FAILED, NULL, "%s",
                      data_text(*reply, "rpc-error/error-message"));
    return DONE;
}

void inviter_close(struct inviter *inviter)
{
    if (!inviter)
        return;
    if (inviter->ssh)
        ssh_disconnect(inviter->ssh);
    ssh_free(inviter->ssh);
    ly_ctx_destroy(inviter->bare);
    free(inviter);
}
