#include "cli/configure/file_text.h"

#include <errno.h>
#include <fcntl.h>
#include <iconv.h>
#include <regex.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"

/* The maximum size of a file to be loaded, in bytes. */
#define FILE_MAX (256 << 20)

#define BYTE_ORDER_MARK "\xEF\xBB\xBF"

/*
 * Detect UTF-16 by its byte order mark or, if the text starts with an ASCII character, by that
 * character's zero byte.
 * @return The name of the encoding, or NULL if the data is not UTF-16.
 */
static const char *utf16_of(const char *data, size_t size)
{
    if (size < 2 || size % 2)
        return NULL;
    if (!memcmp(data, "\xFF\xFE", 2) || (data[0] && !data[1]))
        return "UTF-16LE";
    return !memcmp(data, "\xFE\xFF", 2) || (!data[0] && data[1]) ? "UTF-16BE" : NULL;
}

/*
 * Convert UTF-16 data to UTF-8.
 * @param[in,out] size The size of the data on entry, and of the result on return.
 * @return A string that the caller frees, or NULL with errno set.
 */
static char *convert(const char *encoding, char *data, size_t *size)
{
    size_t room = *size / 2 * 3;
    iconv_t converter = iconv_open("UTF-8", encoding);
    if ((intptr_t)converter == -1)
        return errno = EILSEQ, NULL;
    char *text = calloc(room + 1, 1), *end = text;
    const bool whole = text && iconv(converter, &data, size, &end, &room) != (size_t)-1;
    iconv_close(converter);
    *size = (size_t)(end - text);
    if (whole)
        return text;
    const int reason = text ? EILSEQ : ENOMEM;
    free(text);
    return errno = reason, NULL;
}

char *file_text_read(const char *name)
{
    char *text = NULL;
    size_t size = 0;
    const int fd = strcmp(name, "-") != 0 ? open(name, O_RDONLY | O_CLOEXEC) : STDIN_FILENO;
    int reason = fd >= 0 && file_read(fd, FILE_MAX, &text, &size) ? 0 : errno;
    if (fd > STDIN_FILENO)
        close(fd);
    if (reason || !text)
        return errno = reason, NULL;
    const char *encoding = utf16_of(text, size);
    if (encoding) {
        char *data = text;
        reason = (text = convert(encoding, data, &size)) ? 0 : errno;
        free(data);
    }
    /* The conversion has failed, or the text contains a NUL byte. */
    if (!text || strlen(text) != size) {
        free(text);
        return errno = reason ? reason : EILSEQ, NULL;
    }
    const size_t mark = strlen(BYTE_ORDER_MARK);
    if (!strncmp(text, BYTE_ORDER_MARK, mark))
        memmove(text, text + mark, size - mark + 1);
    return text;
}

#define CONVERT(FORMAT) "convert it with 'noria-import " FORMAT " FILE | noria load -'"
#define BY_HAND "noria-import does not convert it, and noria.conf(5) has Noria's settings"

/*
 * Patterns that identify the files of other programs. The first row whose regular expression
 * matches is used.
 */
static const struct {
    const char *sign, *kind, *advice;
} foreign_files[] = {
    {"^[ \t]*(global_defs|vrrp_(instance|script|sync_group)|virtual_server)[^{]*[[:space:]]*\\{",
     "a file of keepalived", CONVERT("keepalived")},
    {"^(ipvsadm +)?(-A|--add-service) +-", "a file of ipvsadm", CONVERT("ipvsadm")},
    {"^IP Virtual Server version", "a listing of ipvsadm",
     "use 'ipvsadm -Sn | noria-import ipvsadm | noria load -'"},
    {"^virtual6? *=", "a file of ldirectord", CONVERT("ldirectord")},
    {"^[ \t]*((resource [^{]*|common *|global *)\\{|include +\"drbd\\.d/)", "a file of drbd",
     CONVERT("drbd")},
    {"^(totem|nodelist) *\\{", "a file of corosync", CONVERT("corosync")},
    {"<cib[ >]", "a CIB of Pacemaker", CONVERT("cib")},
    {"<cluster [^>]*config_version", "a file of CMAN", CONVERT("cman")},
    {"^(auto_failback|deadtime|bcast|ucast)[ \t]", "a file of Heartbeat", CONVERT("heartbeat")},
    {"^[^ \t#]+[ \t].*(IPaddr2?|drbddisk|Filesystem|ldirectord)::", "a file of Heartbeat",
     CONVERT("haresources")},
    {"^(devices|activation) *\\{", "a file of LVM", CONVERT("lvm")},
    {"^(UUID=|LABEL=|/dev/)[^ \t]+[ \t]+(/|none|swap)", "a table of file systems",
     CONVERT("fstab")},
    {"^(primitive [^ ]+ +[^ ]+|pcs .* create )", "a script for Pacemaker",
     "use 'cibadmin --query | noria-import cib | noria load -'"},
    {"^(frontend|backend|listen)[ \t]+[^ \t]+[ \t\r]*$|^(global|defaults)[ \t\r]*$",
     "a file of HAProxy",
     "noria-import does not convert it. Each 'bind' becomes a virtual-server, each 'server' a "
     "real-server; rules that read HTTP need HAProxy"},
    {"^[ \t]*(upstream [^{]*|http *|stream *|server *)\\{", "a file of nginx", BY_HAND},
    {"^(ClusterName|SlurmctldHost|NodeName)=", "a file of Slurm", BY_HAND},
    {"^(---[ \r]*$|(- )?[a-z][a-z0-9_:-]*:([ \r]|$))", "YAML",
     "give JSON, XML or lines, as 'noria config' writes them; 'yq . FILE | noria load -' converts "
     "YAML that has Noria's names"},
};

static bool has_sign(const char *text, const char *sign)
{
    regex_t compiled;
    if (regcomp(&compiled, sign, REG_EXTENDED | REG_NEWLINE | REG_NOSUB))
        return false;
    const bool found = !regexec(&compiled, text, 0, NULL, 0);
    regfree(&compiled);
    return found;
}

void file_text_explain(const char *name, const char *text, struct error *err)
{
    for (size_t i = 0; i < sizeof(foreign_files) / sizeof(*foreign_files); i++) {
        if (!has_sign(text, foreign_files[i].sign))
            continue;
        const enum error_tag tag = err->tag;
        error_clear(err);
        refuse(err, tag, NULL, "%s is %s: %s. Nothing was changed.", name, foreign_files[i].kind,
               foreign_files[i].advice);
        return;
    }
}
