/*
 * Validates the configuration as another group member would get it, with that member's overrides,
 * against the YANG model and the constraints between entries. That configuration and its indexes
 * are cached, so a check costs only what has changed since the last check. Core thread.
 */
#ifndef NORIA_TRANSACTION_MEMBER_CHECK_H
#define NORIA_TRANSACTION_MEMBER_CHECK_H

#include "agent/transaction/effective.h"

struct member_check;

/**
 * Reject a change of the running configuration that would be invalid on a group member once that
 * member's overrides are applied.
 * @param[in,out] check The cache from the previous call, or NULL at first. Free it with
 *     member_check_free().
 */
enum outcome member_check_change(struct member_check **check, const struct effective_view *view,
                                 const struct change_set *changes, struct error *err);

/** Free the cache of member_check_change(). `check` may be NULL. */
void member_check_free(struct member_check *check);

#endif
