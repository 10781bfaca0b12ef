/*
 * What keeps a virtual server from serving though its own state is good, in the words that the
 * command line and the status page show. Any thread.
 */
#ifndef NORIA_OBSTACLE_H
#define NORIA_OBSTACLE_H

/**
 * The word for a critical finding on a virtual server.
 * @param kind Of the finding: "link-down".
 * @return A static string; NULL: the virtual server's own state shows that finding.
 */
const char *obstacle_word(const char *kind);

#endif
