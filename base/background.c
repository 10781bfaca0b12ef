#include "base/background.h"

#include <linux/sched.h>
#include <linux/sched/types.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * The time slice of a background thread, in nanoseconds. From Linux 6.12 on, a waking thread
 * immediately preempts a thread with a longer slice than its own. Otherwise it waits for the end of
 * the slice, which at 3 ms is more than a commit takes. Older kernels ignore this setting.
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
