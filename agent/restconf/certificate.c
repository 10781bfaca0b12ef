#include "agent/restconf/certificate.h"

#include <errno.h>
#include <limits.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/restconf/request.h"
#include "agent/restconf/self_signed.h"
#include "base/file.h"
#include "base/path_probe.h"
#include "base/state_folder.h"

#define SECOND INT64_C(1000000000)

/*
 * The certificate files that the settings name, with buffers for the paths of the agent's own pair.
 */
struct files {
    struct identity_files named;
    bool own;
    char certificate[PATH_MAX], key[PATH_MAX];
};

static void find_files(const struct agent *agent, const struct lyd_node *settings,
                       struct files *files)
{
    files->named = (struct identity_files){RESTCONF "/tls", leaf_value(settings, "tls/certificate"),
                                           leaf_value(settings, "tls/key"),
                                           leaf_value(settings, "tls/client-ca")};
    files->own = !files->named.certificate;
    if (!files->own)
        return;
    snprintf(files->certificate, PATH_MAX, "%s/" CERTIFICATE_FILE, agent->options.state_dir);
    snprintf(files->key, PATH_MAX, "%s/" CERTIFICATE_KEY_FILE, agent->options.state_dir);
    files->named.certificate = files->certificate;
    files->named.key = files->key;
}

/* Generating the agent's own certificate. */

static bool is_missing(const char *path)
{
    return path_answers(path) && access(path, F_OK) && errno == ENOENT;
}

/*
 * Write the key and the certificate. The certificate comes last, so a half-written pair is
 * generated again.
 */
static bool write_pair(int folder, const char *pair, size_t size)
{
    const char *certificate = pair + strlen(pair) + 1;
    return file_remove(folder, CERTIFICATE_FILE) &&
           file_replace(folder, CERTIFICATE_KEY_FILE, CERTIFICATE_KEY_FILE ".new", pair,
                        strlen(pair)) &&
           file_replace(folder, CERTIFICATE_FILE, CERTIFICATE_FILE ".new", certificate,
                        strlen(certificate));
}

static enum outcome make_own(const char *folder, const char *address, struct error *err)
{
    struct text pair = {0};
    enum outcome outcome = DONE;
    if (!self_signed_make(address, &pair))
        outcome = fail(err, TAG_OPERATION_FAILED, RESTCONF, "OpenSSL cannot make a certificate.");
    else if (!state_folder_change(folder, CERTIFICATE_FILE, pair.data, pair.length, write_pair))
        outcome = fail(err, TAG_OPERATION_FAILED, RESTCONF, "Cannot write %s/%s: %s.", folder,
                       CERTIFICATE_FILE, state_folder_strerror(errno));
    else
        log_notice(AREA_RESTCONF, "made the certificate %s/" CERTIFICATE_FILE, folder);
    if (pair.length)
        explicit_bzero(pair.data, pair.length);
    text_free(&pair);
    return outcome;
}

/* Reading. */

/*
 * Get the expiry and fingerprint of a certificate. It is the first string in the file `identity`,
 * which identity_read() has created.
 */
static bool read_facts(int identity, struct certificate_facts *facts)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    char *text = NULL;
    size_t size = 0;
    struct tm end;
    const bool read = !lseek(identity, 0, SEEK_SET) && file_read(identity, SIZE_MAX, &text, &size);
    X509 *certificate = read ? identity_parse(text) : NULL;
    const bool good = certificate && ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) &&
                      X509_digest(certificate, EVP_sha256(), digest, NULL);
    if (good) /* the year 9999 stands for "never" (RFC 5280, 4.1.2.5) */
        facts->end = timegm(&end) < INT64_MAX / SECOND ? timegm(&end) * SECOND : INT64_MAX;
    for (size_t i = 0; good && 3 * i < sizeof(facts->fingerprint); i++)
        snprintf(facts->fingerprint + 3 * i, sizeof(facts->fingerprint) - 3 * i,
                 "%02x:", digest[i]);
    X509_free(certificate);
    if (read) {
        explicit_bzero(text, size);
        free(text);
    }
    return good;
}

enum outcome certificate_load(const struct agent *agent, const struct lyd_node *settings,
                              struct certificate *certificate, struct error *err)
{
    struct files files;
    find_files(agent, settings, &files);
    *certificate = (struct certificate){.identity = -1};
    if (files.own && (is_missing(files.certificate) || is_missing(files.key)) &&
        make_own(agent->options.state_dir, leaf_value(settings, "address"), err) != DONE)
        return FAILED;
    identity_stamp(&files.named, &certificate->stamp);
    if (identity_read(&files.named, &certificate->identity, err) != DONE)
        return FAILED;
    if (read_facts(certificate->identity, &certificate->facts))
        return DONE;
    close(certificate->identity);
    certificate->identity = -1;
    return fail(err, TAG_OPERATION_FAILED, RESTCONF "/tls", "Cannot read the end of %s.",
                files.named.certificate);
}

bool certificate_has_changed(const struct agent *agent, const struct lyd_node *settings,
                             const struct identity_stamp *stamp)
{
    struct files files;
    struct identity_stamp now;
    find_files(agent, settings, &files);
    return !identity_stamp(&files.named, &now) || !identity_stamp_same(&now, stamp);
}
