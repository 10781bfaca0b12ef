/*
 * A "load" is a server's share of the new clients, divided by its full share.
 */
#include "agent/steering/slow_start.h"

#include <math.h>

#include "base/alloc.h"
#include "base/cleanup.h"

constexpr unsigned EARLY_STEPS = (STEERING_RAMP_STEPS + 2) / 3; /* They cover the first third. */
constexpr double EARLY_LOAD = 0.5;                              /* The first law. */
constexpr double MOST_LOAD = 2;                                 /* The second law. */
constexpr double CALM_LOAD = 1.7; /* Above this load of the warm servers, the cold ones hurry. */
constexpr double TOLERANCE = 0.05;
constexpr double EPSILON = 1e-9;
constexpr uint32_t LONGEST_RUN = 16; /* Rounds of wrr that may pass over a warm server. */
constexpr uint32_t HEAVIEST = 100'000'000;

/* The load of each step. The step 0 stands for the warm servers. */
struct loads {
    double of[STEERING_RAMP_STEPS + 1];
    double weights[STEERING_RAMP_STEPS + 1]; /* The sums of the servers' weights. */
    double total;
    double most; /* The highest load that the laws allow a warm server. */
};

bool slow_start_is_running(const struct farm *farm)
{
    bool is_cold = false;
    for (const struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++) {
        /* The floor keeps this failed server. It must not get a cold server's clients. */
        if (at->is_kept)
            return false;
        is_cold |= at->weight && at->verdict.ramp_step;
    }
    return is_cold;
}

/* Put the cold servers `lead` steps ahead, up to the limits. Return the rest, as the warm load. */
static double share_out(struct loads *loads, unsigned lead, double early, double late)
{
    double rest = loads->total;
    for (unsigned step = 1; step <= STEERING_RAMP_STEPS; step++) {
        loads->of[step] =
            fmin((step + lead - 0.5) / STEERING_RAMP_STEPS, step <= EARLY_STEPS ? early : late);
        rest -= loads->of[step] * loads->weights[step];
    }
    return loads->of[0] = rest / loads->weights[0];
}

/* @param before The load that the warm servers had before. */
static void find_loads(struct loads *loads, double before)
{
    const double calm = fmax(CALM_LOAD, before);
    double early = 0;
    loads->most = fmax(MOST_LOAD, before) + EPSILON;
    for (unsigned lead = 0; lead < STEERING_RAMP_STEPS; lead++)
        if (share_out(loads, lead, EARLY_LOAD - TOLERANCE, 1 - TOLERANCE) <= calm)
            return;
    if (loads->of[0] <= loads->most ||
        share_out(loads, STEERING_RAMP_STEPS, EARLY_LOAD, 1) <= loads->most)
        return;
    for (unsigned step = 1; step <= EARLY_STEPS; step++)
        early += loads->weights[step];
    share_out(loads, STEERING_RAMP_STEPS,
              EARLY_LOAD + (loads->of[0] - calm) * loads->weights[0] / early, 1);
}

/* What one server should get. */
struct goal {
    double full, load; /* The server's full share, and the wanted load. */
    double limit;      /* The highest load that the rounding may give it. */
    bool is_cold;
};

static struct goal find_goal(const struct loads *loads, uint32_t weight, unsigned step)
{
    const double load = loads->of[step];
    const double law = !step ? loads->most : step <= EARLY_STEPS ? EARLY_LOAD : 1;
    return (struct goal){weight / loads->total, load, fmax(law, load * (1 + TOLERANCE / 2)), step};
}

/*
 * Set whole weights on a scale, and return whether they will do. Each cycle of wrr begins with the
 * heaviest servers alone. So a cold server's load may be coarse where the cycle would be too long.
 */
static bool try_scale(struct farm *farm, const struct goal goals[], double scale)
{
    double sum = 0, heaviest = 0, lightest = HEAVIEST;
    for (size_t i = 0; i < farm->count; i++) {
        if (!farm->servers[i].weight)
            continue;
        const double weight = fmax(1, round(goals[i].full * goals[i].load * scale));
        farm->servers[i].weight = (uint32_t)weight;
        sum += weight;
        heaviest = fmax(heaviest, weight);
        lightest = goals[i].is_cold ? lightest : fmin(lightest, weight);
    }
    for (size_t i = 0; i < farm->count; i++) {
        const struct goal *goal = &goals[i];
        if (!farm->servers[i].weight)
            continue;
        const double load = farm->servers[i].weight / sum / goal->full;
        const bool is_near = fabs(load - goal->load) <= TOLERANCE * fmax(1, goal->load) + EPSILON;
        if (load > goal->limit + EPSILON ||
            !(is_near || (goal->is_cold && heaviest - lightest >= LONGEST_RUN)))
            return false;
    }
    return true;
}

void slow_start_weigh(struct farm *farm, uint64_t *carriers, uint32_t shown[])
{
    AUTO_FREE struct goal *goals = xcalloc(farm->count, sizeof *goals);
    struct loads loads = {.of = {1}, .most = MOST_LOAD};
    double largest = EPSILON;
    for (const struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++) {
        loads.weights[at->verdict.ramp_step] += at->weight;
        loads.total += at->weight;
    }
    /* Without a warm server, one cold server could only be spared at the cost of another. */
    const bool spares = loads.weights[0] > 0 && slow_start_is_running(farm);
    *carriers = (uint64_t)fmax((double)*carriers, spares ? loads.weights[0] : loads.total);
    if (spares)
        find_loads(&loads, loads.total / (double)*carriers);
    for (size_t i = 0; i < farm->count; i++) {
        const struct farm_server *at = &farm->servers[i];
        if (at->weight)
            goals[i] = find_goal(&loads, at->weight, spares ? at->verdict.ramp_step : 0);
        largest = fmax(largest, goals[i].full * goals[i].load);
        shown[i] = (uint32_t)ceil(at->weight * fmin(goals[i].load, 1) - EPSILON);
    }
    for (uint32_t top = 1; top < HEAVIEST; top += 1 + top / 64)
        if (try_scale(farm, goals, top / largest))
            return;
}
