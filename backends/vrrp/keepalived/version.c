/*
 * keepalived -v
 */
#include "backends/vrrp/keepalived/version.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/vrrp/model/files.h"
#include "base/alloc.h"
#include "distribution.h"

/* It answers in hundredths of a second. */
#define TIMEOUT_MS 10000

/* What is kept of its answer. */
#define ERRORS_MAX 2047

static bool is_new_enough(unsigned major, unsigned minor)
{
    return major > VRRP_VERSION_MAJOR ||
           (major == VRRP_VERSION_MAJOR && minor >= VRRP_VERSION_MINOR);
}

char *vrrp_version_complaint(const char *said)
{
    unsigned major, minor, patch = 0;
    const char *version = strstr(said, "Keepalived v");
    if (!version || sscanf(version, "Keepalived v%u.%u.%u", &major, &minor, &patch) < 2)
        return xstrdup("keepalived does not say its version");
    if (is_new_enough(major, minor))
        return NULL;
    return xformat("keepalived is too old: version %u.%u.%u is installed, and %d.%d or newer "
                   "is needed",
                   major, minor, patch, VRRP_VERSION_MAJOR, VRRP_VERSION_MINOR);
}

const char *vrrp_version_config_id(const char *said)
{
    const char *version = strstr(said, "Keepalived v");
    return version && strverscmp(version, "Keepalived v2.3.2") >= 0 ? VRRP_SINCE_2_3_2
                                                                    : VRRP_BEFORE_2_3_2;
}

char *vrrp_version_judge(const struct program_result *result)
{
    if (result->fault)
        return xformat("keepalived cannot be started: %s%s", strerror(result->error),
                       result->error == ENOENT ? ": install the package " NORIA_PACKAGE_KEEPALIVED
                                               : "");
    if (result->late)
        return xformat("keepalived did not say its version in %d s", TIMEOUT_MS / 1000);
    return vrrp_version_complaint(result->errors.text);
}

struct program *vrrp_version_ask(uv_loop_t *loop,
                                 void (*done)(void *arg, const struct program_result *result),
                                 void *arg)
{
    char *arguments[] = {"keepalived", "-v", NULL};
    const struct program_options options = {.arguments = arguments,
                                            .errors_max = ERRORS_MAX,
                                            .limit_ms = TIMEOUT_MS,
                                            .done = done,
                                            .arg = arg};
    return program_start(loop, &options);
}
