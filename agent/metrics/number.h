/*
 * Formats numbers quickly, because one reply can hold hundreds of thousands of metric values. Pure
 * functions; any thread.
 */
#ifndef NORIA_METRICS_NUMBER_H
#define NORIA_METRICS_NUMBER_H

#include <stddef.h>

/** The buffer size for a number as text, including the NUL. */
#define NUMBER_SIZE 40

/**
 * Format a number so that Prometheus, YANG clients and other programs can parse it: "3", "0.25",
 * "1.5e+300". A value with up to nine decimals parses back to the same value.
 * @return The length of the text.
 */
size_t number_text(double value, char text[NUMBER_SIZE]);

#endif
