/*
 * Describes the differences between the kernel's table and the desired one. The functions are pure.
 * Any thread.
 */
#ifndef NORIA_IPVS_DIFFERENCE_H
#define NORIA_IPVS_DIFFERENCE_H

#include "backends/ipvs/kernel/plan.h"

/** The buffer size for the text of a difference, including the terminating NUL. */
#define IPVS_DIFFERENCE_SIZE 512

/**
 * Describe the difference that an operation would repair, such as "real server 10.0.0.1:80 of tcp
 * 192.0.2.1:80: weight 3 is held, 1 is wanted".
 * @return text.
 */
const char *ipvs_difference_text(const struct ipvs_operation *operation,
                                 char text[IPVS_DIFFERENCE_SIZE]);

#endif
