/*
 * Decides which of the orders that cover a server is in force.
 *
 * order_in_force() is the only answer to that question. Its result feeds who_serves(). cover.h
 * reads its input. tests/unit/order_in_force.c is its table of cases. The functions are pure. Any
 * thread.
 */
#ifndef NORIA_STEERING_ORDER_IN_FORCE_H
#define NORIA_STEERING_ORDER_IN_FORCE_H

#include "agent/steering/steering.h"

/** The result of order_in_force(). Each pointer is one of the input's, or nullptr. */
struct order_in_force {
    const struct steering_order *order;   /**< The order in force. */
    const struct steering_order *weight;  /**< The weight that counts once the server is in. */
    const struct steering_order *up;      /**< The force-up, even if another order is in force. */
    const struct steering_order *removal; /**< Likewise. */
};

/** Choose among all orders that cover a server. Their sequence does not matter. */
[[nodiscard]] struct order_in_force order_in_force(const struct steering_order *const *orders,
                                                   size_t count);

/** Return whether an order keeps a server out, in spite of `up`, which may be nullptr. */
[[nodiscard]] bool order_keeps_out(const struct steering_order *order,
                                   const struct steering_order *up);

/** Return whether a sorry server obeys an order that is in force under its address and port. */
[[nodiscard]] bool order_binds_sorry_server(const struct steering_order *order);

#endif
