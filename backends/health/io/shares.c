#include "backends/health/io/shares.h"

void *health_shares_get(struct health_shares *shares, const struct checker *checker,
                        struct health_poller *poller, uv_loop_t *loop)
{
    size_t i = 0;
    if (!checker->begin)
        return NULL;
    while (shares->shares[i].checker && shares->shares[i].checker != checker)
        i++;
    if (!shares->shares[i].checker) {
        shares->shares[i].checker = checker;
        shares->shares[i].data = checker->begin(poller, loop);
    }
    return shares->shares[i].data;
}

void health_shares_end(struct health_shares *shares)
{
    for (size_t i = 0; i < HEALTH_CHECKERS_MAX && shares->shares[i].checker; i++)
        shares->shares[i].checker->end(shares->shares[i].data);
    *shares = (struct health_shares){0};
}
