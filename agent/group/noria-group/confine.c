/*
 * Confines noria-group and its corosync to their own file system and user.
 *
 * The root file system is built from scratch, instead of copying the node's and hiding some
 * folders. A copy of the node's mounts could keep a replicated volume busy after the node has
 * unmounted it.
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "agent/group/noria-group/child.h"
#include "base/array.h"

/* The folder in which the new root is assembled. */
#define STAGE "/tmp"

static void need(int result, const char *what)
{
    if (result)
        child_fail("noria-group cannot %s: %s. The agent has to run as root, with CAP_SYS_ADMIN.",
                   what, strerror(errno));
}

static void make_file(const char *path)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    need(fd < 0 || close(fd), "make its files");
}

/*
 * Make one of the node's folders, symbolic links or devices appear at the same path in the new
 * root.
 */
static void share(const char *path)
{
    struct stat status;
    char target[PATH_MAX] = "";
    const char *place = path + 1;
    if (lstat(path, &status))
        return;
    if (S_ISLNK(status.st_mode)) {
        need(readlink(path, target, sizeof(target) - 1) < 0 || symlink(target, place),
             "make its files");
        return;
    }
    if (S_ISDIR(status.st_mode))
        need(mkdir(place, 0755), "make its files");
    else
        make_file(place);
    /*
     * If a plain bind mount fails, try a recursive one. Inside a container, the kernel refuses a
     * bind mount that would leave out the mounts below the folder.
     */
    need(mount(path, place, NULL, MS_BIND, NULL) &&
             mount(path, place, NULL, MS_BIND | MS_REC, NULL),
         "mount the node's programs");
}

static void enter_new_root(void)
{
    static const char *const folders[] = {"dev", "etc", "etc/libqb", "var"};
    static const char *const writable[] = {"dev/shm", "run", "tmp"};
    static const char *const shared[] = {"/usr",   "/bin",      "/sbin",       "/lib",
                                         "/lib64", "/dev/null", "/dev/random", "/dev/urandom"};
    need(unshare(CLONE_NEWNS) || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL),
         "make a mount namespace");
    need(mount("noria-group", STAGE, "tmpfs", MS_NOSUID, "mode=755") || chdir(STAGE),
         "mount a tmpfs");
    umask(0);
    for (size_t i = 0; i < COUNT(folders); i++)
        need(mkdir(folders[i], 0755), "make its files");
    for (size_t i = 0; i < COUNT(writable); i++)
        need(mkdir(writable[i], 0777), "make its files");
    need(symlink("/run", "var/run"), "make its files");
    make_file("etc/libqb/force-filesystem-sockets");
    for (size_t i = 0; i < COUNT(shared); i++)
        share(shared[i]);
    umask(077);
    need(syscall(SYS_pivot_root, ".", ".") || umount2(".", MNT_DETACH) || chdir("/"),
         "change its root");
}

static void limit(int resource, rlim_t most)
{
    setrlimit(resource, &(struct rlimit){most, most});
}

void child_confine(void)
{
    const struct passwd *user = getpwnam("noria-group");
    if (!user)
        user = getpwnam("nobody");
    const uid_t uid = user ? user->pw_uid : 65534;
    const gid_t gid = user ? user->pw_gid : 65534;
    enter_new_root();
    limit(RLIMIT_CORE, 0);    /* a core file would expose corosync's key */
    limit(RLIMIT_MEMLOCK, 0); /* otherwise corosync locks all its buffers in memory */
    limit(RLIMIT_NOFILE, 1024);
    /*
     * EINVAL means that the process runs in a user namespace where the target ids are not mapped.
     * In that case, keep the current user.
     */
    if (!setresgid(gid, gid, gid) || errno != EINVAL)
        need(getegid() != gid || setgroups(0, NULL) || setresuid(uid, uid, uid), "change its user");
    need(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "give up its rights");
}
