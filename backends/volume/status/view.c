/*
 * The two tables of replicated volumes that the command `noria` and the status page show. The first
 * has a row for each volume and peer, and the second has a row for each service.
 */
#include "view/data.h"
#include "view/table.h"

/*
 * Return the state of the peer's copy of a volume, or NULL. The table row names the volume and the
 * peer.
 */
static const struct lyd_node *find_replica(const struct view_row *row)
{
    DATA_FOR(row->parts[0], "peer", replica)
        if (data_is(replica, "name", data_text(row->parts[1], "name")))
            return replica;
    return NULL;
}

static void write_peer_disk(FILE *out, const struct view_row *row)
{
    const char *disk = data_text(find_replica(row), "disk-state");
    fputs(*disk || !data_is(row->parts[1], "connection-state", "Connected") ? disk : "unknown",
          out);
}

static void write_done(FILE *out, const struct view_row *row)
{
    const char *done = data_text(find_replica(row), "done");
    if (*done)
        fprintf(out, "%s %%", done);
}

static void write_resource(FILE *out, const struct view_row *row)
{
    fputs(data_text(lyd_parent(row->object), "name"), out);
}

static const struct view_column volume_columns[] = {
    {"VOLUME", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT, .once = true},
    {"NUMBER", "{volume/number}", .right = true, .once = true},
    {"ROLE", "{role}|{order/kind=down}down|{*}", .ink = INK_STATE, .once = true},
    {"DISK", "{role?}[{volume/disk-state}|unknown]", .ink = INK_STATE, .once = true},
    {"SIZE", "{volume/size!=0}{volume/size:KiB}", .right = true, .once = true},
    {"PEER", "{peer/name}", .shrinks = SHRINK_CUT},
    {"CONNECTION", "{peer/connection-state}|{role=}{!}none|unknown", .ink = INK_STATE},
    {"PEER'S DISK", .cell = write_peer_disk, .ink = INK_STATE},
    {"SYNCHRONISED", .cell = write_done, .right = true},
    {0},
};

static const struct view_column service_columns[] = {
    {"VOLUME", .cell = write_resource, .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"SERVICE", "{name}", .shrinks = SHRINK_CUT},
    {"STATE", "{*}", .ink = INK_STATE},
    {0},
};

static const struct view_table tables[] = {
    {.objects = "volumes/resource[name]",
     .parts = {"volume", "peer"},
     .state = "{#DISK}|{enabled=false}disabled|{order/kind=down}down|unknown",
     .wording = WORD_OF_PARTS,
     .columns = volume_columns,
     .name = "{name}/{volume/number}",
     .about = "{role}[, {#SIZE}]",
     .why = "{fault}|order {order/kind}[: {order/reason}]"},
    {.objects = "volumes/resource[name]/service[name]",
     .state = "{state}|unknown",
     .wording = WORD_FOLLOWS,
     .columns = service_columns},
    {0},
};

static const struct event_sentence sentences[] = {
    {"volume-role-change", NULL, NULL, "Volume {resource} changed from {former-state} to {state}"},
    {"volume-connection-change", NULL, NULL,
     "The connection of volume {resource} to {peer} changed from {former-state} to {state}"},
    {"volume-disk-change", NULL, NULL,
     "The disk of volume {resource}/{volume} on {node} changed from {former-state} to {state}"},
    {"volume-replication-change", NULL, NULL,
     "The replication of volume {resource}/{volume} to {peer} changed from {former-state} to "
     "{state}"},
    {"volume-verified", NULL, NULL,
     "Volume {resource}/{volume} was compared with {peer}; differences: {differences}"},
    {0},
};

const struct view_section volume_view = {
    .container = "/noria-volume:volumes",
    .areas = {"volumes"},
    .id = "volumes",
    .title = "Volumes",
    .command = "volumes",
    .summary = "Replicated volumes",
    .nothing = "No volume is configured.",
    .filter =
        "<volumes xmlns=\"urn:noria:yang:noria-volume\"><resource><name/><enabled/><role/><fault/>"
        "<split-brain/><suspended/><force-io-failures/><order/><peer/><volume/>"
        "<service><name/><state/></service></resource></volumes>",
    .tables = tables,
    .sentences = sentences,
};
