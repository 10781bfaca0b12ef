#include "cli/guesses.h"

#include <stdio.h>
#include <string.h>

/*
 * One row of a lookup table. `words` lists the words that a user may type, each followed by a
 * space. `means` is the command or the advice for those words. A row with NULL in `words` ends the
 * table.
 */
struct guess {
    const char *words, *means;
};

#define CLUSTER                                                                                    \
    "'noria cluster' shows the cluster, 'noria set cluster' changes it, and 'noria call cluster "  \
    "--help' lists its actions"

static const struct guess commands[] = {
    {"diff ", "compare"},
    {"server virtual-server virtual-servers virtual_server vs lvs ipvs ", "servers"},
    {"volume drbd ", "volumes"},
    {"alarm alerts ", "alarms"},
    {"connection conns ", "connections"},
    {"logs events ", "log"},
    {"configuration conf ", "config"},
    {0},
};

static const struct guess advice[] = {
    {"apply reload push ", "'noria commit' makes the candidate the running configuration"},
    {"save write ", "'noria commit' also stores the configuration"},
    {"list ls services ipvsadm ", "'noria servers' lists the virtual servers"},
    {"real-server real-servers real_server reals rs backends health checks ",
     "'noria servers NAME' shows the real servers of a virtual server, and their checks"},
    {"stats statistics monitor watch ", "'noria top' shows the traffic as it changes"},
    {"add create new init ", "'noria set' adds, as in 'noria set virtual-server web address "
                             "192.0.2.80:80'"},
    {"remove rm del unset ", "'noria delete' removes, as in 'noria delete virtual-server web'"},
    {"weight ", "use 'noria set virtual-server NAME real-server ADDRESS:PORT weight NUMBER'"},
    {"mv ", "'noria rename' gives an entry another name"},
    {"export dump ", "'noria config' prints the configuration, and 'noria backup FILE' saves all"},
    {"check test verify ", "'noria validate' checks the candidate, 'noria diagnose' the services"},
    {"undo revert reset checkout stash ",
     "'noria discard' drops edits, and 'noria rollback REVISION' goes back"},
    {"confirm ", "a further 'noria commit' confirms a commit"},
    {"disable ", "'noria drain' takes real servers out of service"},
    {"enable undrain ", "'noria resume' puts real servers back into service"},
    {"switchover standby move ", "'noria fail-over' hands VRRP addresses over, and 'noria group "
                                 "hand-over' all services"},
    {"keepalived instance instances vip vips ", "'noria vrrp' shows the VRRP instances"},
    {"members nodes peers ", "'noria group' shows the members of the device group"},
    {"invite join leave ", "use 'noria group invite', 'noria group join' or 'noria group leave'"},
    {"hand-over handover take-back maintenance ",
     "use 'noria group hand-over', 'noria group maintenance' or 'noria group take-back'"},
    {"get describe info ", "'noria show' prints configuration and state, as in 'noria show "
                           "virtual-server web'"},
    {"blame ", "'noria history' lists the commits, and 'noria log' says who changed what"},
    {"activate deactivate ", "use 'noria set virtual-server NAME enabled true', or 'false'"},
    {"copy cp insert replace ", "'noria edit' opens the configuration in an editor"},
    {"annotate ", "use 'noria set virtual-server NAME description TEXT'"},
    {"request ", "'noria call' calls actions; 'noria call cluster --help' lists some"},
    {"run ", "leave out 'run': all commands also work at the prompt of 'noria configure'"},
    {"clear flush zero ", "'noria delete' removes, and 'noria call virtual-server NAME "
                          "zero-statistics' resets counters"},
    {"resource resources node property constraint stonith quorum cleanup unstandby pcs crm ",
     CLUSTER},
    {"pull sync ", "a commit reaches all members of a device group; 'noria group' shows them"},
    {"start stop restart ", "systemd runs the agent, as in 'systemctl restart noriad'"},
    {0},
};

/* Options of ipvsadm and keepalived. */
static const struct guess options[] = {
    {"-L -l -S -A -a -E -e -D -d -C -Z -R --list --save --add-service --add-server --clear ",
     "In place of ipvsadm's options, 'noria servers' lists virtual servers, and 'noria set' "
     "changes them"},
    {"-f -t --use-file --config-test --restore ",
     "'noria import' converts the file of another program, 'noria load' reads the result, and "
     "'noria validate' checks it"},
    {"-v ", "'noria --version' prints the version"},
    {0},
};

/* Arguments that other programs take. The words in each row are a command, a '/' and an argument.
 */
static const struct guess arguments[] = {
    {"commit/check commit/--dry-run commit/--check ", "'noria validate' checks without a commit"},
    {"commit/confirmed commit/confirm ", "use 'noria commit --confirm 10m'"},
    {"commit/comment commit/-m commit/--message ", "use 'noria commit --comment TEXT'"},
    {"commit/-a commit/--all commit/and-quit ", "'noria commit' alone commits all changes"},
    {"compare/rollback compare/HEAD compare/--cached compare/--staged history/-p log/-p ",
     "'noria compare' shows what is not committed, and 'noria compare REVISION' the changes since "
     "a revision of 'noria history'"},
    {"log/--oneline show/system ", "'noria history' lists the commits"},
    {"rollback/-1 rollback/last ",
     "'noria rollback' alone takes the previous revision; 'noria discard' drops what is not "
     "committed"},
    {"load/merge load/set ", "'noria load FILE' merges"},
    {"load/override load/replace load/update ", "use 'noria load --replace FILE'"},
    {"configure/private ", "use 'noria configure --private'"},
    {"config/t config/term config/terminal ", "use 'noria configure'"},
    {"show/run show/running show/running-config show/startup-config ",
     "'noria config' prints the running configuration"},
    {"show/version ", "use 'noria --version'"},
    {"status/--full status/--all status/-v ", "'noria show' has all data"},
    {"servers/list servers/show servers/status ", "use 'noria servers', or 'noria servers NAME'"},
    {"servers/add servers/create servers/delete vrrp/add vrrp/create vrrp/delete volumes/add "
     "volumes/create volumes/delete ",
     "'noria set' adds, and 'noria delete' removes"},
    {"vrrp/instance vrrp/show ", "use 'noria vrrp NAME'"},
    {"vrrp/failover vrrp/fail-over ", "use 'noria fail-over'"},
    {"cluster/start cluster/stop cluster/setup cluster/standby cluster/unstandby cluster/node "
     "cluster/resource cluster/config ",
     CLUSTER},
    {"alarms/clear alarms/ack ", "an alarm ends with its cause; 'noria diagnose' says what to do"},
    {"group/add group/create group/init group/setup ",
     "'noria group invite' founds a group, and prints the command for the new node"},
    {"group/delete group/rm ", "use 'noria group remove NAME', or 'noria group leave'"},
    {"group/standby group/failover group/fail-over group/unstandby ",
     "use 'noria group hand-over', 'noria group maintenance' or 'noria group take-back'"},
    {"drain/all ", "'noria group hand-over' moves all addresses to another member"},
    {0},
};

static const char *find(const struct guess *guess, const char *word)
{
    const size_t length = strlen(word);
    for (; guess->words; guess++)
        for (const char *at = guess->words; *at; at = strchr(at, ' ') + 1)
            if (strcspn(at, " ") == length && !strncmp(at, word, length))
                return guess->means;
    return NULL;
}

const char *guess_command(const char *word)
{
    return find(commands, word);
}

const char *guess_advice(const char *word)
{
    return find(advice, word);
}

const char *guess_option(const char *option)
{
    return find(options, option);
}

const char *guess_argument(const char *command, const char *argument)
{
    char both[64];
    snprintf(both, sizeof(both), "%s/%s", command, argument ? argument : "");
    return find(arguments, both);
}
