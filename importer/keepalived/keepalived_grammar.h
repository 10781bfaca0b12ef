/*
 * The keywords of keepalived.conf(5) by the blocks in which they stand, and which values keepalived
 * takes for them: what its parser does with each one.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_GRAMMAR_H
#define NORIA_IMPORT_KEEPALIVED_GRAMMAR_H

#include <stdbool.h>
#include <stdint.h>

/** What follows a keyword. */
enum rule_kind {
    RULE_ANY,     /**< Whatever it is, it is taken as it stands. */
    RULE_FLAG,    /**< Nothing; what follows has no meaning. */
    RULE_SWITCH,  /**< Nothing, or one of true, on, yes, false, off, no. */
    RULE_NUMBER,  /**< A whole number. */
    RULE_TIME,    /**< Seconds; the bounds are microseconds. */
    RULE_WORD,    /**< One of some words. */
    RULE_ADDRESS, /**< An IP address. */
    RULE_QUOTED,  /**< A text in which quotes and backslashes mean what they mean to a shell. */
    RULE_COMMAND, /**< The same: a program with its arguments; then a user and a group. */
    RULE_BLOCK,   /**< A block of statements. */
    RULE_VALUES,  /**< A block of values. */
};

/** A keyword. */
struct rule {
    const char *keyword; /**< "": any other one. */
    enum rule_kind kind;
    int64_t min, max;         /**< Of a number or a time; a max of 0: any. */
    const char *words;        /**< Of RULE_WORD, with blanks between them. */
    const char *otherwise;    /**< What a wrong value comes to; NULL: it is ignored. */
    const char *consequence;  /**< Of a wrong value, if not that alone is ignored. The statement
                               * stays without a value then, so that what needs it knows. */
    const struct rule *block; /**< The keywords of its block, ended by one of NULL. */
    bool bare;                /**< It may stand alone. */
    bool strict;              /**< A number with something behind it is wrong. */
    bool any_case;            /**< The words may have capitals or not. */
    bool first;               /**< Of several in a block the first one holds. */
    bool at_least_one;        /**< 0 comes to 1. */
    bool clamped;             /**< What is too much comes to the nearest bound. */
};

/** The keywords outside of all blocks. */
extern const struct rule *const keepalived_rules;

/** A keyword among those of a block, or NULL. */
const struct rule *rule_find(const struct rule *rules, const char *keyword);

/** Whether a keyword opens a block. */
bool rule_opens(const struct rule *rule);

#endif
