#include "agent/metrics/exchange.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "agent/access/access.h"
#include "agent/http/logins.h"
#include "agent/metrics/http_messages.h"
#include "agent/metrics/pages.h"
#include "agent/metrics/state.h"
#include "agent/metrics/worker.h"
#include "agent/program/companion.h"
#include "base/background.h"
#include "base/ip_address.h"
#include "base/ipc.h"
#include "base/log.h"

#define LOGINS_MOST 64  /* the most passwords that may wait to be checked */
#define PAGES_MOST 2048 /* the most requests that may wait for a slow page */
#define FULL_MS 1000    /* how long to wait for noria-http to read before a reply is dropped */

struct exchanges {
    struct agent *agent;
    struct companion *process;
    bool silent; /* noria-http has stopped accepting messages. */
    int socket;  /* The socket to noria-http. */
    int stop;    /* An eventfd that stops the thread that reads 'socket'. */
    uv_thread_t thread;
    struct logins *logins;
    struct worker *checker, *slow; /* The threads for password checks and for slow pages. */
    void *data[PAGES_MAX];         /* Each page's private data. */
    uv_mutex_t quick;              /* Held while a fast page is made. */
    uv_mutex_t lock;               /* Protects `sites`. */
    struct site *sites;
    int64_t last; /* The number given to the newest element of `sites`. */
};

/* One HTTP request. Only one thread at a time uses it. */
struct exchange {
    struct exchanges *all;
    int64_t number;
    struct page_request request;
    const struct page *page;
    char *user, *password; /* Owned; both are in one allocation. */
    const char *texts[HTTP_ASK_TEXTS];
    char copy[]; /* The storage for 'texts'. */
};

/* Answers. */

/*
 * Send a message to noria-http. If the socket is full, wait at most FULL_MS. noria-http normally
 * reads at once, so a longer wait means that it hangs.
 */
static void send_message(const struct exchanges *all, const struct ipc_message *message)
{
    struct pollfd room = {.fd = all->socket, .events = POLLOUT};
    while (!ipc_send(all->socket, message) && errno == EAGAIN && poll(&room, 1, FULL_MS) > 0)
        ;
}

static void exchange_free(struct exchange *exchange)
{
    if (exchange->password)
        explicit_bzero(exchange->password, strlen(exchange->password));
    explicit_bzero((char *)exchange->texts[HTTP_AUTHORIZATION],
                   strlen(exchange->texts[HTTP_AUTHORIZATION]));
    free(exchange->user);
    free(exchange);
}

static void send_answer(const struct exchanges *all, int64_t number,
                        const struct page_answer *answer)
{
    struct ipc_message message;
    char status[16], length[24] = "";
    snprintf(status, sizeof(status), "%u", answer->status);
    if (answer->file >= 0)
        snprintf(length, sizeof(length), "%llu", (unsigned long long)answer->length);
    ipc_begin(&message, HTTP_ANSWER, number);
    ipc_add(&message, status);
    ipc_add(&message, answer->text ? answer->text : "");
    ipc_add(&message, length);
    for (size_t i = 0; i < answer->header_count; i++) {
        ipc_add(&message, answer->headers[i].name);
        ipc_add(&message, answer->headers[i].value);
    }
    message.files[0] = answer->file;
    send_message(all, &message);
}

/* Send the reply to a request, and free the request. */
static void end_exchange(struct exchange *exchange, const struct page_answer *answer)
{
    send_answer(exchange->all, exchange->number, answer);
    if (answer->file >= 0)
        close(answer->file);
    exchange_free(exchange);
}

/*
 * End a request with a short text reply.
 * @param header,value An extra header and its value, or NULL.
 * @param text A static string.
 */
static void end_with_note(struct exchange *exchange, unsigned status, const char *header,
                          const char *value, const char *text)
{
    struct page_answer answer = {.file = -1};
    page_note(&answer, status, text);
    if (header)
        page_header(&answer, header, value);
    end_exchange(exchange, &answer);
}

static void ask_for_login(struct exchange *exchange)
{
    if (exchange->page->reader == PAGE_FOR_SCRAPERS)
        end_with_note(exchange, 401, "WWW-Authenticate", "Bearer",
                      "Give the token that is configured: Authorization: Bearer TOKEN.\n");
    else if (exchange->page->reader == PAGE_FOR_SCRIPTS && *exchange->texts[HTTP_AUTHORIZATION])
        end_with_note(exchange, 403, NULL, NULL, "This login is not valid.\n");
    else
        end_with_note(exchange, 401, "WWW-Authenticate", "Basic realm=\"Noria\", charset=\"UTF-8\"",
                      "Log in as a user of the agent, or give the token as the password.\n");
}

/* Continue a request on a worker thread. */
static void hand_over(struct exchange *exchange, struct worker *worker, void (*function)(void *arg))
{
    if (!worker_post(worker, function, exchange))
        end_with_note(exchange, 503, "Retry-After", "5", "Too many others ask at the moment.\n");
}

/* Pages. */

static void make_page(void *arg)
{
    struct exchange *exchange = arg;
    struct page_answer answer = {.status = 200, .file = -1};
    if (exchange->page->answer(&exchange->request, &answer))
        end_exchange(exchange, &answer);
    else
        end_with_note(exchange, 500, NULL, NULL, "There is no memory for the page.\n");
}

static void give_page(struct exchange *exchange)
{
    struct exchanges *all = exchange->all;
    if (exchange->page->slow) {
        hand_over(exchange, all->slow, make_page);
        return;
    }
    uv_mutex_lock(&all->quick);
    make_page(exchange);
    uv_mutex_unlock(&all->quick);
}

/* Authenticating the client. */

/*
 * Compare a client's secret with the token. The loop never stops early, so that the time taken
 * reveals nothing about the token.
 */
static bool is_same(const char *given, const char *token)
{
    size_t length = strlen(token), other = strlen(given);
    unsigned char differs = length != other;
    for (size_t i = 0; i < other; i++)
        differs |= (unsigned char)(given[i] ^ token[length ? i % length : 0]);
    return !differs;
}

/* Whether a user may fetch the metrics. This needs the same right as reading them by NETCONF. */
static bool may_scrape(struct agent *agent, const char *user)
{
    CLEANUP(access_end) struct access access = {0};
    CLEANUP(error_clear) struct error err = {0};
    return access_begin(agent, user, false, &access, &err) == DONE &&
           metrics_are_readable(agent, &access);
}

static void welcome(struct exchange *exchange)
{
    exchange->request.user = exchange->user;
    if (exchange->page->reader == PAGE_FOR_SCRAPERS &&
        !may_scrape(exchange->all->agent, exchange->user))
        end_with_note(exchange, 403, NULL, NULL,
                      "Access control does not let you read the metrics.\n");
    else
        give_page(exchange);
}

static void check_login(void *arg)
{
    struct exchange *exchange = arg;
    if (logins_check(exchange->all->logins, exchange->all->agent, exchange->user,
                     exchange->password, exchange->texts[HTTP_HOST]))
        welcome(exchange);
    else
        ask_for_login(exchange);
}

static bool is_this_node(const char *host)
{
    struct ip_address address;
    if (!ip_parse(host, &address))
        return false;
    return address.family == AF_INET ? address.octets[0] == IN_LOOPBACKNET
                                     : ip_equal(address, ip_of_octets(AF_INET6, &in6addr_loopback));
}

/* The access settings of the listening socket through which a client has connected. */
struct door {
    bool open, secure; /* `open`: the socket is still being served. `secure`: it uses TLS. */
    /* `token`: a bearer token is configured. `given`: the client has presented that token. */
    bool token, given;
};

static struct door find_door(struct exchanges *all, int64_t number, const char *given)
{
    struct door door = {0};
    uv_mutex_lock(&all->lock);
    for (const struct site *site = all->sites; site; site = site->next)
        if (site->number == number)
            door = (struct door){.open = true,
                                 .secure = site->identity >= 0,
                                 .token = site->token,
                                 .given = site->token && given && is_same(given, site->token)};
    uv_mutex_unlock(&all->lock);
    return door;
}

/*
 * Authenticate the client, then continue with the page. A password that is not cached is checked on
 * another thread.
 */
static void look_at_client(struct exchange *exchange)
{
    static const char bearer[] = "Bearer ", basic[] = "Basic ";
    struct exchanges *all = exchange->all;
    const char *given = exchange->texts[HTTP_AUTHORIZATION], *secret = NULL;
    bool by_name = !strncasecmp(given, basic, strlen(basic));
    if (!strncasecmp(given, bearer, strlen(bearer)))
        secret = given + strlen(bearer);
    else if (by_name && logins_decode(given + strlen(basic), &exchange->user, &exchange->password))
        secret = exchange->password;
    struct door door = find_door(all, strtoll(exchange->texts[HTTP_SERVER], NULL, 10), secret);
    exchange->request.open = true;
    if (door.given || (door.open && !door.token && exchange->page->reader == PAGE_FOR_SCRAPERS)) {
        give_page(exchange);
        return;
    }
    exchange->request.open = false;
    const bool exposed = !is_this_node(exchange->texts[HTTP_HOST]) && !door.secure;
    if (door.open && secret && (!exchange->user || exposed))
        log_notice(AREA_AGENT, "login from %s by HTTP failed: %s", exchange->texts[HTTP_HOST],
                   exchange->user ? "the password is not the token, and came without TLS"
                                  : "the token of the metrics is wrong");
    if (!door.open)
        end_with_note(exchange, 503, "Retry-After", "1", "The server's settings are changing.\n");
    else if (!exchange->user)
        ask_for_login(exchange);
    else if (exposed)
        end_with_note(exchange, 403, NULL, NULL,
                      "From other nodes, passwords are taken over TLS alone: configure "
                      "/metrics/openmetrics/tls, or give the token as the password.\n");
    else if (logins_know(all->logins, all->agent, exchange->user, exchange->password))
        welcome(exchange);
    else
        hand_over(exchange, all->checker, check_login);
}

/* Requests. */

static struct exchange *exchange_new(struct exchanges *all, const struct ipc_message *message)
{
    struct exchange *exchange = xcalloc(1, sizeof(*exchange) + message->length + 1);
    exchange->all = all;
    exchange->number = message->number;
    memcpy(exchange->copy, message->texts, message->length);
    const char *at = exchange->copy, *end = at + message->length;
    for (size_t i = 0; i < HTTP_ASK_TEXTS; i++) {
        exchange->texts[i] = at;
        at += at < end ? strlen(at) + 1 : 0;
    }
    return exchange;
}

static void take_request(struct exchanges *all, const struct ipc_message *message)
{
    size_t number = 0;
    struct exchange *exchange = exchange_new(all, message);
    while (pages[number] && strcmp(exchange->texts[HTTP_PATH], pages[number]->path) != 0)
        number++;
    exchange->page = pages[number];
    exchange->request =
        (struct page_request){.agent = all->agent,
                              .data = pages[number] ? all->data[number] : NULL,
                              .accept = exchange->texts[HTTP_ACCEPT],
                              .kind = exchange->texts[HTTP_KIND],
                              .gzip = strstr(exchange->texts[HTTP_ENCODINGS], "gzip")};
    if (exchange->page)
        look_at_client(exchange);
    else
        end_with_note(exchange, 404, NULL, NULL,
                      "There is no such page: / is the status, /metrics has the metrics.\n");
}

static void hear(void *arg)
{
    struct exchanges *all = arg;
    struct ipc_message message;
    background_enter(BACKGROUND_WORK); /* lower this thread's priority, so that commits go first */
    struct pollfd waits[] = {{.fd = all->socket, .events = POLLIN},
                             {.fd = all->stop, .events = POLLIN}};
    while (poll(waits, 2, -1) > 0 || errno == EINTR) {
        if (waits[1].revents)
            return;
        int got = waits[0].revents ? ipc_receive(all->socket, &message) : -1;
        if (got > 0) {
            ipc_close(&message);
            if (message.kind == HTTP_ASK)
                take_request(all, &message);
            explicit_bzero(message.texts, message.length);
        }
    }
}

/* The listening sockets that noria-http serves. */

/*
 * Pass a listening socket and its certificate to noria-http without blocking the core thread. If
 * that fails, exchanges_rest() retries.
 */
static void send_site(const struct exchanges *all, struct site *site)
{
    struct ipc_message message;
    ipc_begin(&message, HTTP_SERVE, site->number);
    message.files[0] = site->socket;
    message.files[1] = site->identity;
    site->told = ipc_send(all->socket, &message);
}

static void send_order(const struct exchanges *all, enum http_message kind, int64_t number)
{
    struct ipc_message message;
    ipc_begin(&message, kind, number);
    send_message(all, &message);
}

/*
 * Called when noria-http has exited. Send all active listening sockets again, so that the restarted
 * process receives them.
 */
static void on_end(void *arg)
{
    const struct exchanges *all = arg;
    for (struct site *site = all->sites; site; site = site->next)
        if (!site->retired)
            send_site(all, site);
}

void exchanges_serve(struct exchanges *exchanges, struct site *site)
{
    uv_mutex_lock(&exchanges->lock);
    site->number = ++exchanges->last;
    site->next = exchanges->sites;
    exchanges->sites = site;
    uv_mutex_unlock(&exchanges->lock);
    send_site(exchanges, site);
}

void exchanges_retire(struct exchanges *exchanges, struct site *site)
{
    site->retired = true;
    send_order(exchanges, HTTP_RETIRE, site->number);
}

void exchanges_leave(struct exchanges *exchanges, struct site *site)
{
    uv_mutex_lock(&exchanges->lock);
    struct site **place = &exchanges->sites;
    while (*place && *place != site)
        place = &(*place)->next;
    if (*place)
        *place = site->next;
    uv_mutex_unlock(&exchanges->lock);
    send_order(exchanges, HTTP_END, site->number);
}

/* Start and stop. */

/*
 * The core thread must not wait for a page that is being generated. If the lock `quick` is busy,
 * the clean-up of the caches is skipped until the next call.
 */
void exchanges_rest(struct exchanges *exchanges)
{
    for (struct site *site = exchanges->sites; site; site = site->next)
        if (!site->told && !site->retired)
            send_site(exchanges, site);
    if (uv_mutex_trylock(&exchanges->quick))
        return;
    for (size_t i = 0; pages[i]; i++)
        if (pages[i]->rest)
            pages[i]->rest(exchanges->data[i]);
    uv_mutex_unlock(&exchanges->quick);
}

static void on_silence_changed(void *arg, bool silent)
{
    struct exchanges *all = arg;
    all->silent = silent;
}

bool exchanges_is_silent(const struct exchanges *exchanges)
{
    return exchanges->silent;
}

static bool begin(struct exchanges *all)
{
    static const struct companion_options options = {
        .name = "noria-http", .area = AREA_AGENT, .loss = "and clients have to ask anew"};
    struct companion_options own = options;
    own.ended = on_end;
    own.silence_changed = on_silence_changed;
    own.arg = all;
    all->stop = eventfd(0, EFD_CLOEXEC);
    all->logins = logins_new();
    all->checker = worker_new(LOGINS_MOST);
    all->slow = worker_new(PAGES_MOST);
    if (all->stop < 0 || !all->logins || !all->checker || !all->slow)
        return false;
    all->process = companion_start(&all->agent->loop, &own);
    if (!all->process)
        return false;
    all->socket = companion_socket(all->process);
    fcntl(all->socket, F_SETFL, O_NONBLOCK);
    for (size_t i = 0; pages[i]; i++)
        all->data[i] = xcalloc(1, pages[i]->data_size);
    return !uv_thread_create(&all->thread, hear, all);
}

/* Free everything. Stop the worker threads first, because they use the rest. */
static void end(struct exchanges *all)
{
    worker_free(all->checker);
    worker_free(all->slow);
    for (size_t i = 0; pages[i]; i++) {
        if (pages[i]->end && all->data[i])
            pages[i]->end(all->data[i]);
        free(all->data[i]);
    }
    companion_end(all->process);
    logins_free(all->logins);
    if (all->stop >= 0)
        close(all->stop);
    uv_mutex_destroy(&all->quick);
    uv_mutex_destroy(&all->lock);
    free(all);
}

struct exchanges *exchanges_new(struct agent *agent)
{
    struct exchanges *all = xcalloc(1, sizeof(*all));
    all->agent = agent;
    all->stop = -1;
    uv_mutex_init(&all->quick);
    uv_mutex_init(&all->lock);
    if (begin(all))
        return all;
    end(all);
    return NULL;
}

void exchanges_free(struct exchanges *exchanges)
{
    uint64_t one = 1;
    if (!exchanges)
        return;
    if (write(exchanges->stop, &one, sizeof(one)) < 0)
        log_error(AREA_AGENT, "the thread for HTTP cannot be ended: %s", strerror(errno));
    uv_thread_join(&exchanges->thread);
    end(exchanges);
}
