/*
 * The messages (ipc.h) between the agent and noria-ssh.
 *
 * noria-ssh speaks SSH with clients and may do nothing else on the node. The agent decides who may
 * log in. For each connection, it sends noria-ssh one SSH_CLIENT with a socket. All other messages
 * use that socket: the process that serves the client sends queries, and the agent replies to each
 * with SSH_ANSWER. Mere reports get no reply.
 *
 * The agent trusts noria-ssh on one point only: that a client has signed with its key. It has to,
 * because libssh does not expose signatures.
 */
#ifndef NORIA_NETCONF_SSH_QUESTIONS_H
#define NORIA_NETCONF_SSH_QUESTIONS_H

/** Kinds of messages. */
enum ssh_question {
    /**
     * Hands a new client connection to noria-ssh. The message's number is the time limit in seconds
     * for key exchange, login and opening a channel. Its strings are the client's address, then the
     * private host keys in PEM. Its descriptors are the client's socket and the socket for queries
     * to the agent.
     */
    SSH_CLIENT = 1,
    SSH_CLIENT_TRACED, /**< Like SSH_CLIENT, but libssh's own trace is logged too. */
    /**
     * The agent's reply to a query. The message's number is an enum ssh_answer. A reply to
     * SSH_SESSION also carries the descriptor of the session's socket.
     */
    SSH_ANSWER,
    SSH_PASSWORD, /**< Check a password. The message's strings are user name and password. */
    /** Check a public key. The message's strings are user name, key type and key in base64. */
    SSH_KEY,
    SSH_KEY_SIGNED, /**< Like SSH_KEY, but the client has signed with the key. */
    /** The client requests the subsystem netconf, so start a session and return its socket. */
    SSH_SESSION,
    SSH_MET_TIME, /**< Report that the client took too long. There is no reply. */
    /** Log the message's string at the level (log.h) that its number gives. There is no reply. */
    SSH_LOG,
};

/** The agent's replies to the queries of noria-ssh. */
enum ssh_answer {
    SSH_NO,
    SSH_YES,
    SSH_OVER, /**< Refused, and the client has no login attempts left. */
};

#endif
