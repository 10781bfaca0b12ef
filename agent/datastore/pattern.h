/*
 * Patterns: a valid entry with the XML that it came from, for texts that differ from that XML only
 * in the values of leaves.
 *
 * Where there are very many entries, most are like another. Such an entry is a packed copy of the
 * model's tree (packed.h): it needs neither libyang's parser nor its validation (likeness.h).
 *
 * A plain value of one thread; zero-initialise it and end it with patterns_clear().
 */
#ifndef NORIA_DATASTORE_PATTERN_H
#define NORIA_DATASTORE_PATTERN_H

#include "agent/datastore/likeness.h"

/** Patterns that are kept: more kinds of entries than that are seldom mixed. */
#define PATTERNS_MAX 16

/** The patterns. */
struct patterns {
    struct pattern *list[PATTERNS_MAX]; /**< The one that matched last is first. Owned. */
    size_t count;
    size_t tries, matches; /**< So far. */
};

/** Free what they own, and empty them. */
void patterns_clear(struct patterns *patterns);

/**
 * Whether one more pattern is worth its cost: not if many were tried, and few texts matched.
 * @param length Of its XML.
 */
bool patterns_try(struct patterns *patterns, size_t length);

/**
 * Keep an entry as a pattern, if it can be one.
 * @param model A valid entry of a list whose rules stay inside the entry.
 * @param node The model's node or its top-level container: what the XML is of.
 * @param xml One element.
 */
void patterns_add(struct patterns *patterns, const struct entry *model, const struct lyd_node *node,
                  struct span xml, enum likeness_rules rules);

/**
 * Make a valid entry of the element that a text begins with, if that is like a pattern's.
 * @param[in,out] xml The text; with an entry, the element alone.
 * @param previous The entry whose numbers it gets, or NULL.
 * @return With one reference; NULL if the element is left to the parser.
 */
struct entry *patterns_match(struct patterns *patterns, struct span *xml,
                             const struct entry *previous);

#endif
