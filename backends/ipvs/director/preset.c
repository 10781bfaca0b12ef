#include "backends/ipvs/director/preset.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/sysctl.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/settings.h"
#include "base/namespace.h"
#include "privilege/privilege.h"

#define MARK_SIZE 96

/*
 * Get the path of the file that records that this director's default sysctl values have been set.
 */

static void path_of(const struct ipvs_engine *engine, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/preset.%s", engine->backend->agent->options.run_dir, engine->name);
}

/*
 * Build a string that identifies this IPVS instance among all others since boot. It has the
 * namespace's cookie, its inode, and the netlink family's number, which changes when the module is
 * reloaded. Before Linux 5.14 a namespace has no cookie, so only the inode identifies it.
 */
static void make_mark(const struct ipvs_engine *engine, char mark[MARK_SIZE])
{
    uint64_t cookie = 0;
    struct namespace_id id = {0};
    socklen_t size = sizeof cookie;
    getsockopt(engine->sock->fd, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &size);
    namespace_find(engine->path, &id);
    snprintf(mark, MARK_SIZE, "%" PRIu64 " %ju %d\n", cookie, (uintmax_t)id.inode,
             engine->sock->family);
}

/*
 * Return whether the file begins with `mark`. If so, set a bit in `presets` for each parameter that
 * the file lists.
 */
static bool read_mark(const char *path, const char *mark, unsigned *presets)
{
    char text[MARK_SIZE] = "";
    AUTO_FCLOSE FILE *file = fopen(path, "re");
    bool same = file && fgets(text, sizeof text, file) && strcmp(text, mark) == 0;
    while (same && fgets(text, sizeof text, file)) {
        text[strcspn(text, "\n")] = '\0';
        for (size_t i = 0; i < IPVS_PARAMETERS; i++)
            if (strcmp(text, ipvs_parameters[i].name) == 0)
                *presets |= 1U << i;
    }
    return same;
}

static void write_mark(const char *path, const char *mark, unsigned presets)
{
    FILE *file = fopen(path, "we");
    bool written = file && fputs(mark, file) >= 0;
    for (size_t i = 0; i < IPVS_PARAMETERS && written; i++)
        if (presets & 1U << i)
            written = fprintf(file, "%s\n", ipvs_parameters[i].name) > 0;
    if (!file || fclose(file) != 0 || !written)
        log_warning(AREA_IPVS,
                    "cannot write %s: %s; the next start sets the kernel's parameters again", path,
                    strerrordesc_np(errno));
}

/* Setting the parameters. */

/*
 * Return whether the agent may set a sysctl to its own default (preset). It may if the sysctl is
 * not configured, and still has the kernel's default value.
 */
static bool is_free(const struct ipvs_settings *held, const struct ipvs_settings *configured,
                    size_t parameter)
{
    const struct ipvs_parameter *one = &ipvs_parameters[parameter];
    return one->preset && held->parameters[parameter] && !configured->parameters[parameter] &&
           strcmp(held->parameters[parameter], one->standard) == 0;
}

static void log_result(const struct ipvs_engine *engine, const struct ipvs_parameter *one,
                       int error)
{
    if (error)
        log_warning(
            AREA_IPVS,
            "director %s: %s stays %s, so %s: %s. Let noriad write to /proc/sys, or set the "
            "parameter by sysctl(8)",
            engine->name, one->name, one->standard, one->without, strerrordesc_np(error));
    else
        log_notice(AREA_IPVS, "director %s: %s is set to %s, as nobody has set it; else %s",
                   engine->name, one->name, one->preset, one->without);
}

/* Set one sysctl to the agent's default value, and return whether that worked. */
static bool set(struct ipvs_engine *engine, const struct ipvs_settings *held, size_t parameter)
{
    const struct ipvs_parameter *one = &ipvs_parameters[parameter];
    struct ipvs_settings from = {0}, to = {0};
    size_t failed;
    char preset[16];
    snprintf(preset, sizeof preset, "%s", one->preset);
    from.parameters[parameter] = held->parameters[parameter];
    to.parameters[parameter] = preset;
    int error = ipvs_sysctl_write(engine->path, &from, &to, false, &failed);
    log_result(engine, one, error);
    ipvs_tuning_look(engine);
    return !error;
}

/*
 * Set the agent's default value for each sysctl that nobody else has set, and set its bit in
 * `presets`. Return false if any has failed.
 */
static bool set_all(struct ipvs_engine *engine, unsigned *presets)
{
    CLEANUP(ipvs_settings_clear) struct ipvs_settings held = {0}, configured = {0};
    const bool known = !ipvs_sysctl_read(engine->path, &held);
    bool complete = known;
    ipvs_tuning_configured(engine, &configured);
    for (size_t i = 0; i < IPVS_PARAMETERS && known; i++) {
        if (!is_free(&held, &configured, i))
            continue;
        if (set(engine, &held, i))
            *presets |= 1U << i;
        else
            complete = false;
    }
    return complete;
}

void ipvs_preset(struct ipvs_engine *engine)
{
    char path[PATH_MAX], mark[MARK_SIZE];
    unsigned presets = 0;
    if (engine->preset || !engine->sock)
        return;
    engine->preset = true;
    path_of(engine, path);
    make_mark(engine, mark);
    /*
     * After a failure the record file is not written, so that the agent's next start tries again.
     */
    if (!read_mark(path, mark, &presets) && set_all(engine, &presets))
        write_mark(path, mark, presets);
    atomic_store(&engine->presets, presets);
}

void ipvs_preset_resume(struct ipvs_engine *engine, const struct director_setup *before,
                        const struct director_setup *after)
{
    char path[PATH_MAX], mark[MARK_SIZE];
    struct ipvs_settings old = {0}, new = {0}, held = {0};
    unsigned presets = atomic_load(&engine->presets), resumed = presets;
    if (!engine->preset || !before->director || !engine->sock)
        return;
    ipvs_settings_desired(before, &old);
    ipvs_settings_desired(after, &new);
    if (!ipvs_sysctl_read(engine->path, &held))
        for (size_t i = 0; i < IPVS_PARAMETERS; i++)
            if (old.parameters[i] && is_free(&held, &new, i) && set(engine, &held, i))
                resumed |= 1U << i;
    ipvs_settings_clear(&old);
    ipvs_settings_clear(&new);
    ipvs_settings_clear(&held);
    if (resumed == presets)
        return;
    atomic_store(&engine->presets, resumed);
    path_of(engine, path);
    make_mark(engine, mark);
    write_mark(path, mark, resumed);
}

/* Moving persistent clients during a drain. */

static void write_untie(struct ipvs_engine *engine, bool on)
{
    const struct privilege_sysctl sysctl = {.name = "vs/expire_quiescent_template",
                                            .value = on ? "1" : "0"};
    size_t failed;
    if (privilege_write_sysctls(engine->path, &sysctl, 1, false, &failed))
        log_warning(AREA_IPVS, "director %s: cannot set " IPVS_UNTIE_PARAMETER " to %s: %s",
                    engine->name, sysctl.value, strerrordesc_np(errno));
    else
        log_notice(AREA_IPVS, "director %s: " IPVS_UNTIE_PARAMETER " is %s", engine->name,
                   on ? "1, so that persistent clients leave a draining real server" : "0 again");
    ipvs_tuning_look(engine);
}

void ipvs_preset_untie(struct ipvs_engine *engine, bool wanted)
{
    char path[PATH_MAX], mark[MARK_SIZE];
    unsigned unused = 0;
    if (!engine->sock)
        return;
    const struct director_setup setup =
        connection_sync_setup(engine->backend->schema, engine->directors->running, engine->name);
    const bool configured = connection_sync_parameter(&setup, IPVS_UNTIE_PARAMETER);
    snprintf(path, sizeof path, "%s/untie.%s", engine->backend->agent->options.run_dir,
             engine->name);
    make_mark(engine, mark);
    const bool was_on = atomic_load(&engine->unties_for_drain) || read_mark(path, mark, &unused);
    if (wanted && !configured && !was_on)
        ipvs_tuning_look(engine);
    const bool on = wanted && !configured && (was_on || !atomic_load(&engine->unties));
    atomic_store(&engine->unties_for_drain, on);
    if (on == was_on)
        return;
    if (on)
        write_mark(path, mark, 0);
    if (!configured)
        write_untie(engine, on);
    if (!on)
        unlink(path);
}
