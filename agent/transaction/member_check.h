/*
 * The check of another member's effective configuration, by the model and the rules between
 * entries. It keeps that configuration and its indexes, so a check costs what has changed since the
 * last one. Core thread.
 */
#ifndef NORIA_TRANSACTION_MEMBER_CHECK_H
#define NORIA_TRANSACTION_MEMBER_CHECK_H

#include "agent/transaction/effective.h"

struct member_check;

/**
 * Refuse a change of running that makes a member's effective configuration invalid.
 * @param[in,out] check What the last call has kept, or NULL. End it with member_check_free().
 */
enum outcome member_check_change(struct member_check **check, const struct effective_view *view,
                                 const struct change_set *changes, struct error *err);

/** Free it; NULL is legal. */
void member_check_free(struct member_check *check);

#endif
