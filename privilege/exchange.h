/*
 * Transport requests and answers between the agent and a privileged server process. Each is sent as
 * one message (base/message.h). A long request is put into a memfd, which is passed with the
 * message.
 */
#ifndef NORIA_PRIVILEGE_EXCHANGE_H
#define NORIA_PRIVILEGE_EXCHANGE_H

#include "privilege/request.h"

/** Send a request. On failure, return false and set errno. */
bool exchange_ask(int socket, const struct request *request);

/**
 * Wait for a request, and receive it.
 * @param[out] octets The buffer that the request's strings point into. On success, the caller frees
 *     it.
 * @param[out] request On success, the caller clears it and closes its descriptors.
 * @return 1 for a request, 0 if the peer has closed the connection, or -1 with errno set. EBADMSG
 *     means a malformed request.
 */
int exchange_hear(int socket, char **octets, struct request *request);

/**
 * Send an answer. The caller keeps ownership of its descriptors. On failure, return false and set
 * errno.
 */
bool exchange_answer(int socket, const struct answer *answer);

/**
 * Wait for an answer, and receive it.
 * @param[out] answer The answer. The caller owns its descriptors.
 * @return False on failure, with errno set: ESRCH if the peer has closed the connection, or EMFILE
 *     if this process has too many open descriptors to receive those of the answer.
 */
bool exchange_learn(int socket, struct answer *answer);

#endif
