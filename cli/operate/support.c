/*
 * noria support: write everything that a support engineer needs into one archive, without secrets.
 *
 * Most files in the archive are the output of other noria commands. Passwords, keys and SNMP
 * community names are left out of the agent's data, and are masked wherever else they appear.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup_tree.h"
#include "cli/grammar/change.h"
#include "cli/operate/archive.h"
#include "cli/operate/operate.h"
#include "cli/operate/secrets.h"
#include "cli/terminal.h"
#include "distribution.h"

/*
 * The noria commands whose output goes into the archive. 'log' comes last, because it subscribes
 * the session to events.
 */
static const struct {
    const char *file;
    const char *words[4];
} commands[] = {
    {"status", {"status"}},   {"configuration", {"config"}},
    {"alarms", {"alarms"}},   {"servers", {"servers"}},
    {"vrrp", {"vrrp"}},       {"volumes", {"volumes"}},
    {"cluster", {"cluster"}}, {"history", {"history"}},
    {"changes", {"compare"}}, {"events", {"log", "--since", "7d"}},
};

/* The local programs whose output goes into the archive. */
static const struct {
    const char *file;
    const char *words[12];
} programs[] = {
    {"journal",
     {"journalctl", "-u", "noriad", "-u", "noria-commands", "-n", "20000", "--no-pager", "-o",
      "short-iso"}},
    {"kernel", {"uname", "-a"}},
    {"system", {"cat", "/etc/os-release"}},
    {"packages",
     {NORIA_QUERY_PROGRAM, NORIA_QUERY_OPTION, "noria*", "libyang*", "libnetconf2*",
      NORIA_PACKAGE_KEEPALIVED, NORIA_PACKAGE_DRBD, NORIA_PACKAGE_PACEMAKER}},
    {"addresses", {"ip", "-d", "address"}},
    {"routes", {"ip", "route", "show", "table", "all"}},
    /* Read /proc rather than run ipvsadm, which would load the kernel module. */
    {"ipvs", {"cat", "/proc/net/ip_vs", "/proc/net/ip_vs_stats"}},
    {"settings", {"sysctl", "net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding", "net.ipv4.vs"}},
};

struct support {
    struct session *session;
    struct archive *archive;
    struct secrets secrets;
};

/* Add the contents of an in-memory file to the archive, with all secrets masked. */
static bool add_file(struct support *support, const char *name, int fd)
{
    off_t size = lseek(fd, 0, SEEK_END);
    AUTO_FREE char *text = size < 0 ? NULL : malloc((size_t)size + 1);
    size_t done = 0;
    ssize_t got = 1;
    while (text && done < (size_t)size && got > 0) {
        got = pread(fd, text + done, (size_t)size - done, (off_t)done);
        done += got > 0 ? (size_t)got : 0;
    }
    if (text) {
        text[done] = '\0';
        /* Replace NUL bytes, which would stop the search for secrets early. */
        for (size_t i = 0; i < done; i++)
            text[i] = text[i] ? text[i] : '?';
        secrets_blot(&support->secrets, text);
    }
    return text && archive_add(support->archive, name, text, done);
}

/* Run a noria command in this process, with its output redirected to fd. */
static void run_command(struct support *support, const char *const *words, int fd)
{
    char *argv[5] = {NULL};
    int argc = 0;
    AUTO_CLOSE const int out = dup(STDOUT_FILENO), err = dup(STDERR_FILENO);
    const struct command *command = command_find(words[0]);
    for (; argc < 4 && words[argc]; argc++)
        argv[argc] = (char *)words[argc];
    if (out >= 0 && err >= 0 && command) {
        fflush(stdout);
        dup2(fd, STDOUT_FILENO);
        dup2(fd, STDERR_FILENO);
        terminal_begin(); /* Output goes to a file, so turn off colours and truncation. */
        command->run(support->session, argc, argv);
        fflush(stdout);
        dup2(out, STDOUT_FILENO);
        dup2(err, STDERR_FILENO);
        terminal_begin();
    }
}

static bool add_output(struct support *support, const char *name, const char *const *words,
                       bool program)
{
    AUTO_CLOSE const int fd = memfd_create(name, MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (fd < 0)
        return false;
    if (!program)
        run_command(support, words, fd);
    else if (!archive_run(words, -1, fd) && errno)
        dprintf(fd, "%s: %s\n", words[0], strerror(errno));
    return add_file(support, name, fd);
}

/*
 * Add all of the agent's data as state.json, without the secrets. Also collect those secrets, to
 * mask them in the other files.
 */
static bool add_state(struct support *support, struct error *err)
{
    AUTO_TREE struct lyd_node *data = NULL;
    AUTO_FREE char *json = NULL;
    if (!session_schema(support->session, err) ||
        session_get(support->session, NULL, &data, err) != DONE)
        return false;
    secrets_collect(&support->secrets, data);
    change_drop_secrets(&data);
    if (lyd_print_mem(&json, data, LYD_JSON, LYD_PRINT_WITHSIBLINGS) || !json)
        return true; /* The other files are still useful. */
    secrets_blot(&support->secrets, json);
    return archive_add(support->archive, "state.json", json, strlen(json));
}

static bool gather(struct support *support, struct error *err)
{
    bool here = session_is_local(support->session);
    static const char version[] = "noria " NORIA_VERSION "\n";
    bool added = add_state(support, err) &&
                 archive_add(support->archive, "version", version, sizeof(version) - 1);
    for (size_t i = 0; added && here && i < COUNT(programs); i++)
        added = add_output(support, programs[i].file, programs[i].words, true);
    for (size_t i = 0; added && i < COUNT(commands); i++)
        added = add_output(support, commands[i].file, commands[i].words, false);
    return added;
}

enum status operate_support(struct session *session, int argc, char **argv)
{
    terminal.secrets = false; /* ignore --show-secrets: other people read the archive */
    char folder[64], path[80];
    struct tm tm;
    time_t now = time(NULL);
    struct error err = {0};
    if (!gmtime_r(&now, &tm) ||
        !strftime(folder, sizeof(folder), "noria-support-%Y%m%d-%H%M%S", &tm))
        return STATUS_UNKNOWN;
    snprintf(path, sizeof(path), "%s.tar.gz", folder);
    const char *file = argc > 1 ? argv[1] : path;
    struct support support = {.session = session, .archive = archive_new(folder)};
    bool done = support.archive && gather(&support, &err) && archive_write(support.archive, file);
    if (!done && err.outcome == DONE)
        fail(&err, TAG_OPERATION_FAILED, NULL, "Cannot write %s: %s.", file, strerror(errno));
    archive_free(support.archive);
    secrets_clear(&support.secrets);
    if (!done)
        return command_failed(&err);
    terminal_print(PLAIN,
                   "%s has what is needed to help you. It has no passwords and keys, but names and "
                   "addresses.\n",
                   file);
    return STATUS_WELL;
}
