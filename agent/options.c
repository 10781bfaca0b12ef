/*
 * The command line.
 */
#include "agent/options.h"

#include <getopt.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/backends.h"
#include "base/log.h"
#include "base/string_match.h"
#include "distribution.h"

enum long_only {
    OPTION_YANG_DIRS = 256,
    OPTION_CHECK,
    OPTION_ADOPT,
    OPTION_NULL,
    OPTION_FROM_STARTUP
};

static const struct option long_options[] = {
    {"config", required_argument, NULL, 'c'},
    {"state-dir", required_argument, NULL, 's'},
    {"run-dir", required_argument, NULL, 'r'},
    {"yang-dirs", required_argument, NULL, OPTION_YANG_DIRS},
    {"log-level", required_argument, NULL, 'l'},
    {"debug", required_argument, NULL, 'd'},
    {"from-startup", no_argument, NULL, OPTION_FROM_STARTUP},
    {"check", no_argument, NULL, OPTION_CHECK},
    {"adopt", no_argument, NULL, OPTION_ADOPT},
    {"with-null-backend", optional_argument, NULL, OPTION_NULL},
    {"help", no_argument, NULL, 'h'},
    {"version", no_argument, NULL, 'V'},
    {NULL, 0, NULL, 0},
};

static void print_help(void)
{
    printf("Usage: noriad [OPTION]...\n"
           "Manage this node's virtual servers over NETCONF and SNMP.\n"
           "\n"
           "  -c, --config FILE      configuration to begin with where nothing is stored yet\n"
           "                         (default %s)\n"
           "  -s, --state-dir DIR    where the configuration and the host keys are kept\n"
           "                         (default %s)\n"
           "  -r, --run-dir DIR      where the local socket is made (default %s)\n"
           "      --yang-dirs DIRS   folders with YANG modules, with colons between them\n"
           "      --from-startup     begin with the startup datastore as the running one\n"
           "      --adopt            print what the kernel serves now as configuration and end\n"
           "      --check            validate the configuration file and end\n"
           "  -l, --log-level LEVEL  error, warning, notice (default), info or debug\n"
           "  -d, --debug AREAS      debug lines of some areas alone, with commas between them:\n"
           "                         %s, or all\n"
           "      --with-null-backend[=all]\n"
           "                         offer a backend that changes nothing (for tests); with all,\n"
           "                         virtual servers are its own, too, and reach no kernel\n"
           "  -h, --help             this text\n"
           "  -V, --version          name, version and libraries\n"
           "\n"
           "noriad runs in the foreground and ends on SIGTERM or SIGINT; virtual servers in the\n"
           "kernel go on. See noriad(8).\n",
           NORIA_CONFIG_FILE, NORIA_STATE_DIR, NORIA_RUN_DIR, log_area_names());
}

static void print_version(void)
{
    printf("noriad " NORIA_VERSION " (libyang " NORIA_LIBYANG ", libuv %s)\n", uv_version_string());
}

static bool set_level(const char *name)
{
    static const char *const names[] = {[LOG_LEVEL_ERROR] = "error",
                                        [LOG_LEVEL_WARNING] = "warning",
                                        [LOG_LEVEL_NOTICE] = "notice",
                                        [LOG_LEVEL_INFO] = "info",
                                        [LOG_LEVEL_DEBUG] = "debug"};
    const int level = string_index(name, names, COUNT(names));
    if (level >= 0)
        log_set_level((enum log_level)level);
    else
        fprintf(stderr, "noriad: there is no log level '%s'; see noriad --help\n", name);
    return level >= 0;
}

static bool set_debug(const char *areas)
{
    if (log_set_debug(areas))
        return true;
    fprintf(stderr, "noriad: '%s' names an unknown area; there are: %s\n", areas, log_area_names());
    return false;
}

static bool set_null(const char *which, struct agent_options *options)
{
    options->null_backend = true;
    options->null_stand_ins = which;
    if (!which || !strcmp(which, "all"))
        return true;
    fprintf(stderr, "noriad: --with-null-backend=%s: the one word that it takes is all\n", which);
    return false;
}

/* What is made stays as long as the process. */
static bool make_absolute(const char **path)
{
    if (**path == '/')
        return true;
    AUTO_FREE char *folder = getcwd(NULL, 0);
    if (folder)
        *path = xformat("%s/%s", folder, *path);
    else
        fprintf(stderr, "noriad: cannot find the working folder: name %s by its whole path\n",
                *path);
    return folder;
}

static enum options_next wrong(void)
{
    fprintf(stderr, "noriad: see noriad --help\n");
    return OPTIONS_WRONG;
}

/* Programs of the agent get these folders, and run in another working folder. */
static const char *make_all_absolute(const char *folders)
{
    static char all[4 * PATH_MAX];
    char here[PATH_MAX];
    size_t length = 0;
    if (!getcwd(here, sizeof(here)))
        return folders;
    for (const char *at = folders; *at && length < sizeof(all); at += strspn(at, ":")) {
        const int size = (int)strcspn(at, ":");
        const bool relative = size && *at != '/';
        length +=
            (size_t)snprintf(all + length, sizeof(all) - length, "%s%s%s%.*s", length ? ":" : "",
                             relative ? here : "", relative ? "/" : "", size, at);
        at += size;
    }
    return length && length < sizeof(all) ? all : folders;
}

enum options_next options_read(int argc, char **argv, struct agent_options *options)
{
    backends_add_log_areas();
    *options = (struct agent_options){.config = NORIA_CONFIG_FILE,
                                      .state_dir = NORIA_STATE_DIR,
                                      .run_dir = NORIA_RUN_DIR,
                                      .yang_dirs = NORIA_YANG_DIR ":" NORIA_STANDARD_YANG_DIRS};
    int option;
    while ((option = getopt_long(argc, argv, "c:s:r:l:d:hV", long_options, NULL)) != -1) {
        switch (option) {
        case 'c':
            options->config = optarg;
            break;
        case 's':
            options->state_dir = optarg;
            break;
        case 'r':
            options->run_dir = optarg;
            break;
        case OPTION_YANG_DIRS:
            options->yang_dirs = make_all_absolute(optarg);
            break;
        case 'l':
            if (!set_level(optarg))
                return OPTIONS_WRONG;
            break;
        case 'd':
            if (!set_debug(optarg))
                return OPTIONS_WRONG;
            break;
        case OPTION_FROM_STARTUP:
            options->from_startup = true;
            break;
        case OPTION_CHECK:
            options->check = true;
            break;
        case OPTION_ADOPT:
            options->adopt = true;
            break;
        case OPTION_NULL:
            if (!set_null(optarg, options))
                return OPTIONS_WRONG;
            break;
        case 'h':
            print_help();
            return OPTIONS_DONE;
        case 'V':
            print_version();
            return OPTIONS_DONE;
        default:
            return wrong();
        }
    }
    /* Net-SNMP takes paths to begin at the root, and children may have another working folder. */
    if (!make_absolute(&options->state_dir) || !make_absolute(&options->run_dir))
        return OPTIONS_WRONG;
    if (optind == argc)
        return OPTIONS_RUN;
    fprintf(stderr, "noriad: '%s' is one word too many\n", argv[optind]);
    return wrong();
}
