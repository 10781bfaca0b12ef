/*
 * Validates another member's effective configuration against the YANG model and the constraints
 * between entries. That configuration and its indexes are cached, so a check costs only what has
 * changed since the last check. Core thread.
 */
#ifndef NORIA_TRANSACTION_MEMBER_CHECK_H
#define NORIA_TRANSACTION_MEMBER_CHECK_H

#include "agent/transaction/effective.h"

struct member_check;

/**
 * Refuse a change of running that would make a member's effective configuration invalid.
 * @param[in,out] check The cache from the previous call, or NULL at first. Free it with
 *     member_check_free().
 */
enum outcome member_check_change(struct member_check **check, const struct effective_view *view,
                                 const struct change_set *changes, struct error *err);

/** Free the cache of member_check_change(). It may be NULL. */
void member_check_free(struct member_check *check);

#endif
