#include "backends/ipvs/filter/kernel.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "backends/ipvs/filter/listing.h"
#include "backends/ipvs/filter/nftnl.h"
#include "backends/ipvs/kernel/area.h"
#include "privilege/privilege.h"

#define CONNTRACK "vs/conntrack"

/* Test nftables with a dry run in the agent's own namespace. Return 0 or an errno. */
static int probe(void)
{
    struct filter_batch batch = {0};
    uint32_t failed;
    const int handle = privilege_open_filter(NULL);
    if (handle < 0)
        return errno;
    filter_batch_remove(&batch);
    filter_batch_probe(&batch);
    int error = batch.failed ? ENOMEM : 0;
    if (!error && privilege_change_filter(handle, batch.data, batch.size, true, &failed))
        error = errno;
    filter_batch_clear(&batch);
    close(handle);
    return error;
}

bool filter_is_supported(char reason[FILTER_REASON_SIZE])
{
    static bool supported;
    char missing[FILTER_REASON_SIZE - 32];
    if (supported)
        return true;
    if (!filter_open_library(missing, sizeof missing)) {
        snprintf(reason, FILTER_REASON_SIZE, "libnftnl is missing: %s", missing);
        return false;
    }
    const int error = probe();
    if (error == EPROTONOSUPPORT || error == EAFNOSUPPORT || error == EOPNOTSUPP ||
        error == ENOENT) {
        snprintf(reason, FILTER_REASON_SIZE,
                 "this kernel has no nftables for IP: boot one with CONFIG_NF_TABLES_INET");
        return false;
    }
    supported = true; /* any other error recurs, and is reported, when rules are written */
    return true;
}

static const char *advice(int error)
{
    if (error == ENOENT || error == EOPNOTSUPP)
        return "; it needs the modules nft_ct, nft_limit, nft_connlimit, nft_masq, nft_nat and "
               "nft_chain_nat, of Linux 5.12 or later";
    return error == EPERM ? "; another program may own the table" : "";
}

bool filter_send(int handle, struct filter_batch *batch, char reason[FILTER_REASON_SIZE])
{
    char subject[FILTER_SUBJECT_SIZE];
    uint32_t failed = 0;
    int error = batch->failed ? ENOMEM : 0;
    log_debug(AREA_IPVS, "nftables: a batch of %u messages", batch->count);
    if (!error && privilege_change_filter(handle, batch->data, batch->size, false, &failed))
        error = errno;
    if (error)
        snprintf(reason, FILTER_REASON_SIZE, "the kernel does not take %s (%s)%s",
                 filter_subject(batch, failed, subject), strerrordesc_np(error), advice(error));
    filter_batch_clear(batch);
    return !error;
}

bool filter_read_conntrack(const char *path, bool *on, char reason[FILTER_REASON_SIZE])
{
    char value = '0';
    AUTO_CLOSE int fd = -1;
    int error = privilege_open_sysctls(path, &(struct privilege_sysctl){.name = CONNTRACK}, 1, &fd)
                    ? errno
                    : 0;
    if (!error && fd >= 0 && read(fd, &value, 1) < 0)
        error = errno;
    if (error)
        snprintf(reason, FILTER_REASON_SIZE, "net.ipv4.vs.conntrack cannot be read (%s)",
                 strerrordesc_np(error));
    else if (fd < 0)
        snprintf(reason, FILTER_REASON_SIZE,
                 "the kernel has no net.ipv4.vs.conntrack: it needs the module ip_vs, built with "
                 "CONFIG_IP_VS_NFCT");
    *on = value != '0';
    return !error && fd >= 0;
}

bool filter_set_conntrack(const char *path, bool on, char reason[FILTER_REASON_SIZE])
{
    const struct privilege_sysctl sysctl = {.name = CONNTRACK, .value = on ? "1" : "0"};
    size_t failed;
    if (!privilege_write_sysctls(path, &sysctl, 1, false, &failed))
        return true;
    snprintf(reason, FILTER_REASON_SIZE,
             "net.ipv4.vs.conntrack cannot be set (%s): let noriad write to /proc/sys",
             strerrordesc_np(errno));
    return false;
}
