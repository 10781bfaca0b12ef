#include "cli/configure/complete_options.h"

#include <search.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/terminal.h"
#include "view/data.h"

#define NAMESPACE(MODULE) " xmlns=\"urn:noria:yang:noria-" MODULE "\">"

static complete_taker taker;
static void *taker_arg;

void complete_redirect(complete_taker take, void *arg)
{
    taker = take;
    taker_arg = arg;
}

void complete_offer(const char *word, const char *about, const char *begin)
{
    /* Skip a word with unsafe characters, since a shell may print it unescaped. */
    AUTO_FREE char *safe = terminal_text(word);
    const bool fits = !strcmp(safe, word) && starts_with(word, begin);
    if (fits && taker)
        taker(taker_arg, word, about);
    else if (fits)
        printf("%s\t%s\n", word, about);
}

/* Parsing the --help texts. */

/*
 * An indented line of a help text, split into the syntax and its description. An example is "  -y,
 * --yes    do not ask". The syntax may also be a subcommand, such as "noria group leave".
 */
struct help_line {
    char syntax[96], about[96];
};

/* Parse the next indented line of a help text, and advance *text. Return false at the end. */
static bool read_line(const char **text, struct help_line *line)
{
    while (*text && **text) {
        const char *begin = *text + strspn(*text, " "), *end = strchrnul(begin, '\n');
        const char *gap = memmem(begin, (size_t)(end - begin), "  ", 2);
        const bool indented = begin > *text;
        *text = *end ? end + 1 : end;
        if (!indented || !gap)
            continue;
        snprintf(line->syntax, sizeof(line->syntax), "%.*s", (int)(gap - begin), begin);
        gap += strspn(gap, " ");
        snprintf(line->about, sizeof(line->about), "%.*s", (int)(end - gap), gap);
        return true;
    }
    return false;
}

/*
 * If the line begins with "noria COMMAND SUBCOMMAND", copy the subcommand to `name` and return
 * true.
 */
static bool read_subcommand(const struct help_line *line, char name[static 32])
{
    return sscanf(line->syntax, "noria %*s %31[a-z-]", name) == 1;
}

void complete_subcommands(const struct command *command, const char *begin)
{
    struct help_line line;
    char name[32];
    for (const char *text = command->help; read_line(&text, &line);)
        if (read_subcommand(&line, name))
            complete_offer(name, line.about, begin);
}

/* A search among the options of a command. */
struct search {
    const char *word;
    bool offers;      /* Print the options that begin with `word`. */
    bool takes_value; /* Result: `word` is an option that needs a value. */
};

/* Search the options in a usage text such as "[--confirm SECONDS|--cancel]". */
static void search_syntax(struct search *search, const char *syntax, const char *about,
                          const char *known)
{
    char name[32];
    for (const char *at = syntax; (at = strchr(at, '-')) && sscanf(at, "%31[a-z-]", name) == 1;) {
        const bool begins = at == syntax || strchr(" [|", at[-1]);
        at += strlen(name);
        if (!begins || (name[1] != '-' && strlen(name) != 2))
            continue;
        if (search->offers && !(known && strstr(known, name)))
            complete_offer(name, about, search->word);
        search->takes_value |=
            !strcmp(name, search->word) && *at == ' ' && at[1] >= 'A' && at[1] <= 'Z';
    }
}

static void search_options(struct search *search, const struct command *command,
                           const char *subcommand)
{
    struct help_line line;
    char name[32];
    bool holds = true;
    if (command)
        search_syntax(search, command->usage, command->summary, command->help);
    for (const char *text = command ? command->help : command_common_options;
         read_line(&text, &line);) {
        if (read_subcommand(&line, name))
            holds = subcommand && !strcmp(name, subcommand);
        if (holds)
            search_syntax(search, line.syntax, line.about, NULL);
    }
}

void complete_options(const struct command *command, const char *subcommand, const char *begin)
{
    search_options(&(struct search){.word = begin, .offers = true}, command, subcommand);
    if (!command)
        return;
    complete_offer("--help", "more about this command", begin);
    if (!taker && command->need == NEEDS_AGENT)
        complete_offer("--json", "write data as JSON (RFC 7951)", begin);
}

bool complete_takes_value(const struct command *command, const char *subcommand, const char *word)
{
    struct search search = {.word = word};
    search_options(&search, command, subcommand);
    return search.takes_value;
}

/* Completing names that come from the agent. */

static const struct source {
    /* These names are offered after one of these words. Each word has a space on both sides. */
    const char *words;
    /*
     * The commands for which the names are offered, each with a space on both sides. NULL means all
     * commands.
     */
    const char *commands;
    /* A subtree filter that selects only the names, and the keys of the lists above them. */
    const char *filter;
    const char *list, *leaf, *about;
} sources[] = {
    {" --member --without --from --take remove hand-over maintenance take-back ", NULL,
     "<device-group" NAMESPACE("device-group") "<status><member><name/></member></status>"
                                               "</device-group>",
     "member", "name", "a member of the device group"},
    {" --host --real ", " drain resume connections ",
     "<virtual-servers" NAMESPACE("virtual-server") "<virtual-server><real-server><address/>"
                                                    "</real-server></virtual-server>"
                                                    "</virtual-servers>",
     "real-server", "address", "a real server"},
    {" --tag ", " resume ", "<tag-orders" NAMESPACE("operations") "<tag><name/></tag></tag-orders>",
     "tag", "name", "a tag with an order"},
    {" --tag ", " drain override-weight servers ",
     "<virtual-servers" NAMESPACE("virtual-server") "<virtual-server><real-server><tag/>"
                                                    "</real-server></virtual-server>"
                                                    "</virtual-servers>",
     "tag", "", "a tag of real servers"},
    {" graph log rename ", NULL,
     "<virtual-servers" NAMESPACE("virtual-server") "<virtual-server><name/></virtual-server>"
                                                    "</virtual-servers>",
     "virtual-server", "name", "a virtual server"},
    {" -m ", " graph ", "<metrics" NAMESPACE("metrics") "<metric><name/></metric></metrics>",
     "metric", "name", "a metric"},
    {" volumes ", NULL, "<volumes" NAMESPACE("volume") "<resource><name/></resource></volumes>",
     "resource", "name", "a replicated volume"},
    {" storage ", NULL,
     "<storage" NAMESPACE("storage") "<volume-group><name/></volume-group></storage>",
     "volume-group", "name", "a volume group"},
    {" cluster ", NULL,
     "<cluster" NAMESPACE("cluster") "<status><node><name/></node></status></cluster>", "node",
     "name", "a node of the cluster"},
    {" cluster ", NULL,
     "<cluster" NAMESPACE("cluster") "<status><resource><name/></resource></status></cluster>",
     "resource", "name", "a resource of the cluster"},
    {" fail-over --vrrp vrrp log rename ", NULL,
     "<vrrp" NAMESPACE("vrrp") "<instance><name/></instance></vrrp>", "instance", "name",
     "a VRRP instance"},
    {" --director ", NULL,
     "<directors" NAMESPACE("director") "<director><name/></director></directors>", "director",
     "name", "a director"},
    {" rollback compare ", NULL,
     "<history" NAMESPACE("history") "<revision><number/></revision></history>", "revision",
     "number", "a revision"},
};

/* Fixed completions, which need no connection to the agent. */
static const struct {
    const char *command, *word, *choices, *about;
} fixed[] = {
    {"import", "import",
     "keepalived ldirectord ipvsadm drbd heartbeat haresources corosync cib cman lvm fstab",
     "a format"},
    {"top", "-s", "in out new", "an order"},
    {"drain", "--director", "main", "a director"},
    {"resume", "--director", "main", "a director"},
};

static void offer_fixed(const char *command, const char *word, const char *begin)
{
    char choice[16];
    int length;
    for (size_t i = 0; i < COUNT(fixed); i++) {
        if (strcmp(fixed[i].command, command) != 0 || strcmp(fixed[i].word, word) != 0)
            continue;
        for (const char *at = fixed[i].choices; sscanf(at, "%15s%n", choice, &length) == 1;
             at += length)
            complete_offer(choice, fixed[i].about, begin);
    }
}

static bool is_among(const char *words, const char *word)
{
    char spaced[40];
    snprintf(spaced, sizeof(spaced), " %s ", word);
    return !strchr(word, ' ') && strstr(words, spaced);
}

static int compare_names(const void *one, const void *other)
{
    return strcmp(one, other);
}

static void keep_name(void *name)
{
}

/*
 * Offer each name in a tree once.
 * @param offered The names so far, as a tree of tsearch(3). They are borrowed from `node`.
 */
static void offer_entries(const struct source *source, const struct lyd_node *node,
                          const char *begin, void **offered)
{
    for (; node; node = node->next) {
        if (strcmp(LYD_NAME(node), source->list) != 0) {
            offer_entries(source, lyd_child(node), begin, offered);
            continue;
        }
        const char *name = data_text(node, source->leaf);
        if (!tfind(name, offered, compare_names) && tsearch(name, offered, compare_names))
            complete_offer(name, source->about, begin);
    }
}

void complete_names(struct session *session, const char *command, const char *word,
                    const char *begin)
{
    offer_fixed(command, word, begin);
    for (size_t i = 0; session && i < COUNT(sources); i++) {
        const struct source *source = &sources[i];
        AUTO_TREE struct lyd_node *data = NULL;
        if (!is_among(source->words, word) ||
            (source->commands && !is_among(source->commands, command)))
            continue;
        session_get(session, source->filter, &data, NULL);
        void *offered = NULL;
        offer_entries(source, data, begin, &offered);
        tdestroy(offered, keep_name);
    }
}
