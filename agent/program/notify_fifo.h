/*
 * The operator's FIFOs that get a line for each change, and the programs that read them. A YANG
 * list with the leaves path, user and script configures them.
 *
 * A missing FIFO is created, and is not removed at the end. Writing never blocks, so a reader that
 * does not keep up loses lines. Core thread.
 */
#ifndef NORIA_PROGRAM_NOTIFY_FIFO_H
#define NORIA_PROGRAM_NOTIFY_FIFO_H

#include "agent/datastore/snapshot.h"

struct backend;
struct log_area;
struct notify_fifos;

/** A backend's list of FIFOs. It must be static. */
struct notify_fifo_list {
    const char *path; /**< The schema path of the YANG list. */
    struct log_area *area;
};

/**
 * At the agent's start, open the FIFOs and start their readers. A FIFO that cannot be opened now is
 * tried again with each line.
 * @param[out] fifos To be freed with notify_fifos_free().
 */
void notify_fifos_open(const struct backend *backend, const struct notify_fifo_list *list,
                       const struct snapshot *running, struct notify_fifos **fifos);

/**
 * Open the FIFOs that the changes lead to. Their readers do not start yet.
 * @param[out] planned Unchanged if the list does not change. Free it with notify_fifos_free().
 * @return REFUSED, with the path in `err`, if a FIFO cannot be created or opened.
 */
enum outcome notify_fifos_plan(const struct backend *backend, const struct notify_fifo_list *list,
                               const struct change_set *changes, struct notify_fifos **planned,
                               struct error *err);

/**
 * Exchange the current FIFOs with the planned ones, if there are any. The old readers end, and the
 * new ones start. A second call reverts the first.
 */
void notify_fifos_swap(struct notify_fifos **current, struct notify_fifos **planned);

/** Write a line to all FIFOs, and add its newline. `fifos` may be NULL. */
void notify_fifos_write(struct notify_fifos *fifos, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** End the readers, and close the FIFOs. `fifos` may be NULL. */
void notify_fifos_free(struct notify_fifos *fifos);

#endif
