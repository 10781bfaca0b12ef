/*
 * Split a word that holds the values of several leaves.
 */
#include "cli/grammar/endpoint.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "base/ip_address.h"
#include "base/string_match.h"
#include "cli/grammar/value.h"

static const char *const protocols[] = {"tcp", "udp", "sctp"};

static const struct lysc_node *sibling(const struct lysc_node *leaf, const char *name)
{
    const struct lysc_node *found =
        lys_find_child(lysc_data_parent(leaf), leaf->module, name, 0, LYS_LEAF, 0);
    return found == leaf ? NULL : found;
}

/*
 * Return the port leaf that goes with an address leaf: "connect-port" for "connect-address", and
 * "port" for "address", "server", "host" and "multicast-group".
 */
static const struct lysc_node *port_of(const struct lysc_node *leaf)
{
    static const char *const hosts[] = {"address", "server", "host", "multicast-group"};
    const char *end = strrchr(leaf->name, '-');
    char name[64];
    if (string_index(leaf->name, hosts, COUNT(hosts)) >= 0)
        return sibling(leaf, "port");
    if (!end || strcmp(end, "-address") != 0)
        return NULL;
    snprintf(name, sizeof(name), "%.*s-port", (int)(end - leaf->name), leaf->name);
    return sibling(leaf, name);
}

static const struct lysc_node *protocol_of(const struct lysc_node *leaf)
{
    const struct lysc_node *found = sibling(leaf, "protocol");
    return found ? found : sibling(leaf, "transport");
}

/*
 * Add one part of a word to endpoint->more. `value` is NULL if the word lacks that part. Return
 * false if there is a value but no leaf for it.
 */
static bool add(struct endpoint *endpoint, const struct lysc_node *leaf, const char *value)
{
    if (!value || !leaf)
        return !value;
    endpoint->more[endpoint->count].leaf = leaf;
    endpoint->more[endpoint->count++].value = value;
    return true;
}

/*
 * Terminate a string at a separator, and return what follows. Return NULL if `separator` is NULL.
 */
static char *cut(char *separator)
{
    if (!separator)
        return NULL;
    *separator = '\0';
    return separator + 1;
}

/* Consume a prefix such as "udp:", "udp6:" or "tcp://". Return the protocol, or NULL. */
static const char *take_protocol(char **text)
{
    for (size_t i = 0; i < COUNT(protocols); i++) {
        if (strncasecmp(*text, protocols[i], strlen(protocols[i])) != 0)
            continue;
        char *rest = *text + strlen(protocols[i]);
        rest += *rest == '6';
        if (*rest != ':')
            break;
        *text = rest + (strncmp(rest, "://", 3) ? 1 : 3);
        return protocols[i];
    }
    return NULL;
}

/*
 * Cut the port off "HOST:PORT" or "[HOST]:PORT", and remove the brackets. Return the port, or NULL.
 */
static char *take_port(char **host)
{
    char *close = **host == '[' ? strchr(*host, ']') : NULL, *colon = strchr(*host, ':');
    if (!close)
        return colon == strrchr(*host, ':') ? cut(colon) : NULL;
    if (close[1] && close[1] != ':')
        return NULL;
    ++*host;
    return *cut(close) ? close + 2 : NULL;
}

bool endpoint_split(const struct lysc_node *leaf, const char *word, struct endpoint *endpoint)
{
    const struct lysc_node *last_leaf = sibling(leaf, "last-address");
    const bool is_main = !strcmp(leaf->name, "address");
    if (strlen(word) >= sizeof(endpoint->text))
        return false;
    char *host = endpoint->text;
    stpcpy(host, word);
    const char *protocol = take_protocol(&host), *length = cut(strrchr(host, '/'));
    if (length && isalpha((unsigned char)*length) && !protocol) {
        protocol = length;
        length = NULL;
    }
    const char *port = take_port(&host), *last = last_leaf ? cut(strchr(host, '-')) : NULL;
    const struct lysc_node *length_leaf = is_main ? sibling(leaf, "prefix-length") : NULL;
    if (length && !length_leaf && strpbrk(host, ".:") &&
        !strcmp(length, strchr(host, ':') ? "128" : "32"))
        length = NULL; /* A plain address already implies /32 or /128. */
    endpoint->value = host;
    endpoint->count = 0;
    return value_fits(leaf, host) && add(endpoint, port_of(leaf), port) &&
           add(endpoint, length_leaf, length) && add(endpoint, is_main ? last_leaf : NULL, last) &&
           add(endpoint, is_main || !strcmp(leaf->name, "port") ? protocol_of(leaf) : NULL,
               protocol);
}

static bool is_number(const char *text, size_t digits)
{
    return *text && strlen(text) <= digits && !text[strspn(text, "0123456789")];
}

bool endpoint_read_address(const char *word, struct endpoint_address *address)
{
    char text[80], *host = text;
    struct ip_address ip;
    if (strlen(word) >= sizeof(text))
        return false;
    stpcpy(text, word);
    *address = (struct endpoint_address){.protocol = take_protocol(&host)};
    const char *suffix = cut(strrchr(host, '/')), *port = take_port(&host);
    for (size_t i = 0; suffix && i < COUNT(protocols); i++)
        if (!strcasecmp(suffix, protocols[i])) {
            address->protocol = protocols[i];
            suffix = NULL;
        }
    if ((suffix && !is_number(suffix, 3)) || (port && !is_number(port, 5)))
        return false;
    stpcpy(address->port, port ? port : "");
    const bool valid = ip_parse(host, &ip);
    ip_text(ip, address->address);
    return valid;
}

bool endpoint_read_unbracketed(const char *word, struct endpoint_address *address)
{
    const char *colon = strrchr(word, ':');
    char text[80];
    return colon && colon != strchr(word, ':') &&
           snprintf(text, sizeof(text), "[%.*s]%s", (int)(colon - word), word, colon) <
               (int)sizeof(text) &&
           endpoint_read_address(text, address) && *address->port;
}
