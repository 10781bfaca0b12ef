#include "agent/mail/delivery.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <uv.h>

#include "agent/program/node_file.h"
#include "agent/program/program.h"
#include "base/libcurl.h"
#include "base/path_probe.h"

#define URL_SIZE 1024
#define MS UINT64_C(1000000)
#define SECOND (1000 * MS)

/* How long anything may take once the agent ends; milliseconds. */
#define HURRY_MS 2000

/*
 * Whoever has been given a whole message may take so long to say that it is his. Who gives up
 * before, sends the message again, though it was taken (RFC 5321, 4.5.3.2.6; RFC 1047). A program
 * may wait for a server itself. Seconds.
 */
#define TAKING 600

/* By a program. */

/* Line ends as programs have them: sendmail(8) makes those of SMTP itself. */
static char *with_plain_ends(const char *message, size_t *size)
{
    char *text = xmalloc(strlen(message) + 1), *to = text;
    for (; *message; message++)
        if (*message != '\r')
            *to++ = *message;
    *size = (size_t)(to - text);
    return text;
}

/* What became of a message that a program was given. */
struct handing {
    const char *path;
    enum mail_result result;
    char *error; /* of MAIL_ERROR_SIZE bytes */
};

static void judge(void *arg, const struct program_result *ended)
{
    struct handing *handing = arg;
    char ending[PROGRAM_ENDING_SIZE];
    if (!ended->fault && !ended->late && !ended->status) {
        handing->result = MAIL_SENT;
        return;
    }
    snprintf(handing->error, MAIL_ERROR_SIZE, "%s %s", handing->path,
             program_ending(ended, ending));
    switch (ended->late ? EX_TEMPFAIL : ended->status) {
    case EX_DATAERR:
    case EX_NOUSER:
    case EX_NOHOST:
        handing->result = MAIL_REFUSED;
        break;
    default:
        handing->result = MAIL_LATER;
    }
}

static enum mail_result by_program(const struct mail_settings *settings, char *const *addresses,
                                   const char *message, const atomic_bool *hurry,
                                   char error[MAIL_ERROR_SIZE])
{
    struct handing handing = {.path = settings->program, .result = MAIL_LATER, .error = error};
    size_t count = 0, size;
    while (addresses[count])
        count++;
    char *words[count + 6], **at = words, *text = with_plain_ends(message, &size);
    *at++ = settings->program;
    *at++ = (char *)"-i";
    *at++ = (char *)"-f";
    *at++ = settings->from;
    *at++ = (char *)"--";
    memcpy(at, addresses, (count + 1) * sizeof(*at));
    const struct program_options options = {.arguments = words,
                                            .configured = true,
                                            .input = text,
                                            .input_size = size,
                                            .limit_ms = TAKING * 1000,
                                            .done = judge,
                                            .arg = &handing};
    if (!program_run(&options, hurry))
        snprintf(error, MAIL_ERROR_SIZE, "there is no memory to run %s", settings->program);
    free(text);
    return handing.result;
}

/* By SMTP. */

/* What of a message is still to be sent, until when, and whether there is a hurry. */
struct upload {
    const char *text;
    size_t left;
    uint64_t end; /* uv_hrtime() */
    bool late;
    uint64_t hurried; /* since when (uv_hrtime()); 0: not */
    const atomic_bool *hurry;
};

/* What was said between the agent and the server. */
struct talk {
    bool logged_in;
    char recipient[MAIL_ERROR_SIZE]; /* the last command, if it named a recipient */
    char refused[MAIL_ERROR_SIZE];   /* the last recipient that was refused, and the answer */
};

/* Of commands only those that name a recipient are looked at: others hold a password. */
static int overhear(CURL *easy, curl_infotype kind, char *text, size_t size, void *arg)
{
    struct talk *talk = arg;
    int length = size < 100 ? (int)size : 100;
    bool names = size > 8 && !strncmp(text, "RCPT TO:", 8);
    if (kind == CURLINFO_HEADER_OUT)
        snprintf(talk->recipient, sizeof(talk->recipient), "%.*s", names ? length - 8 : 0,
                 names ? text + 8 : "");
    if (kind != CURLINFO_HEADER_IN || !size)
        return 0;
    talk->logged_in = talk->logged_in || (size > 3 && !strncmp(text, "235", 3));
    if ((*text == '4' || *text == '5') && *talk->recipient)
        snprintf(talk->refused, sizeof(talk->refused), "%.*s is refused: %.*s",
                 (int)strcspn(talk->recipient, "\r\n"), talk->recipient, length, text);
    talk->refused[strcspn(talk->refused, "\r\n")] = '\0';
    return 0;
}

static size_t give(char *buffer, size_t size, size_t count, void *arg)
{
    struct upload *upload = arg;
    size_t length = size * count < upload->left ? size * count : upload->left;
    memcpy(buffer, upload->text, length);
    upload->text += length;
    upload->left -= length;
    if (!upload->left) /* the server's turn has come */
        upload->end = uv_hrtime() + TAKING * SECOND;
    return length;
}

static int look(void *arg, curl_off_t a, curl_off_t b, curl_off_t c, curl_off_t d)
{
    struct upload *upload = arg;
    uint64_t now = uv_hrtime();
    if (atomic_load(upload->hurry) && !upload->hurried)
        upload->hurried = now;
    upload->late = now > upload->end;
    return upload->late || (upload->hurried && now - upload->hurried > HURRY_MS * MS);
}

/* @return Whether there is a password where one is needed. */
static bool set_login(CURL *easy, const struct mail_settings *settings, char error[MAIL_ERROR_SIZE])
{
    char password[NODE_FILE_READ_SIZE];
    if (settings->username)
        libcurl.curl_easy_setopt(easy, CURLOPT_USERNAME, settings->username);
    if (!settings->username || !settings->password_file)
        return true;
    if (node_file_read(settings->password_file, password) <= 0) {
        snprintf(error, MAIL_ERROR_SIZE, "no password can be read from %s",
                 settings->password_file);
        return false;
    }
    password[strcspn(password, "\r\n")] = '\0';
    libcurl.curl_easy_setopt(easy, CURLOPT_PASSWORD, password);
    explicit_bzero(password, sizeof(password));
    return true;
}

static void set_options(CURL *easy, const struct mail_settings *settings, struct upload *upload)
{
    char url[URL_SIZE];
    /* libcurl names this node to the server by what follows the server's name. */
    snprintf(url, sizeof(url), "%s%s", settings->url, settings->helo ? settings->helo : "");
    libcurl.curl_easy_setopt(easy, CURLOPT_URL, url);
    libcurl.curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* abandon a resolver that hangs */
    libcurl.curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
    libcurl.curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, (long)settings->timeout);
    libcurl.curl_easy_setopt(easy, CURLOPT_SERVER_RESPONSE_TIMEOUT,
                             (long)TAKING); /* look() is sooner */
    libcurl.curl_easy_setopt(easy, CURLOPT_MAIL_FROM, settings->from);
    libcurl.curl_easy_setopt(easy, CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_READFUNCTION, give);
    libcurl.curl_easy_setopt(easy, CURLOPT_READDATA, upload);
    libcurl.curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
    libcurl.curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, look);
    libcurl.curl_easy_setopt(easy, CURLOPT_XFERINFODATA, upload);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, (long)settings->verify);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, settings->verify ? 2L : 0L);
    if (settings->tls != MAIL_TLS_NONE)
        libcurl.curl_easy_setopt(easy, CURLOPT_USE_SSL, (long)CURLUSESSL_ALL);
    if (settings->ca_file)
        libcurl.curl_easy_setopt(easy, CURLOPT_CAINFO, settings->ca_file);
}

/*
 * Where a login was wanted and the server offered none, a refusal is about the settings, which
 * somebody will mend: the message is kept.
 */
static enum mail_result judge_answer(const struct mail_settings *settings, const struct talk *talk,
                                     const char *words, long response, char error[MAIL_ERROR_SIZE])
{
    bool stranger = settings->username && !talk->logged_in && response >= 400;
    snprintf(error, MAIL_ERROR_SIZE, "%s%.110s%s%.80s",
             stranger ? "the server did not let the agent log in: " : "", words,
             *talk->refused ? "; " : "", talk->refused);
    return response >= 550 && response <= 599 && !stranger ? MAIL_REFUSED : MAIL_LATER;
}

static enum mail_result send_by(CURL *easy, const struct mail_settings *settings,
                                const struct upload *upload, char error[MAIL_ERROR_SIZE])
{
    char words[CURL_ERROR_SIZE] = "";
    struct talk talk = {0};
    long response = 0;
    libcurl.curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, words);
    libcurl.curl_easy_setopt(easy, CURLOPT_VERBOSE, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_DEBUGFUNCTION, overhear);
    libcurl.curl_easy_setopt(easy, CURLOPT_DEBUGDATA, &talk);
    CURLcode result = libcurl.curl_easy_perform(easy);
    libcurl.curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &response);
    libcurl.curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, NULL);
    libcurl.curl_easy_setopt(easy, CURLOPT_VERBOSE, 0L);
    if (result == CURLE_OK) {
        snprintf(error, MAIL_ERROR_SIZE, "%s", talk.refused);
        return MAIL_SENT;
    }
    if (upload->late)
        snprintf(words, sizeof(words), "the mail server took too long");
    return judge_answer(settings, &talk, *words ? words : libcurl.curl_easy_strerror(result),
                        response, error);
}

static enum mail_result by_smtp(const struct mail_settings *settings, char *const *addresses,
                                const char *message, const atomic_bool *hurry,
                                char error[MAIL_ERROR_SIZE])
{
    struct upload upload = {.text = message,
                            .left = strlen(message),
                            .end = uv_hrtime() + settings->timeout * SECOND,
                            .hurry = hurry};
    struct curl_slist *list = NULL;
    if (!libcurl_open(error, MAIL_ERROR_SIZE))
        return MAIL_LATER;
    CURL *easy = libcurl.curl_easy_init();
    enum mail_result result = MAIL_LATER;
    snprintf(error, MAIL_ERROR_SIZE, "there is no memory");
    if (!easy)
        return MAIL_LATER;
    for (; *addresses; addresses++)
        list = allocated(libcurl.curl_slist_append(list, *addresses));
    set_options(easy, settings, &upload);
    libcurl.curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, list);
    if (settings->ca_file && !path_answers(settings->ca_file))
        snprintf(error, MAIL_ERROR_SIZE, "the file system of %s does not answer",
                 settings->ca_file);
    else if (set_login(easy, settings, error))
        result = send_by(easy, settings, &upload, error);
    libcurl.curl_easy_cleanup(easy);
    libcurl.curl_slist_free_all(list);
    return result;
}

/* What a server says may be anything, and is shown in XML. */
static void make_printable(char *text)
{
    for (; *text; text++)
        if (*text < ' ' || *text > '~')
            *text = '?';
}

enum mail_result mail_deliver(const struct mail_settings *settings, char *const *addresses,
                              const char *message, const atomic_bool *hurry,
                              char error[MAIL_ERROR_SIZE])
{
    enum mail_result result = settings->smtp
                                  ? by_smtp(settings, addresses, message, hurry, error)
                                  : by_program(settings, addresses, message, hurry, error);
    make_printable(error);
    return result;
}
