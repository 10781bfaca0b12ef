/*
 * Errors and warnings that say what a line has probably meant. Only one thread may use a draft.
 */
#ifndef NORIA_CLI_SLIPS_H
#define NORIA_CLI_SLIPS_H

#include "cli/grammar/respell.h"
#include "cli/grammar/walk.h"

/**
 * Look the cursor's next word up among the children of its schema node. The word is not consumed.
 * @return REFUSED if the word is unknown there. The error says where it can stand instead.
 */
enum outcome slips_look_up(const struct walk *walk, const struct lysc_node **node,
                           struct error *err);

/**
 * Report a line that lacks the name of an entry, so that a setting has been taken for the name.
 * Nothing is reported unless the line is valid with a name inserted.
 * @param respelt What respell() has made of `words`.
 * @param outcome The result of applying the line. With REFUSED, the error in `err` is replaced.
 *     With DONE, the draft gets a warning.
 */
void slips_report_missing_name(struct draft *draft, char *const *words, size_t count,
                               const struct respelt *respelt, enum outcome outcome,
                               struct error *err);

#endif
