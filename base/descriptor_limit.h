/*
 * How many descriptors this process may have open.
 */
#ifndef NORIA_BASE_DESCRIPTOR_LIMIT_H
#define NORIA_BASE_DESCRIPTOR_LIMIT_H

#include <stdbool.h>

/**
 * Raise the soft limit to the hard one. The soft limit is low for programs that use select(2).
 * Any thread. @return false with errno.
 */
bool descriptor_limit_raise(void);

#endif
