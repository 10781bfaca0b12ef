#include "backends/ipvs/director/sysctl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "privilege/privilege.h"

#define NAME_SIZE 40
#define VALUE_SIZE 512 /* more than any value */

/* The parameter's file, as privilege.h names it. */
static const char *name_of(size_t parameter, char name[NAME_SIZE])
{
    const struct ipvs_parameter *one = &ipvs_parameters[parameter];
    snprintf(name, NAME_SIZE, "vs/%s", one->file ? one->file : one->name);
    for (char *at = name; *at; at++)
        if (*at == '-')
            *at = '_';
    return name;
}

/* The number at a place, or the whole value. */
static char *pick(const char *value, const struct ipvs_parameter *parameter)
{
    const char *word = value + strspn(value, " \t");
    if (!parameter->file)
        return xstrndup(value, strcspn(value, "\n"));
    if (parameter->place == 1) {
        word += strcspn(word, " \t");
        word += strspn(word, " \t");
    }
    return xstrndup(word, strcspn(word, " \t\n"));
}

static int read_one(int fd, size_t parameter, char **result)
{
    char value[VALUE_SIZE];
    ssize_t length = read(fd, value, sizeof value - 1);
    if (length < 0)
        return errno;
    value[length] = '\0';
    *result = pick(value, &ipvs_parameters[parameter]);
    return 0;
}

int ipvs_sysctl_read(const char *path, struct ipvs_settings *settings)
{
    struct privilege_sysctl sysctls[IPVS_PARAMETERS] = {0};
    char names[IPVS_PARAMETERS][NAME_SIZE];
    int fds[IPVS_PARAMETERS], error = 0;
    for (size_t i = 0; i < IPVS_PARAMETERS; i++)
        sysctls[i].name = name_of(i, names[i]);
    if (privilege_open_sysctls(path, sysctls, IPVS_PARAMETERS, fds))
        return errno;
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        if (fds[i] < 0)
            continue;
        if (!error)
            error = read_one(fds[i], i, &settings->parameters[i]);
        close(fds[i]);
    }
    return error;
}

int ipvs_sysctl_write(const char *path, const struct ipvs_settings *from,
                      const struct ipvs_settings *to, bool go_on, size_t *failed)
{
    struct privilege_sysctl sysctls[IPVS_PARAMETERS] = {0};
    char names[IPVS_PARAMETERS][NAME_SIZE], values[IPVS_PARAMETERS][VALUE_SIZE];
    size_t count = 0, parameters[IPVS_PARAMETERS], wrong = 0;
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        const size_t at = i;
        bool same = ipvs_parameter_same(i, from->parameters[i], to->parameters[i]);
        if (ipvs_parameters[at].file) { /* two numbers in one file */
            i++;
            same = same && ipvs_parameter_same(i, from->parameters[i], to->parameters[i]);
        }
        if (same)
            continue;
        snprintf(values[count], VALUE_SIZE, "%s%s%s", to->parameters[at], i > at ? " " : "",
                 i > at ? to->parameters[i] : "");
        sysctls[count] =
            (struct privilege_sysctl){.name = name_of(at, names[count]), .value = values[count]};
        parameters[count++] = at;
    }
    if (!count || !privilege_write_sysctls(path, sysctls, count, go_on, &wrong))
        return 0;
    *failed = parameters[wrong];
    return errno;
}
