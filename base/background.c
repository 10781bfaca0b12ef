#include "base/background.h"

#include <linux/sched.h>
#include <linux/sched/types.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * The time slice of a background thread, in nanoseconds. It is long so that other threads preempt
 * it: from Linux 6.12 on, a waking thread immediately preempts a thread that has a longer slice.
 * With equal slices, the waking thread would wait up to 3 ms, which is longer than a commit takes.
 * Older kernels ignore this setting.
 */
#define PIECE 20000000

void background_enter(enum background share)
{
    struct sched_attr wish = {.size = sizeof(wish),
                              .sched_policy = SCHED_BATCH,
                              .sched_nice = share,
                              .sched_runtime = PIECE};
    syscall(SYS_sched_setattr, 0, &wish, 0); /* This affects only the calling thread. */
}
