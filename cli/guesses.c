#include "cli/guesses.h"

#include <stddef.h>
#include <string.h>

/*
 * One row of a lookup table. `words` lists the words that a user may type, each followed by a
 * space. `means` is the command or the advice for those words. A row with NULL in `words` ends the
 * table.
 */
struct guess {
    const char *words, *means;
};

static const struct guess commands[] = {
    {"diff ", "compare"},
    {"server virtual-server virtual-servers virtual_server vs lvs ipvs ", "servers"},
    {"volume drbd ", "volumes"},
    {"alarm alerts ", "alarms"},
    {"connection conns ", "connections"},
    {"logs events ", "log"},
    {"configuration ", "config"},
    {0},
};

static const struct guess advice[] = {
    {"apply reload ", "'noria commit' makes the candidate the running configuration"},
    {"save write ", "'noria commit' also stores the configuration"},
    {"list ls services ipvsadm ", "'noria servers' lists the virtual servers"},
    {"real-server real-servers real_server reals rs backends health checks ",
     "'noria servers NAME' shows the real servers of a virtual server, and their checks"},
    {"stats statistics monitor watch ", "'noria top' shows the traffic as it changes"},
    {"add create new ", "'noria set' adds, as in 'noria set virtual-server web address "
                        "192.0.2.80:80'"},
    {"remove rm del unset ", "'noria delete' removes, as in 'noria delete virtual-server web'"},
    {"weight ", "use 'noria set virtual-server NAME real-server ADDRESS:PORT weight NUMBER'"},
    {"mv ", "'noria rename' gives an entry another name"},
    {"export dump ", "'noria config' prints the configuration, and 'noria backup FILE' saves all"},
    {"check test verify ", "'noria validate' checks the candidate, 'noria diagnose' the services"},
    {"undo revert ", "'noria discard' drops edits, and 'noria rollback REVISION' goes back"},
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
    {"start stop restart ", "systemd runs the agent, as in 'systemctl restart noriad'"},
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
