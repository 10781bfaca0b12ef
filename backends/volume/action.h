/*
 * The YANG actions on DRBD resources and volumes. An action first takes the lock of its resource
 * (turn.h). It decides what to do from the agent's copy of DRBD's state, and replies once that copy
 * shows the action's effect.
 *
 * An action that could lose data needs the input "confirm". Without that input, the action is
 * refused, and the error says which data would be lost, and where. Core thread.
 */
#ifndef NORIA_VOLUME_ACTION_H
#define NORIA_VOLUME_ACTION_H

#include "backends/volume/volume.h"

/** The buffer size for a drbdadm target such as "r0:peer/1". */
#define ACTION_TARGET_SIZE (2 * DRBD_NAME_SIZE + 8)

/**
 * An action in progress. It ends with action_end(), called directly or by another function of this
 * header.
 */
struct action {
    struct volume_waiter waiter; /**< Must be first, for the cast from a waiter. */
    struct volume_turn turn;
    struct volume *volume;
    struct backend_call *call;
    void (*run)(struct action *action);
    /**
     * The callback that ends the action after action_reconcile(). The default is action_answer().
     */
    void (*reconciled)(void *action, const char *name, const char *fault);
    const char *name;            /**< The resource's name. */
    struct snapshot *running;    /**< An owned reference that keeps the nodes below valid. */
    const struct lyd_node *node; /**< The configuration of the resource. */
    /** The volume's configuration, or NULL for an action on a whole resource. */
    const struct lyd_node *place;
    unsigned number;                 /**< The volume's number. */
    char target[ACTION_TARGET_SIZE]; /**< "r0" or "r0/1", as drbdadm wants it. */
    char fault[VOLUME_FAULT_SIZE];   /**< The first error, or "". */
    uint64_t former_size;            /**< The volume's size before a resize, in bytes. */
    /** For discard-my-data, the node whose data are kept, or NULL. */
    const struct lyd_node *winner;

    /*
     * The following pointers become invalid whenever the action returns to the event loop.
     * action_look() refreshes them.
     */
    struct volume_runtime *runtime;
    /** The resource's state in the kernel, or NULL if it is down. */
    struct drbd_resource *resource;
    struct drbd_device *device; /**< The volume's device in the kernel, or NULL if there is none. */
};

/* action.c */

/**
 * Start an action for a client's call.
 * @param run Called once the action holds the resource's lock and DRBD's state is known.
 */
void action_begin(struct backend *backend, struct backend_call *call,
                  void (*run)(struct action *action));

/** Refresh the action's fields `runtime`, `resource` and `device`. */
void action_look(struct action *action);

/** Answer the call, and free the action. */
void action_end(struct action *action, enum outcome outcome);

/** End an action with a refusal. */
void action_refuse(struct action *action, enum error_tag tag, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/**
 * Return whether the action's resource, and its volume if it has one, are up. If not, end the
 * action with a refusal.
 */
bool action_is_up(struct action *action);

/**
 * Return the current size of a DRBD volume in bytes, or 0. This reads the device itself, because
 * the size in the agent's copy of DRBD's state may be outdated.
 */
uint64_t action_read_size(const struct lyd_node *place);

/** Return the value of a leaf of the action's input, or NULL. */
const char *action_input(const struct action *action, const char *leaf);

/**
 * End an action with the result of volume_reconcile() or volume_move(). Use it as the done() of a
 * struct volume_callback.
 */
void action_answer(void *action, const char *name, const char *fault);

/** Reconcile the action's resource with its configuration, and then end the action. */
void action_reconcile(struct action *action);

/**
 * Run commands, and then end the action.
 * @param then If not NULL, it is called after the commands succeed, instead of ending the action.
 */
void action_run(struct action *action, struct command_queue *commands,
                void (*then)(struct action *action));

/**
 * End an action once DRBD's state shows its effect, or after `seconds` at the latest.
 * @param shown Polled, each time after action_look(), to see whether the effect is visible. When it
 *     returns false, it may write a reason to action->fault. At the timeout, the action fails if
 *     there is such a reason, and succeeds otherwise.
 */
void action_await(struct action *action, unsigned seconds, bool (*shown)(struct action *action));

/**
 * Cancel an operator's order of this `kind` on the resource, such as "disconnect", and reconcile
 * the resource.
 * @param otherwise Called instead if the resource has no such order.
 */
void action_take_back(struct action *action, enum volume_order kind,
                      void (*otherwise)(struct action *action));

/**
 * Put an operator's order of this `kind` on the resource, such as "down" or "disconnect", and
 * reconcile the resource.
 */
void action_give(struct action *action, enum volume_order kind);

/* action_peers.c */

void action_connect(struct action *action);
void action_discard_my_data(struct action *action);
void action_verify(struct action *action);
void action_invalidate(struct action *action);

/* action_io.c */

void action_resize(struct action *action);
void action_resume_io(struct action *action);

/* action_disks.c */

/**
 * Return how many bitmap slots the new metadata of a volume should get, so that nodes can be added
 * later.
 * @param node The configuration of the volume.
 * @param is_new The volume does not exist on any node yet, so the metadata need not leave room for
 *     a given amount of data.
 * @return 0 if there is no room for spare slots. DRBD then makes one slot for each peer.
 */
unsigned action_spare_slots(const struct action *action, const struct lyd_node *node, bool is_new);

void action_create_metadata(struct action *action);
void action_convert_metadata(struct action *action);
void action_attach(struct action *action);

#endif
