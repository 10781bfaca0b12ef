/*
 * A line on standard error that shows that long work goes on: "Committing: 4 s". It appears after a
 * second, only at a terminal, and is erased when the work ends.
 *
 * The main thread calls these; a thread of its own writes the line. Nothing else may write to the
 * terminal between progress_begin() and progress_end().
 */
#ifndef NORIA_CLIENT_PROGRESS_H
#define NORIA_CLIENT_PROGRESS_H

/** Say what the command does from now on. @param work A constant text; NULL: nothing is shown. */
void progress_name(const char *work);

/** A step of that work begins, which may take long. */
void progress_begin(void);

/** The step has ended. */
void progress_end(void);

#endif
