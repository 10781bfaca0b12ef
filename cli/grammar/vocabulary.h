/*
 * The words that keepalived, ipvsadm, ldirectord, ip(8) and Net-SNMP have for Noria's settings and
 * values, as data. A row holds only where the schema has what the row names, so most rows need no
 * place. Constant; any thread.
 */
#ifndef NORIA_CLI_VOCABULARY_H
#define NORIA_CLI_VOCABULARY_H

#include <stdbool.h>

/** Other words for one setting or value. */
struct synonym {
    const char
        *words; /**< Separated by spaces; compared by vocabulary_same(). NULL ends a table. */
    const char *means; /**< The value; or the names that lead to the setting, and its value. */
    const char *in;    /**< The only leaves (of a value) or places (of a setting); NULL: any. */
    const char *unit;  /**< The unit of a bare number, where it is not that of the leaf. */
};

/** Settings. The first row that fits a place holds. */
extern const struct synonym vocabulary_settings[];

/** Values. A row without a leaf holds for enumerations, identities, bits and booleans. */
extern const struct synonym vocabulary_values[];

/** Leaves whose name can be left out behind a container or an entry: "persistence 300". */
extern const struct synonym vocabulary_main_leaves[];

/** Whether two words are the same apart from letter case, '-' and '_'. */
bool vocabulary_same(const char *word, const char *other);

/** Whether a row has a word, and holds in a leaf or place. @param in Its name. */
bool vocabulary_has(const struct synonym *row, const char *word, const char *in);

#endif
