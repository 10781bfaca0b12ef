#include "backends/ipvs/routes/exports.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Reply codes of bird (doc/reply_codes in its source). */
enum {
    BIRD_STATUS_END = 13,
    BIRD_PROTOCOL = 1002,
    BIRD_DETAILS = 1006,
    BIRD_ROUTE = 1007,
    BIRD_FIRST_ERROR = 8000,
};

/*
 * Copy `text` up to the first blank, quote or unprintable character. These characters are unsafe,
 * because session names are put into commands to the daemon, and every copied word appears in the
 * operational state.
 * @return Whether the text is not empty and was copied completely.
 */
static bool copy_word(char *word, size_t size, const char *text)
{
    size_t length = 0;
    while (length + 1 < size && text[length] > ' ' && text[length] <= '~' &&
           !strchr("'\"", text[length]))
        length++;
    memcpy(word, text, length);
    word[length] = '\0';
    return length && !text[length];
}

/*
 * Find the session with this name, or add it. Return NULL if the table is full or the name is
 * unusable.
 */
static struct ipvs_session *enter_session(struct ipvs_exports *exports, const char *name)
{
    struct ipvs_session *session = exports->sessions;
    for (; session < exports->sessions + exports->count; session++)
        if (!strcmp(session->name, name))
            return session;
    if (exports->count == IPVS_SESSIONS_MAX ||
        !copy_word(session->name, sizeof session->name, name))
        return NULL;
    exports->count++;
    return session;
}

/*
 * Add an exported prefix. An aggregate counts as an export of all its addresses, but a default
 * route is ignored.
 */
static void add_prefix(struct ipvs_exports *exports, const char *text)
{
    struct ip_address prefix;
    const char *slash = strchr(text, '/');
    const unsigned long length = slash ? strtoul(slash + 1, NULL, 10) : 0;
    if (!length || !ipvs_prefix_parse(text, &prefix) || length > prefix.length)
        return;
    prefix.length = (uint8_t)length;
    ipvs_prefixes_add(&exports->prefixes, &prefix);
}

/* Store a router ID. frr reports 0.0.0.0 while it has none. `text` may be NULL. */
static void set_router_id(char id[16], const char *text)
{
    if (ip_family(text) == AF_INET && strcmp(text, "0.0.0.0") != 0)
        snprintf(id, 16, "%.15s", text);
}

/* On point-to-point links, each member knows a router by another address. */
const char *ipvs_session_peer(const struct ipvs_session *session)
{
    if (*session->peer_id)
        return session->peer_id;
    return *session->neighbor ? session->neighbor : session->name;
}

/* Parsing bird's replies. */

/*
 * Return the text of the next line, and update *code. A line of bird's reply begins with a reply
 * code, or with a blank if the previous code still applies.
 */
static const char *next_line(char **rest, long *code)
{
    const char *line = strsep(rest, "\n");
    if (!line || !*line)
        return line;
    if (strspn(line, "0123456789") != 4 || !line[4])
        return line + 1;
    *code = strtol(line, NULL, 10);
    return line + 5;
}

bool ipvs_parse_bird_status(char *reply, struct ipvs_exports *exports)
{
    char word[32];
    long code = -1;
    for (const char *line; (line = next_line(&reply, &code));)
        if (sscanf(line, "Router ID is %31s", word) == 1)
            set_router_id(exports->router_id, word);
    return code == BIRD_STATUS_END;
}

static bool has_neighbors(const char *protocol)
{
    return !strcmp(protocol, "BGP") || !strcmp(protocol, "OSPF") || !strcmp(protocol, "RIP") ||
           !strcmp(protocol, "Babel");
}

bool ipvs_parse_bird_sessions(char *reply, struct ipvs_exports *exports)
{
    struct ipvs_session *session = NULL;
    char name[80], protocol[16], word[80];
    long code = -1;
    for (const char *line; code < BIRD_FIRST_ERROR && (line = next_line(&reply, &code));) {
        if (code == BIRD_PROTOCOL &&
            sscanf(line, "%79s %15s %*s %79s", name, protocol, word) == 3) {
            session = NULL;
            if (!has_neighbors(protocol))
                continue;
            if (!(session = enter_session(exports, name)))
                return false;
            copy_word(session->state, sizeof session->state, word);
            session->established = !strcmp(word, "up") && !strstr(line, " Alone");
            session->disabled = !strcmp(word, "down");
        } else if (code != BIRD_DETAILS || !session) {
            continue;
        } else if (sscanf(line, " BGP state: %79s", word) == 1) {
            copy_word(session->state, sizeof session->state, word);
            session->established = !strcmp(word, "Established");
        } else if (sscanf(line, " Neighbor address: %79s", word) == 1) {
            copy_word(session->neighbor, sizeof session->neighbor, word);
        } else if (sscanf(line, " Router ID: %79s", word) == 1) {
            set_router_id(exports->router_id, word);
        } else if (sscanf(line, " Neighbor ID: %79s", word) == 1) {
            set_router_id(session->peer_id, word);
        } else if (sscanf(line, " Last error: %79s", word) == 1) {
            session->disabled = false; /* bird itself has shut it down, as at a route limit. */
        }
    }
    return code == 0;
}

bool ipvs_parse_bird_routes(char *reply, struct ipvs_exports *exports)
{
    char word[64];
    long code = -1;
    for (const char *line; code < BIRD_FIRST_ERROR && (line = next_line(&reply, &code));)
        if (code == BIRD_ROUTE && sscanf(line, "%63[^ \t]", word) == 1)
            add_prefix(exports, word);
    return code == 0;
}

/* Parsing frr's replies. */

static bool add_peers(struct ipvs_exports *exports, json_t *family)
{
    json_t *peers = json_object_get(family, "peers"), *peer;
    const char *name;
    set_router_id(exports->router_id, json_string_value(json_object_get(family, "routerId")));
    json_object_foreach(peers, name, peer)
    {
        const char *state = json_string_value(json_object_get(peer, "state"));
        struct ipvs_session *session = state ? enter_session(exports, name) : NULL;
        if (!session)
            return false;
        copy_word(session->neighbor, sizeof session->neighbor, name);
        copy_word(session->state, sizeof session->state, state);
        session->established = !strcmp(state, "Established");
        session->disabled = strstr(state, "(Admin)");
    }
    return true;
}

bool ipvs_parse_frr_sessions(char *reply, struct ipvs_exports *exports)
{
    json_auto_t *json = json_loads(reply, 0, NULL);
    return json_is_object(json) && add_peers(exports, json_object_get(json, "ipv4Unicast")) &&
           add_peers(exports, json_object_get(json, "ipv6Unicast"));
}

bool ipvs_parse_frr_neighbors(char *reply, struct ipvs_exports *exports)
{
    json_auto_t *json = json_loads(reply, 0, NULL);
    for (size_t i = 0; i < exports->count; i++) {
        const json_t *peer = json_object_get(json, exports->sessions[i].name);
        set_router_id(exports->sessions[i].peer_id,
                      json_string_value(json_object_get(peer, "remoteRouterId")));
    }
    return true; /* Without an ID, the neighbour's address serves. */
}

bool ipvs_parse_frr_routes(char *reply, struct ipvs_exports *exports)
{
    /* The session lacks this family. frr 10.3 says so in doubled braces, which are not JSON. */
    if (strstr(reply, "No such neighbor or address family"))
        return true;
    json_auto_t *json = json_loads(reply, 0, NULL);
    json_t *routes = json_object_get(json, "advertisedRoutes"), *route;
    const char *prefix;
    json_object_foreach(routes, prefix, route)
    {
        add_prefix(exports, prefix);
    }
    return json_is_object(json);
}
