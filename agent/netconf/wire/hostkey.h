/*
 * The SSH host keys with which the server identifies itself to clients.
 *
 * hostkey.c generates, reads and writes one key. hostkey_set.c loads the set of keys that a
 * configuration names. hostkeys.c holds the set in use, replaces it as part of a transaction, and
 * reports its state.
 *
 * Changes happen on the core thread. Helper threads generate and write the keys.
 */
#ifndef NORIA_NETCONF_HOSTKEY_H
#define NORIA_NETCONF_HOSTKEY_H

#include <libssh/libssh.h>

#include "agent/core/backend.h"
#include "base/ipc.h"
#include "base/outcome.h"

/** The key algorithms, as in /noria-agent:host-key-algorithm. */
enum hostkey_algorithm { HOSTKEY_ED25519, HOSTKEY_ECDSA, HOSTKEY_RSA, HOSTKEY_ALGORITHMS };

/** The algorithms' names in the YANG model. */
extern const char *const hostkey_algorithm_names[HOSTKEY_ALGORITHMS];

/* Functions of hostkey.c. Any thread. */

/**
 * Generate a private key. A long RSA key takes seconds.
 * @param bits The key size, or 0 for the default.
 */
enum outcome hostkey_make(enum hostkey_algorithm algorithm, int bits, ssh_key *key,
                          struct error *err);

/**
 * Read a private key from a file. The file must belong to the agent's user and be readable only by
 * that user.
 * @param where The configuration path to name in errors, or NULL.
 * @return REFUSED with a message that says what is wrong with the file and how to fix it.
 */
enum outcome hostkey_read(const char *file, const char *where, ssh_key *key, struct error *err);

/** Replace a file with a private key, with mode 0600, and sync it to stable storage. */
enum outcome hostkey_write(ssh_key key, const char *folder, const char *file, struct error *err);

/**
 * Add a checksum to a key file that an earlier release wrote without one. If the file cannot be
 * rewritten, it stays as it is.
 */
void hostkey_add_checksum(const char *folder, const char *file);

/** Return a key's algorithm, or HOSTKEY_ALGORITHMS if the server does not offer that algorithm. */
enum hostkey_algorithm hostkey_algorithm_of(ssh_key key);

/**
 * Describe the public half of a key. The caller frees both strings.
 * @param[out] line The key's type and base64 data.
 * @param[out] fingerprint The fingerprint, "SHA256:...".
 */
enum outcome hostkey_describe(ssh_key key, char **line, char **fingerprint, struct error *err);

/* Functions of hostkey_set.c. Any thread, but only one thread at a time may use a given set. */

/** One SSH host key in a struct hostkey_set. */
struct hostkey {
    char *name;
    /** The key's path in the configuration, or NULL for one of the agent's default keys. */
    char *where;
    char *file;
    /** True if the agent generates and stores the key, false if the administrator provides it. */
    bool made;
    /** The key's algorithm, or HOSTKEY_ALGORITHMS if that is known only once the key is loaded. */
    enum hostkey_algorithm algorithm;
    int bits;    /**< The key size, or 0 for the default. */
    ssh_key key; /**< NULL if the key is not loaded or is unusable. */
    bool fresh;  /**< The key has been generated but not yet written to its file. */
    char *line;  /**< The public key, as type and base64. */
    char *fingerprint;
    char *reason; /**< Why the key is unusable, or NULL. */
};

/** A set of host keys. It owns everything that it points to. */
struct hostkey_set {
    size_t count;
    struct hostkey *all;
};

/** Free what a key owns. */
void hostkey_clear(struct hostkey *key);

/** Free what a set owns, and empty it. */
void hostkey_set_free(struct hostkey_set *set);

/**
 * Fill in `key` from one instance of the YANG list host-key, without loading the key file. Call
 * hostkey_clear() afterwards, even on failure.
 */
enum outcome hostkey_read_entry(const char *state_dir, const struct entry *entry,
                                struct hostkey *key, struct error *err);

/**
 * Fill in the set of keys that a configuration names, without loading them. If it names none, the
 * set holds the agent's default keys.
 */
enum outcome hostkey_set_read(const struct schema *schema, const char *state_dir,
                              const struct snapshot *snapshot, struct hostkey_set *set,
                              struct error *err);

/** Fill in the set of the agent's default keys, without loading them. */
void hostkey_set_read_own(const char *state_dir, struct hostkey_set *set);

/** Whether two sets have the same configuration. */
bool hostkey_set_same(const struct hostkey_set *a, const struct hostkey_set *b);

/**
 * Load the keys, and generate those that have no file. No file is written.
 * @return REFUSED if a key is unusable or two keys have the same algorithm.
 */
enum outcome hostkey_set_load(struct hostkey_set *set, struct error *err);

/**
 * Load the usable keys and skip the others, so that one bad key does not lock out the clients that
 * know another key. Each unusable key is logged, and its field `reason` is set.
 * @return The number of usable keys.
 */
size_t hostkey_set_load_some(struct hostkey_set *set);

/** Write the newly generated keys to their files. */
enum outcome hostkey_set_write(const char *folder, struct hostkey_set *set, struct error *err);

/**
 * Append the private keys of a set to an IPC message, as PEM. Return false if the message has no
 * room for them.
 */
bool hostkey_set_add(const struct hostkey_set *set, struct ipc_message *message);

/* Functions of hostkeys.c. */

/** The host keys that the SSH server is using. */
struct hostkeys;
/** A planned change from one set of host keys to another. */
struct hostkeys_plan;

/**
 * Load the configured keys, and generate those that are missing. An unusable key is logged and
 * skipped. If none is left, the agent's default keys are used. Core thread.
 * @return FAILED if there is no usable key at all.
 */
enum outcome hostkeys_new(const struct schema *schema, const char *state_dir,
                          const struct snapshot *running, struct hostkeys **keys,
                          struct error *err);

/**
 * Free the keys. Pending calls end with FAILED. Core thread. The event loop must still run
 * afterwards.
 */
void hostkeys_free(struct hostkeys *keys);

/** Called when hostkeys_prepare() or hostkeys_apply() has finished its work. Core thread. */
typedef void hostkeys_done(struct hostkeys_plan *plan, enum outcome outcome, void *arg);

/**
 * Plan the change to a new configuration: load or generate its keys. Nothing is changed yet.
 * @param[out] plan The plan, to be freed. NULL if the keys do not change; done() is then not
 *     called.
 * @param err Must stay valid until done() is called.
 * @return DONE if done() will be called or there is nothing to plan.
 */
enum outcome hostkeys_prepare(struct hostkeys *keys, uv_loop_t *loop, const struct snapshot *after,
                              struct hostkeys_plan **plan, hostkeys_done *done, void *arg,
                              struct error *err);

/** Apply a plan: write the generated keys, switch to the new set, and call done(). */
void hostkeys_apply(struct hostkeys_plan *plan, hostkeys_done *done, void *arg, struct error *err);

/** Roll back hostkeys_apply(), even if it failed. */
void hostkeys_revert(struct hostkeys_plan *plan);

/** Free a plan, which may be NULL. */
void hostkeys_release(struct hostkeys_plan *plan);

/** Run the YANG action 'generate', which generates a new host key. */
void hostkeys_generate(struct hostkeys *keys, struct backend_call *call);

/** Add the host keys' operational state to the node "state". Any thread. */
void hostkeys_state(struct hostkeys *keys, struct lyd_node *state);

/**
 * Get the algorithm name and the SHA-256 hash of the first key in use. Any thread.
 * @return false if out of memory.
 */
bool hostkeys_fingerprint(struct hostkeys *keys, const char **algorithm, unsigned char sha256[32]);

/**
 * Add the private keys in use to a message, as PEM. Any thread.
 * @return false on failure, with errno set.
 */
bool hostkeys_add(struct hostkeys *keys, struct ipc_message *message);

#endif
