#include "agent/metrics/server.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/http/identity.h"
#include "agent/http/listen.h"
#include "agent/metrics/exchange.h"
#include "base/log.h"

#define OPENMETRICS "/noria-metrics:metrics/openmetrics"
/* How long a replaced server may keep its existing clients before they are disconnected. */
#define RETIRED_NS UINT64_C(60000000000)

struct metrics_server {
    struct exchanges *exchanges;
    struct site site;
    char *token;
    /*
     * The TLS files' metadata: `served` as of when the files were loaded, and `seen` as of the last
     * check.
     */
    struct identity_stamp served, seen;
    uint64_t retired; /* When another server took over the socket (uv_hrtime()), or 0. */
};

static struct identity_files files_of(const struct metrics_settings *settings)
{
    return (struct identity_files){OPENMETRICS "/tls", settings->certificate, settings->key, NULL};
}

static void server_free(struct metrics_server *server)
{
    if (server->site.socket >= 0)
        close(server->site.socket);
    if (server->site.identity >= 0)
        close(server->site.identity);
    free(server->token);
    free(server);
}

/*
 * Open a server.
 * @param before A server whose socket is taken over, or NULL to open a new socket.
 */
static enum outcome open_server(struct exchanges *exchanges,
                                const struct metrics_settings *settings,
                                const struct metrics_server *before, struct metrics_server **opened,
                                struct error *err)
{
    struct metrics_server *server = xcalloc(1, sizeof(*server));
    server->token = xstrdup(settings->token);
    server->exchanges = exchanges;
    server->site.socket = -1;
    const struct identity_files files = files_of(settings);
    identity_stamp(&files, &server->served);
    server->seen = server->served;
    enum outcome outcome = identity_read(&files, &server->site.identity, err);
    if (outcome == DONE) {
        server->site.socket = before ? fcntl(before->site.socket, F_DUPFD_CLOEXEC, 0)
                                     : http_listen(settings->address, settings->port);
        if (server->site.socket < 0)
            outcome =
                fail(err, errno == EADDRINUSE ? TAG_IN_USE : TAG_OPERATION_FAILED, OPENMETRICS,
                     "Cannot serve metrics on %s port %u: %s. Give another address or port.",
                     settings->address, settings->port, strerror(errno));
    }
    if (outcome != DONE) {
        server_free(server);
        return outcome;
    }
    server->site.token = server->token;
    exchanges_serve(exchanges, &server->site);
    log_info(AREA_AGENT, "metrics are served on %s port %u%s", settings->address, settings->port,
             settings->certificate ? " with TLS" : "");
    *opened = server;
    return DONE;
}

enum outcome metrics_server_open(struct exchanges *exchanges,
                                 const struct metrics_settings *settings,
                                 struct metrics_server **server, struct error *err)
{
    return open_server(exchanges, settings, NULL, server, err);
}

/*
 * Changed files count only once two checks in a row have seen the same version, so that files are
 * not read while they are being replaced.
 */
bool metrics_server_is_outdated(struct metrics_server *server,
                                const struct metrics_settings *settings)
{
    const struct identity_files files = files_of(settings);
    struct identity_stamp now;
    if (!settings->certificate || !identity_stamp(&files, &now) ||
        identity_stamp_same(&now, &server->served))
        return false;
    bool rests = identity_stamp_same(&now, &server->seen);
    server->seen = now;
    return rests;
}

enum outcome metrics_server_renew(const struct metrics_settings *settings,
                                  struct metrics_server *before, struct metrics_server **server,
                                  struct error *err)
{
    before->served = before->seen; /* so that unusable files are not tried again */
    enum outcome outcome = open_server(before->exchanges, settings, before, server, err);
    if (outcome != DONE)
        return outcome;
    exchanges_retire(before->exchanges, &before->site);
    before->retired = uv_hrtime();
    return DONE;
}

bool metrics_server_is_needed(const struct metrics_server *server)
{
    return !server->retired || uv_hrtime() - server->retired < RETIRED_NS;
}

void metrics_server_close(struct metrics_server *server)
{
    if (!server)
        return;
    exchanges_leave(server->exchanges, &server->site);
    if (!server->retired)
        shutdown(server->site.socket, SHUT_RDWR);
    server_free(server);
}
