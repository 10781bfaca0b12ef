/*
 * Lower the scheduling priority of background threads. They get less CPU time under contention, and
 * other threads need not wait for them.
 */
#ifndef NORIA_BACKGROUND_H
#define NORIA_BACKGROUND_H

/**
 * The nice(2) values of background threads. The CPU shares below are relative to a thread of normal
 * priority, such as one that handles a commit.
 */
enum background {
    BACKGROUND_ANSWERS = 5, /**< A third of the CPU share, for work that somebody waits for. */
    BACKGROUND_WORK = 10,   /**< A tenth of the CPU share. */
};

/**
 * Make the calling thread a background thread. If the kernel refuses, the thread simply keeps its
 * normal priority.
 */
void background_enter(enum background share);

#endif
