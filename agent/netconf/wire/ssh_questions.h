/*
 * What the agent and noria-ssh say to each other, as messages (ipc.h).
 *
 * noria-ssh speaks SSH with clients, and may do nothing else on the node; who may log in is the
 * agent's to decide. The agent sends it one SSH_CLIENT for each connection. All others pass the
 * socket that came with that: questions of the process that serves this client, and an SSH_ANSWER
 * to each, unless it is a mere statement. The agent believes noria-ssh that a client has signed
 * with its key, for libssh shows no signatures; it believes nothing else.
 */
#ifndef NORIA_NETCONF_SSH_QUESTIONS_H
#define NORIA_NETCONF_SSH_QUESTIONS_H

/** Kinds of messages. */
enum ssh_question {
    /** Number: seconds for key exchange, login and channel. Texts: the client's address, then
     * private host keys in PEM. Files: the client's socket, and the one for questions. */
    SSH_CLIENT = 1,
    SSH_CLIENT_TRACED, /**< The same, with libssh's own lines for the log. */
    SSH_ANSWER,        /**< Number: enum ssh_answer. File: of a session. */
    SSH_PASSWORD,      /**< Is it this user's? Texts: user, password. */
    SSH_KEY,           /**< Is it this user's? Texts: user, type, base64. */
    SSH_KEY_SIGNED,    /**< The client has signed with it. The same texts. */
    SSH_SESSION,       /**< The client asks for the subsystem netconf: for a stream of its bytes. */
    SSH_MET_TIME,      /**< Statement: the client took too long. */
    SSH_LOG,           /**< Statement: number is a level of log.h, the text a line. */
};

/** Answers. */
enum ssh_answer {
    SSH_NO,
    SSH_YES,
    SSH_OVER, /**< No, and the client has no more attempts. */
};

#endif
