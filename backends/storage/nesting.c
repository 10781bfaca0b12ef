#include "backends/storage/nesting.h"

#include <string.h>

#include "base/string_match.h"

bool nesting_is_below(const char *inner, const char *outer)
{
    const char *rest = after_prefix(inner, outer);
    return *outer && rest && *rest == '/';
}

/* The kernel lists the mounts in the order in which they were made. */
const struct kernel_mount *nesting_find_cover(const struct kernel_view *view,
                                              const struct kernel_mount *mount)
{
    for (const struct kernel_mount *at = mount; mount && at < view->mounts + view->mount_count;
         at++)
        if (nesting_is_below(mount->point, at->point))
            return at;
    return NULL;
}

static void move_step(struct storage_plan *plan, size_t from, size_t to)
{
    const struct storage_step step = plan->steps[from];
    memmove(&plan->steps[to + 1], &plan->steps[to], (from - to) * sizeof(step));
    plan->steps[to] = step;
}

/* Return whether `step` must run before `earlier`, which stands before it in the plan. */
static bool must_precede(const struct storage_step *step, const struct storage_step *earlier,
                         const struct kernel_view *view)
{
    if (step->verb != earlier->verb)
        return false;
    if (step->verb == STORAGE_MOUNT)
        return nesting_is_below(earlier->volume->mount_point, step->volume->mount_point);
    return step->verb == STORAGE_UNMOUNT &&
           (nesting_is_below(step->mount_point, earlier->mount_point) ||
            nesting_is_below(earlier->mount_point, step->mount_point)) &&
           kernel_mount_at(view, step->mount_point) > kernel_mount_at(view, earlier->mount_point);
}

/* A step moves together with the earlier steps of its volume, which prepare it. */
void nesting_order_steps(struct storage_plan *plan, const struct kernel_view *view)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct storage_volume *volume = plan->steps[i].volume;
        size_t to = 0;
        while (to < i && !must_precede(&plan->steps[i], &plan->steps[to], view))
            to++;
        for (size_t from = to + 1; from <= i; from++)
            if (plan->steps[from].volume == volume)
                move_step(plan, from, to++);
    }
}
