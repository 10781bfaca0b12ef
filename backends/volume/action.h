/*
 * The YANG actions on DRBD resources and volumes. An action waits for its resource's turn (a lock,
 * see turn.h), decides from the agent's table of DRBD's state, and replies once that table shows
 * its effect.
 *
 * An action that could lose data needs the input "confirm". Without it, the refusal says which data
 * would be lost, and where. Core thread.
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
     * The following pointers are valid only until the action waits. action_look() refreshes them.
     */
    struct volume_runtime *runtime;
    struct drbd_resource *resource; /**< The resource in the state table, or NULL if it is down. */
    struct drbd_device *device;     /**< The device in the state table, or NULL if there is none. */
};

/* action.c */

/**
 * Start an action for a call.
 * @param run Called once the action holds the resource's turn (its lock) and DRBD's state is known.
 */
void action_begin(struct backend *backend, struct backend_call *call,
                  void (*run)(struct action *action));

/** Refresh the action's pointers runtime, resource and device. */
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
 * Return the current size of a volume in bytes, or 0. Use it because the size in the state table
 * may be outdated.
 */
uint64_t action_read_size(const struct lyd_node *place);

/** A leaf of the action's input, or NULL. */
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
 * End an action once DRBD's state shows its effect, or fail it after the given number of seconds.
 * @param shown Polled after each action_look(). When it returns false, it writes the reason to
 *     action->fault. If that is empty at the timeout, the action succeeds.
 */
void action_await(struct action *action, unsigned seconds, bool (*shown)(struct action *action));

/**
 * Cancel the resource's order if it is of this kind, and reconcile the resource.
 * @param otherwise Called instead if there is no such order.
 */
void action_take_back(struct action *action, enum volume_order kind,
                      void (*otherwise)(struct action *action));

/** Give the resource an order of this kind, and reconcile the resource. */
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
 * @param is_new The volume has no size yet, so its disk need not leave room for one.
 * @return 0 if there is no room for spare slots. DRBD then makes one slot for each peer.
 */
unsigned action_spare_slots(const struct action *action, const struct lyd_node *node, bool is_new);

void action_create_metadata(struct action *action);
void action_convert_metadata(struct action *action);
void action_attach(struct action *action);

#endif
