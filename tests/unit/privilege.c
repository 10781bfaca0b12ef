/*
 * What the operations with rights refuse (privilege/privilege.h): in this process, and in one that
 * serves it as noria-root does.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/array.h"
#include "privilege/privilege.h"
#include "privilege/root.h"
#include "tests/unit/emulation.h"

static void assert_refused(int result, int number)
{
    assert_int_equal(result, -1);
    assert_int_equal(errno, number);
}

static void test_netlink(void **state)
{
    int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    assert_true(fd >= 0);
    close(fd);
    assert_refused(privilege_open_netlink(NULL, NETLINK_AUDIT, 0), EPERM);
    assert_refused(privilege_open_netlink("here", NETLINK_ROUTE, 0), EINVAL);
    assert_refused(privilege_open_netlink("/etc/passwd", NETLINK_ROUTE, 0), ENOENT);
    assert_refused(privilege_open_table(NULL, (enum privilege_table)7), EPERM);
}

static void test_sysctl_names(void **state)
{
    static const struct privilege_sysctl cases[] = {
        {.name = "ip_forward"},
        {.name = "vs/../ip_forward"},
        {.name = "conf/%s/accept_local"},
        {.name = "conf/%s/accept_local", .interface = ""},
        {.name = "conf/%s/accept_local", .interface = ".."},
        {.name = "conf/%s/accept_local", .interface = "../all"},
        {.name = "conf/%s/accept_local", .interface = "longer-than-a-name"},
        {.name = "conf/lo/accept_local"},
    };
    int fd;
    for (size_t i = 0; i < COUNT(cases); i++)
        assert_refused(privilege_open_sysctls(NULL, &cases[i], 1, &fd), EPERM);
    const struct privilege_sysctl good = {.name = "conf/%s/rp_filter", .interface = "all"};
    assert_int_equal(privilege_open_sysctls(NULL, &good, 1, &fd), 0);
    assert_true(fd >= 0);
    close(fd);
}

static void test_sysctl_values(void **state)
{
    static const struct {
        struct privilege_sysctl sysctl;
        int number;
    } cases[] = {
        {{.name = "conf/%s/rp_filter", .interface = "all", .value = "1"}, EPERM},
        {{.name = "ip_forward", .value = "1"}, EPERM},
        {{.name = "vs/conntrack"}, EINVAL},
        {{.name = "vs/conntrack", .value = ""}, EINVAL},
        {{.name = "vs/conntrack", .value = "yes"}, EINVAL},
        {{.name = "vs/conntrack", .value = "1 1"}, EINVAL},
        {{.name = "vs/conntrack", .value = "1\n2"}, EINVAL},
        {{.name = "vs/drop_entry", .value = "4"}, EINVAL},
        {{.name = "vs/drop_entry", .value = "-1"}, EINVAL},
        {{.name = "vs/est_nice", .value = "20"}, EINVAL},
        {{.name = "vs/sync_threshold", .value = "3"}, EINVAL},
        {{.name = "vs/sync_threshold", .value = "3 50 1"}, EINVAL},
        {{.name = "vs/est_cpulist", .value = "0-3\n"}, EINVAL},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct privilege_sysctl two[] = {{.name = "vs/conntrack", .value = "1"},
                                               cases[i].sysctl};
        size_t failed = 7;
        assert_refused(privilege_write_sysctls(NULL, two, 2, true, &failed), cases[i].number);
        assert_int_equal(failed, 1);
    }
    char zeros[1000];
    size_t refused;
    snprintf(zeros, sizeof(zeros), "%0900d", 1);
    const struct privilege_sysctl too_long = {.name = "vs/conntrack", .value = zeros};
    assert_refused(privilege_write_sysctls(NULL, &too_long, 1, true, &refused), EINVAL);
    assert_false(privilege_promote_secondaries(NULL, "../../ip_forward", true));
}

static void test_sockets(void **state)
{
    static const struct {
        struct privilege_socket wanted;
        int number;
    } cases[] = {
        {{.family = AF_PACKET, .type = SOCK_DGRAM, .interface = ""}, EPERM},
        {{.family = AF_INET, .type = SOCK_RAW, .protocol = IPPROTO_RAW, .interface = ""}, EPERM},
        {{.family = AF_INET, .type = SOCK_STREAM, .protocol = IPPROTO_SCTP, .interface = ""},
         EPERM},
        {{.family = AF_INET, .type = SOCK_STREAM, .interface = "a b"}, EINVAL},
        {{.family = AF_INET, .type = SOCK_STREAM, .interface = "nowhere0"}, ENODEV},
    };
    for (size_t i = 0; i < COUNT(cases); i++)
        assert_refused(privilege_open_socket(&cases[i].wanted), cases[i].number);
}

static void test_bind(void **state)
{
    const struct sockaddr_in v4 = {.sin_family = AF_INET};
    const struct sockaddr other = {.sa_family = AF_UNIX};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_refused(privilege_bind(fd, (const struct sockaddr *)&v4, sizeof(v4) - 1), EINVAL);
    assert_refused(privilege_bind(fd, &other, sizeof(other)), EINVAL);
    assert_int_equal(privilege_bind(fd, (const struct sockaddr *)&v4, sizeof(v4)), 0);
    close(fd);
}

/* Programs that the agent has no reason to start by itself, or not in this way. */
static void test_programs(void **state)
{
    static char *const cases[][6] = {
        {NULL},
        {"sh", "-c", "true"},
        {"true"},
        {"/tmp/noria-ssh"},
        {"/nowhere/slurmctld"},
        {"nsenter", "--target", "2", "--mount", "mount"},
        {"nsenter", "--target", "1", "--mount", "sh"},
        {"nsenter", "--target", "1", "--mount"},
        {"stdbuf", "-oL"},
        {"env", "keepalived"},
        {"env", "--ignore-signal=TERM", "sh"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct privilege_program program = {
            .arguments = cases[i], .environment = environ, .folder = "/"};
        assert_int_equal(privilege_start_program(&program), 0);
        assert_int_equal(program.fault, PROGRAM_NO_FILE);
        assert_int_equal(program.error, EPERM);
    }
}

static void test_signals(void **state)
{
    assert_refused(privilege_signal_program(getpid(), SIGTERM), EPERM);
    assert_refused(privilege_signal_program(0, SIGTERM), EPERM);
    assert_refused(privilege_signal_daemon(getpid(), SIGTERM), EPERM);
    assert_refused(privilege_signal_daemon(1, SIGTERM), EPERM);
    assert_refused(privilege_signal_daemon(-1, SIGTERM), EPERM);
}

static void test_files(void **state)
{
    static const char *const paths[] = {
        "/etc/passwd",
        "/etc/corosync/../passwd",
        "/etc/ha.d/resource.d/../../passwd",
        "/etc/ha.d/resource.d/.hidden",
        "/etc/slurm/../shadow",
        "/etc/passwd.noria-trial",
        "slurm.conf",
        "",
    };
    for (size_t i = 0; i < COUNT(paths); i++) {
        assert_refused(privilege_write_file(paths[i], "x", 1), EPERM);
        assert_refused(privilege_remove_file(paths[i]), EPERM);
        assert_refused(privilege_rename_file("/etc/slurm/slurm.conf", paths[i]), EPERM);
    }
}

/* One that is named otherwise is known by what is in it (backends/compute/grants.c). */
static void test_slurm_conf(void **state)
{
    char folder[] = "/tmp/noria-privilege-XXXXXX", plain[64], other[64], trial[80], text[8] = "";
    assert_non_null(mkdtemp(folder));
    snprintf(plain, sizeof(plain), "%s/slurm.conf", folder);
    snprintf(other, sizeof(other), "%s/pool", folder);
    snprintf(trial, sizeof(trial), "%s.noria-trial", other);
    assert_refused(privilege_write_file(other, "x", 1), EPERM);
    assert_int_equal(privilege_write_file(plain, "ClusterName=a\n", 14), 0);
    assert_int_equal(rename(plain, other), 0);
    assert_int_equal(privilege_write_file(trial, "ClusterName=b\n", 14), 0);
    assert_int_equal(privilege_rename_file(trial, other), 0);
    FILE *file = fopen(other, "re");
    if (!file)
        abort();
    assert_int_equal(fscanf(file, "ClusterName=%7s", text), 1);
    fclose(file);
    assert_string_equal(text, "b");
    assert_int_equal(privilege_remove_file(other), 0);
    assert_int_equal(privilege_remove_file(plain), 0);
    assert_int_equal(rmdir(folder), 0);
}

static void test_fifo(void **state)
{
    char folder[] = "/tmp/noria-privilege-XXXXXX", path[64];
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof(path), "%s/fifo", folder);
    assert_refused(privilege_open_fifo("fifo", NULL), EINVAL);
    assert_refused(privilege_open_fifo(folder, NULL), EEXIST);
    assert_refused(privilege_open_fifo(path, "noria-no-such-user"), ESRCH);
    assert_int_equal(symlink("/dev/null", path), 0);
    assert_refused(privilege_open_fifo(path, NULL), EEXIST);
    assert_int_equal(unlink(path), 0);
    int fd = privilege_open_fifo(path, NULL);
    assert_true(fd >= 0);
    close(fd);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(rmdir(folder), 0);
}

/* Programs are children of the process that asks, which takes their status. */
static void test_start(void **state)
{
    skip_without_vfork();
    static char *const good[] = {"sh", "-c", "echo \"$1$WORD\"; exit 7", "sh", "a", NULL};
    static char *const bad[] = {"/nowhere/program", NULL};
    static char *const environment[] = {"WORD=b", "PATH=/usr/bin:/bin", NULL};
    char text[8] = "";
    int ends[2], status = 0;
    assert_int_equal(pipe(ends), 0);
    struct privilege_program program = {.arguments = good,
                                        .environment = environment,
                                        .folder = "/",
                                        .files = {-1, ends[1], -1},
                                        .configured = true};
    pid_t pid = privilege_start_program(&program);
    assert_true(pid > 0);
    assert_int_equal(program.fault, PROGRAM_STARTED);
    close(ends[1]);
    assert_int_equal(read(ends[0], text, sizeof(text) - 1), 3);
    assert_string_equal(text, "ab\n");
    close(ends[0]);
    while (privilege_take_status(pid, &status) && errno == EINPROGRESS)
        usleep(1000);
    assert_int_equal(WEXITSTATUS(status), 7);
    assert_refused(privilege_signal_program(pid, 0), ESRCH);
    privilege_forget_program(pid);
    assert_refused(privilege_signal_program(pid, 0), EPERM);

    program.arguments = bad;
    program.files[1] = -1;
    assert_int_equal(privilege_start_program(&program), 0);
    assert_int_equal(program.fault, PROGRAM_NO_FILE);
    assert_int_equal(program.error, ENOENT);
    program.folder = "/nowhere";
    assert_int_equal(privilege_start_program(&program), 0);
    assert_int_equal(program.fault, PROGRAM_NO_FOLDER);
}

/* More than a message takes. */
static void test_much(void **state)
{
    const size_t size = 300000;
    char folder[] = "/tmp/noria-privilege-XXXXXX", path[64], *text = malloc(size);
    struct stat status;
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof(path), "%s/slurm.conf", folder);
    memset(text, '#', size);
    assert_int_equal(privilege_write_file(path, text, size), 0);
    assert_int_equal(stat(path, &status), 0);
    assert_int_equal(status.st_size, size);
    assert_int_equal(privilege_remove_file(path), 0);
    assert_int_equal(rmdir(folder), 0);
    free(text);
}

static void test_processes(void **state)
{
    assert_int_equal(privilege_shares_namespace(getpid(), PRIVILEGE_NETWORK), 1);
    assert_int_equal(privilege_shares_namespace(getpid(), PRIVILEGE_MOUNTS), 1);
    assert_refused(privilege_shares_namespace(-1, PRIVILEGE_MOUNTS), ENOENT);
    assert_false(privilege_uses_volume(getpid(), 1048575));
    assert_refused(privilege_end_volume_user(getpid(), 1048575, true), EPERM);
    assert_refused(privilege_end_volume_user(1, 1048575, false), EPERM);
}

/* Starts that fail leave no process behind, whoever else starts one meanwhile. */
static void *start_nothing(void *arg)
{
    static char *const arguments[] = {"/nowhere/program", NULL};
    struct privilege_program program = {.arguments = arguments,
                                        .environment = environ,
                                        .folder = "/",
                                        .files = {-1, -1, -1},
                                        .configured = true};
    privilege_start_program(&program);
    return NULL;
}

static void test_many(void **state)
{
    skip_without_vfork();
    pthread_t threads[8];
    for (size_t i = 0; i < COUNT(threads); i++)
        assert_int_equal(pthread_create(&threads[i], NULL, start_nothing, NULL), 0);
    for (size_t i = 0; i < COUNT(threads); i++)
        pthread_join(threads[i], NULL);
    assert_true(waitpid(-1, NULL, WNOHANG) <= 0);
}

/* Who has no descriptors left can still end programs, and is told why there are no more. */
static void test_few_descriptors(void **state)
{
    skip_without_vfork();
    struct rlimit limit, few;
    char *const arguments[] = {"sleep", "600", NULL};
    struct privilege_program program = {.arguments = arguments,
                                        .environment = environ,
                                        .folder = "/",
                                        .files = {-1, -1, -1},
                                        .configured = true};
    int status, next = dup(0);
    close(next);
    pid_t pid = privilege_start_program(&program);
    assert_true(pid > 0);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    few = (struct rlimit){(rlim_t)next, limit.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &few), 0);
    assert_refused(privilege_open_netlink(NULL, NETLINK_ROUTE, 0), EMFILE);
    assert_refused(privilege_open_netlink(NULL, NETLINK_ROUTE, 0), EMFILE);
    assert_int_equal(privilege_signal_program(pid, SIGKILL), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_int_equal(waitpid(pid, &status, 0), pid);
    privilege_forget_program(pid);
}

/* The process that serves. */
static pid_t server;

static int serve(void **state)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
        return -1;
    server = fork();
    if (!server) {
        close(ends[0]);
        root_serve(ends[1], false);
        _exit(0);
    }
    close(ends[1]);
    root_connect(ends[0], false);
    return server < 0;
}

static int end_serving(void **state)
{
    int status = -1;
    root_disconnect();
    return waitpid(server, &status, 0) != server || status;
}

/* Without the process nothing can be done, and nobody waits. */
static void test_loss(void **state)
{
    serve(NULL);
    int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    assert_true(fd >= 0);
    close(fd);
    kill(server, SIGKILL);
    waitpid(server, NULL, 0);
    assert_refused(privilege_open_netlink("/proc/self/ns/net", NETLINK_ROUTE, 0), ESRCH);
    assert_refused(privilege_open_netlink("/proc/self/ns/net", NETLINK_ROUTE, 0), ESRCH);
    assert_refused(privilege_signal_program(7, SIGTERM), ESRCH);
    struct privilege_program program = {.arguments = (char *[]){"sh", NULL},
                                        .environment = environ,
                                        .folder = "/",
                                        .files = {-1, -1, -1}};
    assert_int_equal(privilege_start_program(&program), 0);
    assert_int_equal(program.fault, PROGRAM_NO_PROCESS);
    root_disconnect();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_netlink),
        cmocka_unit_test(test_sysctl_names),
        cmocka_unit_test(test_sysctl_values),
        cmocka_unit_test(test_sockets),
        cmocka_unit_test(test_bind),
        cmocka_unit_test(test_programs),
        cmocka_unit_test(test_signals),
        cmocka_unit_test(test_files),
        cmocka_unit_test(test_slurm_conf),
        cmocka_unit_test(test_fifo),
        cmocka_unit_test(test_start),
        cmocka_unit_test(test_much),
        cmocka_unit_test(test_processes),
        cmocka_unit_test(test_many),
        cmocka_unit_test(test_few_descriptors),
    };
    const struct CMUnitTest losses[] = {cmocka_unit_test(test_loss)};
    return cmocka_run_group_tests_name("here", tests, NULL, NULL) ||
           cmocka_run_group_tests_name("in another process", tests, serve, end_serving) ||
           cmocka_run_group_tests_name("after its end", losses, NULL, NULL);
}
