/*
 * The actions of resources and volumes. An action waits for its resource's turn, decides by the
 * current table, and answers when the table shows its effect.
 *
 * An action that could lose data needs the input "confirm". Without it, the refusal says which data
 * would be lost, and where. Core thread.
 */
#ifndef NORIA_VOLUME_ACTION_H
#define NORIA_VOLUME_ACTION_H

#include "backends/volume/volume.h"

/** Room for "r0:peer/1". */
#define ACTION_TARGET_SIZE (2 * DRBD_NAME_SIZE + 8)

/** An action in progress. action_end() ends it, directly or by another function here. */
struct action {
    struct volume_waiter waiter; /**< First, for the cast from a waiter. */
    struct volume_turn turn;
    struct volume *volume;
    struct backend_call *call;
    void (*run)(struct action *action);
    /** Ends the action after action_reconcile(); action_answer() at first. */
    void (*reconciled)(void *action, const char *name, const char *fault);
    const char *name;                /**< Of the resource. */
    struct snapshot *running;        /**< Holds the nodes below. Owned. */
    const struct lyd_node *node;     /**< The configuration of the resource. */
    const struct lyd_node *place;    /**< The volume's; NULL: a resource's action. */
    unsigned number;                 /**< Of that volume. */
    char target[ACTION_TARGET_SIZE]; /**< "r0" or "r0/1", as drbdadm wants it. */
    char fault[VOLUME_FAULT_SIZE];   /**< The first error, or "". */
    uint64_t former_size;            /**< Of the volume before a resize, in octets. */
    const struct lyd_node *winner;   /**< The node whose data discard-my-data takes, or NULL. */

    /* Valid until the action first waits; action_look() sets them again. */
    struct volume_runtime *runtime;
    struct drbd_resource *resource; /**< In the table; NULL: the resource is down. */
    struct drbd_device *device;     /**< In the table; NULL: no such device. */
};

/* action.c */

/** Begin a call. @param run Called when it has the turn, and the state of DRBD is known. */
void action_begin(struct backend *backend, struct backend_call *call,
                  void (*run)(struct action *action));

/** Look the action's resource and volume up in the table. */
void action_look(struct action *action);

/** Answer the call, and free the action. */
void action_end(struct action *action, enum outcome outcome);

/** End an action with a refusal. */
void action_refuse(struct action *action, enum error_tag tag, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/** Whether its resource, and its volume, are up. If not, the action has ended with a refusal. */
bool action_is_up(struct action *action);

/** The present size of a volume in octets, or 0. The table's figure may be old. */
uint64_t action_read_size(const struct lyd_node *place);

/** A leaf of the action's input, or NULL. */
const char *action_input(const struct action *action, const char *leaf);

/** End an action with the result of volume_reconcile() or volume_move(); a volume_callback. */
void action_answer(void *action, const char *name, const char *fault);

/** Reconcile the action's resource, and end. */
void action_reconcile(struct action *action);

/** Run commands, and end. @param then Called in place of the end if they succeed; or NULL. */
void action_run(struct action *action, struct command_queue *commands,
                void (*then)(struct action *action));

/**
 * End an action when the state shows its effect, or fail it after some seconds.
 * @param shown Called repeatedly, after action_look(). With false, it writes action->fault;
 *        an empty fault at the time limit is a success.
 */
void action_await(struct action *action, unsigned seconds, bool (*shown)(struct action *action));

/** Cancel an order of this kind, and reconcile. @param otherwise Called without such an order. */
void action_take_back(struct action *action, enum volume_order kind,
                      void (*otherwise)(struct action *action));

/** Give an order, and reconcile. */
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
 * The bitmap slots for new metadata of a volume, so that nodes can be added later.
 * @param node The configuration of the volume.
 * @param is_new The volume has no size yet that its disk must keep room for.
 * @return 0 if there is no room to spare: DRBD then makes one slot for each peer.
 */
unsigned action_spare_slots(const struct action *action, const struct lyd_node *node, bool is_new);

void action_create_metadata(struct action *action);
void action_convert_metadata(struct action *action);
void action_attach(struct action *action);

#endif
