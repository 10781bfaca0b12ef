/*
 * The actions of resources and volumes. Each waits for its resource's turn, judges by the table as
 * it is then, and is answered when the table shows its effect.
 *
 * What could lose data is refused unless the asker says by "confirm" that this is known. The
 * refusal says what would be lost, and where. Core thread.
 */
#ifndef NORIA_VOLUME_ACTION_H
#define NORIA_VOLUME_ACTION_H

#include "backends/volume/volume.h"

/** Room for "r0:peer/1". */
#define ACTION_TARGET_SIZE (2 * DRBD_NAME_SIZE + 8)

/** A call at work. It ends with action_end(), or one of the functions that call that. */
struct action {
    struct volume_waiter waiter; /**< First: a waiter is its action. */
    struct volume_turn turn;
    struct volume *volume;
    struct backend_call *call;
    void (*run)(struct action *action);
    const char *name;                /**< Of the resource. */
    struct snapshot *running;        /**< Of what follows. Owned. */
    const struct lyd_node *node;     /**< The configuration of the resource. */
    const struct lyd_node *place;    /**< Of its volume; NULL: the action is the resource's. */
    unsigned number;                 /**< Of that volume. */
    char target[ACTION_TARGET_SIZE]; /**< "r0" or "r0/1", as drbdadm wants it. */
    char fault[VOLUME_FAULT_SIZE];   /**< What has gone wrong so far, or "". */

    /* Valid until the action first waits; action_look() sets them again. */
    struct volume_item *item;
    struct drbd_resource *resource; /**< As the kernel has it; NULL: it is down. */
    struct drbd_device *device;     /**< Of the volume; NULL: it is not there. */
};

/* action.c */

/** Begin a call. @param run Called when it has the turn, and the state of DRBD is known. */
void action_begin(struct backend *backend, struct backend_call *call,
                  void (*run)(struct action *action));

/** Look its resource and volume up in the table. */
void action_look(struct action *action);

/** Answer the call, and free the action. */
void action_end(struct action *action, enum outcome outcome);

/** End it with a refusal. */
void action_refuse(struct action *action, enum error_tag tag, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/** Whether its resource, and its volume, are up. If not, the action has ended with a refusal. */
bool action_is_up(struct action *action);

/** A leaf of its input, or NULL. */
const char *action_input(const struct action *action, const char *leaf);

/** End it with what came of volume_obey() or volume_move(): a done() of struct volume_asker. */
void action_answer(void *action, const char *name, const char *fault);

/** Bring its resource to what is configured and ordered, and end. */
void action_obey(struct action *action);

/** Run commands, and end. @param then Called in place of the end if they succeed; or NULL. */
void action_run(struct action *action, struct command_queue *commands,
                void (*then)(struct action *action));

/** Take an order back if it is of a kind, and obey. @param otherwise Called if it is not. */
void action_take_back(struct action *action, enum volume_order kind,
                      void (*otherwise)(struct action *action));

/** Give an order, and obey. */
void action_give(struct action *action, enum volume_order kind);

/* action_peers.c */

void action_connect(struct action *action);
void action_discard_my_data(struct action *action);
void action_verify(struct action *action);
void action_invalidate(struct action *action);

/* action_disks.c */

void action_create_metadata(struct action *action);
void action_attach(struct action *action);

#endif
