#include "backends/compute/effects.h"

#include "backends/compute/compute.h"

static void translate(struct preview *preview, const struct lyd_node *top,
                      const struct lyd_node *reply)
{
    if (leaf_is(reply, "controller", "restart"))
        preview_add(preview, EFFECT_RESTART, false, top, "slurmctld will restart. Jobs go on.");
    CHILDREN(reply, "lost", lost)
        preview_add(preview, EFFECT_OTHER, false, top, "A change by scontrol will end: %s.",
                    lyd_get_value(lost));
}

const struct preview_part compute_effects = {
    .path = COMPUTE_TOP,
    .operation = "/noria-compute:preview-pool",
    .translate = translate,
};
