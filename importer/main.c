/*
 * noria-import: other programs' files become a configuration of Noria.
 */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/core/backends.h"
#include "base/file.h"
#include "distribution.h"
#include "importer/foreign_file.h"
#include "importer/import.h"
#include "importer/input.h"

enum status { ALL = 0, SYNTAX = 1, USAGE = 2, SOME_LEFT = 3 };

/* The largest file, in bytes, that is read only to guess its format. */
#define RECOGNISED_MAX (16 << 20)

/* A format has no reader if its engine is left out of the build. */
#ifdef WITHOUT_CLUSTER
#define OF_CLUSTER(read) NULL
#else
#define OF_CLUSTER(read) read
#endif
#ifdef WITHOUT_STORAGE
#define OF_STORAGE(read) NULL
#else
#define OF_STORAGE(read) read
#endif
#ifdef WITHOUT_VOLUME
#define OF_VOLUME(read) NULL
#else
#define OF_VOLUME(read) read
#endif

static const struct format {
    const char *name;
    void (*read)(struct import *, const char *text, const char *file);
    bool from_stdin;
} formats[] = {
    {"keepalived", import_keepalived, false},
    {"ldirectord", import_ldirectord, false},
    {"ipvsadm", import_ipvsadm, true},
    {"drbd", OF_VOLUME(import_drbd), false},
    {"heartbeat", OF_CLUSTER(import_heartbeat), false},
    {"haresources", OF_CLUSTER(import_haresources), false},
    {"corosync", OF_CLUSTER(import_corosync), false},
    {"cib", OF_CLUSTER(import_cib), true},
    {"cman", OF_CLUSTER(import_cman), false},
    {"lvm", OF_STORAGE(import_lvm), false},
    {"fstab", OF_STORAGE(import_fstab), false},
};

struct options {
    const struct format *format;
    const char *file, *yang_dirs, *config_id;
    bool for_pacemaker, other_node;
    LYD_FORMAT output;
};

static void print_help(void)
{
    printf(
        "Usage: noria-import [OPTION]... FORMAT FILE\n"
        "Read another program's configuration, and write it as one of Noria to standard output.\n"
        "\n"
        "  keepalived FILE        keepalived.conf(5) and the files that it includes\n"
        "  ldirectord FILE        the configuration file of ldirectord(8)\n"
        "  ipvsadm [FILE]         the output of 'ipvsadm -Sn'; without FILE, standard input\n"
        "  drbd FILE              drbd.conf(5) and the files that it includes\n"
        "  heartbeat FILE         ha.cf(5), and haresources in the same folder\n"
        "  haresources FILE       haresources alone\n"
        "  corosync FILE          corosync.conf(5)\n"
        "  cib [FILE]             the output of 'cibadmin --query'; without FILE, standard input\n"
        "  cman FILE              cluster.conf(5) of CMAN and rgmanager\n"
        "  lvm FILE               lvm.conf(5), with the volume groups in backup/ and ../fstab\n"
        "  fstab FILE             fstab(5), with the volume groups in lvm/backup/\n"
        "\n"
        "  -i, --config-id ID     keepalived's: lines that begin with @ID hold\n"
        "      --for-pacemaker    have pacemaker run what Heartbeat runs\n"
        "      --format FORMAT    xml (default) or json\n"
        "      --other-node       keep programs, users and files that this node lacks\n"
        "      --yang-dirs DIRS   folders with YANG modules, with colons between them\n"
        "  -h, --help             this text\n"
        "  -V, --version          name and version\n"
        "\n"
        "Standard error gets two lists: 'Same as before' and 'Behaves differently'.\n"
        "The exit status is 3 if something behaves differently, 1 if a file cannot be read,\n"
        "2 if the command line is wrong, and otherwise 0. See noria-import(8).\n");
}

static int wrong(const char *what, const char *which)
{
    fprintf(stderr, "noria-import: %s%s; see noria-import --help\n", what, which);
    return USAGE;
}

/* Refuse a word that is no format. If it names a file, say what to do with that. */
static int refuse_format(const char *word)
{
    struct stat about;
    if (stat(word, &about) || !S_ISREG(about.st_mode))
        return wrong("nothing is known of ", word);
    AUTO_FREE char *text = file_read_at(AT_FDCWD, word, RECOGNISED_MAX, NULL);
    const struct foreign_file *foreign = text ? foreign_file_of(text, NULL) : NULL;
    if (!foreign)
        return wrong("name the format before the file: noria-import FORMAT ", word);
    if (foreign->format)
        fprintf(stderr, "noria-import: name the format before the file: noria-import %s %s\n",
                foreign->format, word);
    else
        fprintf(stderr, "noria-import: %s is %s: %s\n", word, foreign->kind, foreign->advice);
    return USAGE;
}

/* @return A status, or -1 to go on. */
static int read_options(int argc, char **argv, struct options *options)
{
    static const struct option names[] = {
        {"config-id", required_argument, NULL, 'i'}, {"format", required_argument, NULL, 'f'},
        {"yang-dirs", required_argument, NULL, 'y'}, {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},         {"for-pacemaker", no_argument, NULL, 'p'},
        {"other-node", no_argument, NULL, 'o'},      {NULL, 0, NULL, 0},
    };
    int option;
    while ((option = getopt_long(argc, argv, "i:hV", names, NULL)) != -1) {
        if (option == 'h')
            return print_help(), ALL;
        if (option == 'V')
            return printf("noria-import " NORIA_VERSION "\n"), ALL;
        if (option == 'i')
            options->config_id = optarg;
        else if (option == 'p')
            options->for_pacemaker = true;
        else if (option == 'o')
            options->other_node = true;
        else if (option == 'y')
            options->yang_dirs = optarg;
        else if (option == 'f' && (!strcmp(optarg, "xml") || !strcmp(optarg, "json")))
            options->output = optarg[0] == 'x' ? LYD_XML : LYD_JSON;
        else
            return option == 'f' ? wrong("there is no format ", optarg) : wrong("wrong option", "");
    }
    if (optind == argc)
        return wrong("name the format of the file that is to be imported", "");
    for (size_t i = 0; i < COUNT(formats); i++)
        if (!strcmp(argv[optind], formats[i].name))
            options->format = &formats[i];
    if (!options->format)
        return refuse_format(argv[optind]);
    if (!options->format->read)
        return wrong("this program was built without the engine for the format ", argv[optind]);
    options->file = argc > optind + 1 ? argv[optind + 1] : NULL;
    if (argc > optind + 2)
        return wrong("there are too many files: ", argv[optind + 2]);
    if (!options->file && !options->format->from_stdin)
        return wrong("name a file", "");
    return -1;
}

/* The file, or standard input; NULL: it cannot be read, which is told. */
static FILE *open_input(const struct options *options)
{
    if (!options->file || !strcmp(options->file, "-"))
        return stdin;
    FILE *stream = fopen(options->file, "re");
    if (!stream)
        fprintf(stderr, "noria-import: cannot read %s: %s\n", options->file, strerror(errno));
    return stream;
}

static struct schema *load(const char *dirs, struct error *err)
{
    const char *search[32] = {NULL};
    AUTO_FREE char *copy = xstrdup(dirs);
    char *rest = copy, *dir;
    struct schema *schema = NULL;
    for (size_t i = 0; i < 31 && (dir = strsep(&rest, ":")); i++)
        search[i] = dir;
    if (backends_load_schema(search, false, &schema, err) != DONE)
        schema = NULL;
    return schema;
}

static bool has_list(const struct import *import, bool same)
{
    for (size_t i = 0; i < import->leftover_count; i++)
        if (import->leftovers[i].same == same)
            return true;
    return false;
}

/* Validation marks a container without content as a default. */
static bool is_empty(const struct lyd_node *tree)
{
    while (tree && tree->flags & LYD_DEFAULT)
        tree = tree->next;
    return !tree;
}

static void print_leftover(const struct leftover *one)
{
    fprintf(stderr, "%s:%u: %s\n", one->place.file, one->place.line, one->text);
}

static void print_list(const struct import *import, bool same)
{
    if (has_list(import, same))
        fputs(same ? "Same as before:\n" : "Behaves differently:\n", stderr);
    for (size_t i = 0; i < import->leftover_count; i++)
        if (import->leftovers[i].same == same)
            print_leftover(&import->leftovers[i]);
}

/* What was imported goes to standard output. @return A status. */
static int write_output(struct import *import, const struct options *options, const char *text)
{
    CLEANUP(error_clear) struct error err = {0};
    int status = SYNTAX;
    const char *file = options->file ? options->file : "standard input";
    enum outcome outcome = import_finish(import, &err);
    /* The CIB of a new cluster is rightly empty: it has a tree, and causes no remark. */
    const bool in_vain = import->leftover_count ? is_empty(import->tree) : !import->tree;
    if (outcome == DONE && in_vain && !has_list(import, false))
        import_left(import, (struct place){file, 1}, "nothing in this file could be converted");
    /* A file of another format gets only its first complaint, in case the guess is wrong. */
    const struct foreign_file *foreign =
        import->tree ? NULL : foreign_file_of(text, options->format->name);
    if (foreign) {
        if (import->leftover_count)
            print_leftover(import->leftovers);
        fprintf(stderr, "%s:1: this is %s: %s\n", file, foreign->kind, foreign->advice);
    } else {
        print_list(import, true);
        print_list(import, false); /* The differences come last, to stay on the screen. */
    }
    if (outcome != DONE)
        fprintf(stderr, "%s%s%s\n", err.path ? err.path : "", err.path ? ": " : "",
                error_message(&err));
    else if (!import->tree && options->output == LYD_XML)
        status = puts("<!-- Nothing could be carried over. -->") < 0 ? SYNTAX : SOME_LEFT;
    else if (lyd_print_file(stdout, import->tree, options->output, LYD_PRINT_WITHSIBLINGS) ||
             fflush(stdout))
        fprintf(stderr, "noria-import: cannot write: %s\n", strerror(errno));
    else
        status = has_list(import, false) ? SOME_LEFT : ALL;
    return status;
}

static int run(const struct options *options, const struct schema *schema, FILE *stream)
{
    struct import import;
    int status = SYNTAX;
    const char *file = options->file ? options->file : "standard input";
    import_begin(&import, schema);
    import.config_id = options->config_id;
    import.for_pacemaker = options->for_pacemaker;
    import.other_node = options->other_node;
    AUTO_FREE char *text = input_take(&import, stream, file);
    if (text) {
        options->format->read(&import, text, file);
        status = write_output(&import, options, text);
    } else {
        fprintf(stderr, "noria-import: cannot read %s: %s\n", file, strerror(errno));
    }
    import_end(&import);
    return status;
}

int main(int argc, char **argv)
{
    struct options options = {.yang_dirs = NORIA_YANG_DIR ":" NORIA_STANDARD_YANG_DIRS,
                              .output = LYD_XML};
    struct error err = {0};
    int status = read_options(argc, argv, &options);
    if (status >= 0)
        return status;
    status = SYNTAX;
    FILE *stream = open_input(&options);
    struct schema *schema = stream ? load(options.yang_dirs, &err) : NULL;
    if (schema)
        status = run(&options, schema, stream);
    else if (stream)
        fprintf(stderr, "noria-import: %s\n", error_message(&err));
    if (stream && stream != stdin)
        fclose(stream);
    error_clear(&err);
    schema_free(schema);
    return status;
}
