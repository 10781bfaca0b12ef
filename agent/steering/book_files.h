/*
 * Stores the order book, at a cost that does not grow with the book.
 *
 * The file "group-orders-recent" has the pages that have changed lately. When those are many, and
 * at a stop, the whole book goes into the file "group-orders". A start merges both files, which
 * gives the same book in any sequence. Core thread.
 */
#ifndef NORIA_STEERING_BOOK_FILES_H
#define NORIA_STEERING_BOOK_FILES_H

#include "agent/steering/order_book.h"
#include "base/state_file.h"

struct book_files;

/**
 * Read the files into an empty book. An unreadable file is logged, and is no error.
 * @param book Borrowed until book_files_close().
 */
[[nodiscard]] struct book_files *book_files_open(struct order_book *book, uv_loop_t *loop,
                                                 const char *folder);

/** Note that a page has changed. It is stored soon. */
void book_files_note(struct book_files *files, const struct order_page *page);

/** Note that the book has lost pages. */
void book_files_note_all(struct book_files *files);

/** Store the changed pages at once, and call the waiter as state_file_store() does. */
void book_files_store(struct book_files *files, struct state_file_waiter *waiter);

/** Store all, call the waiters, and free `files`. */
void book_files_close(struct book_files *files);

#endif
