/*
 * A progress indicator on standard error, such as "Committing: 4 s". It appears after one second,
 * only on a terminal, and is erased when the work ends.
 *
 * The main thread calls these functions, and a separate thread writes the line. Nothing else may
 * write to the terminal between progress_begin() and progress_end().
 */
#ifndef NORIA_CLIENT_PROGRESS_H
#define NORIA_CLIENT_PROGRESS_H

/**
 * Set the label of the progress indicator, and restart its count of seconds.
 * @param work A constant string, or NULL to show no indicator.
 */
void progress_name(const char *work);

/** Start the progress indicator before a step that may take long. */
void progress_begin(void);

/** Stop the progress indicator and erase its line. */
void progress_end(void);

/** Sleep between two looks at the agent's state, and show the progress indicator meanwhile. */
void progress_pause(unsigned microseconds);

#endif
