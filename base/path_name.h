/*
 * Short names for people, made from instance paths. A pure function; any thread.
 */
#ifndef NORIA_PATH_NAME_H
#define NORIA_PATH_NAME_H

#include <stdbool.h>

/**
 * What an alarm or an event is about, from an XPath.
 * @param named "virtual-server web, real-server 10.0.0.1:80"; else "web 10.0.0.1:80".
 * @return To be freed; NULL: no memory.
 */
char *path_name(const char *path, bool named);

#endif
