/*
 * Declarations that the files of the replication protocol share.
 */
#ifndef NORIA_REPLICA_PROTOCOL_INTERNAL_H
#define NORIA_REPLICA_PROTOCOL_INTERNAL_H

#include "agent/replica/protocol/protocol.h"
#include "agent/replica/protocol/search.h"

/**
 * Each message begins with this number, followed by its kind. New fields are only ever added at the
 * end.
 */
#define PROTOCOL_VERSION 1

/** The kinds of messages. */
enum message_kind {
    MESSAGE_STATUS,
    MESSAGE_PROPOSE,
    MESSAGE_VOTE,
    MESSAGE_PULL,
    MESSAGE_PACKAGE,
    MESSAGE_RESOLVE,
    MESSAGE_PROBE,
    MESSAGE_REVIEW,
    MESSAGE_OPINION
};

/** A member's progress in a round, that is, in one commit across the members. */
enum stage { STAGE_PREPARING, STAGE_PREPARED, STAGE_APPLIED, STAGE_STORED, STAGE_RELEASED };

/**
 * The confirmed commit that a member holds while it is unconfirmed. All zero if there is none. It
 * enters a version vector only once it is confirmed.
 */
struct confirmed_commit {
    /** The round that began the commit, and the last round that extended it. */
    struct commit_id first, last;
    uint32_t owner; /**< The member where the last round originated. */
};

/** The status that a member reports about itself. */
struct member_status {
    /** Owned. For this member itself, the log has them instead. */
    struct vector vector, checkpoint;
    struct confirmed_commit confirmed_commit;
    /** The last unconfirmed commit that the member has confirmed or rolled back. */
    struct commit_id ended_unconfirmed;
    struct protocol_local local;
    char *held; /**< Why the member's engines refuse its catch-up, or NULL. Owned. */
    struct conflicts conflicts; /**< The conflicts of the member's merge with `opponent`. */
    size_t conflict_total;
    uint64_t edition; /**< Identifies this list of conflicts. */
    uint32_t opponent;
    /** The status_of_sides() that the conflicts were listed for, or 0 if not reported. */
    uint64_t sides;
    char *cause; /**< Why the merge is invalid, or NULL. Owned. */
};

/** A member, and what is known of it. */
struct peer {
    struct protocol_member member;
    struct member_status status;
    bool known;       /**< A status has arrived since the member became present. */
    bool silent;      /**< The member has kept a round waiting, and has sent nothing since. */
    bool reviewing;   /**< The peer has not yet answered our last request for a review. */
    uint64_t token;   /**< Equal for members that hold the same commits. */
    uint64_t heard;   /**< When the last message from the member arrived. */
    uint64_t changed; /**< When the member arrived, or when its token or ours last changed. */
};

/** A commit that another member proposes. */
struct proposal {
    struct proposal *next;
    struct wire_reader reader; /**< Owns the strings that `job` has from the message. */
    struct commit_id id;
    uint64_t token;
    bool checkpoint;
    uint32_t voters[PROTOCOL_MEMBERS_MAX]; /**< The members that vote, the origin first. */
    size_t count;
    uint32_t common; /**< The origin's mask of changed engines whose state nodes share. */
    char member[65];
    struct protocol_job job;
};

/** The round that this member takes part in. */
struct round {
    bool active, own;
    struct commit_id id;
    enum round_kind kind;
    bool checkpoint;
    struct voter {
        uint32_t id, common;
        enum stage stage;
    } voters[PROTOCOL_MEMBERS_MAX]; /**< The members that vote, the origin first. */
    size_t count, self;
    bool waiting; /**< The transaction waits for the protocol. */
    bool ended;   /**< The transaction has ended. */
    /** Our own proposal has come back over the ring, so no other can be ahead of it. */
    bool ordered;
    bool decided; /**< The origin writes, or has written, its journal. */
    bool aborted; /**< The round ends without a commit. It is retried unless `error` is set. */
    struct error error;
    enum stage told; /**< The last stage that this member has reported to the others. */
    uint64_t began, patience;
    struct proposal *proposal; /**< The proposal, if another member is the origin. Owned. */
};

/** The state of this member's catch-up or merge. */
struct catch_up {
    enum { CATCH_UP_IDLE, CATCH_UP_PULLING, CATCH_UP_RUNNING } state;
    uint32_t source;
    /** The id of the pull, which distinguishes its reply from earlier ones. */
    struct commit_id pull;
    uint64_t token; /**< This member's token when it sent the pull. */
    bool unrelated;
    uint64_t since;
    uint64_t not_before; /**< The earliest time for a retry. */
    char member[65];
    struct protocol_job job;
    struct reconciliation work;
};

/** The state of the merge that this member is planning. */
struct merging {
    enum { MERGING_NONE, MERGING_PLANNED, MERGING_SEARCHING, MERGING_SHOWN } stage;
    uint32_t source;
    uint64_t sides; /**< The status_of_sides() that the plan is valid for. */
    struct package package;
    struct merge_plan plan;
    struct merge_search search;
    bool asked;        /**< A review of the plan is under way. */
    char *cause;       /**< Why the merge was last refused, or NULL. Owned. */
    uint64_t retry_at; /**< When to request another review, or 0. */
    char *decider;     /**< The user who made the last decision, or NULL. Owned. */
};

/** A request to review a merge, that is, to check it without changing anything. */
struct review_request {
    struct review_request *next;
    struct protocol_member sender;
    struct wire_reader reader; /**< Owns the strings that `job` has from the message. */
    struct commit_id id;
    struct protocol_job job;
};

/** The last review that this member has requested, and the reviews that it has been asked for. */
struct review {
    struct commit_id id;
    uint64_t since;
    char *refusal; /**< The first refusal of our request, or NULL. Owned. */
    struct review_request *requests, *running; /**< Owned. */
};

/** A sync that an operator has requested. */
struct sync {
    uint32_t source;       /**< The member to sync from, or 0 if no package is awaited. */
    struct commit_id pull; /**< The id of the pull, or {0} if it has not been sent yet. */
    uint64_t since;
    struct error error; /**< Why the last sync ended before its job could start. */
    char *orders;       /**< The orders of the last sync's job. Owned. */
};

struct protocol {
    struct protocol_host host;
    struct version_log *log;
    struct commit_id last_id;
    struct peer self;
    struct peer peers[PROTOCOL_MEMBERS_MAX]; /**< The other members. */
    size_t peer_count;
    bool broken;         /**< The log lacks a stored delta, because memory ran out. */
    bool status_changed; /**< This member's status has changed and has not been sent yet. */
    /** Version of the conflict list whose merged settings were last sent to the other members. */
    uint64_t told_edition;
    bool taking_back;
    uint64_t spoke; /**< When this member last sent a vote. */
    uint64_t echo;  /**< The send time of our last vote that has come back over the ring. */
    /**
     * When one of our votes last came back late. The silence of others counts only from then on.
     */
    uint64_t late_echo;
    bool requested; /**< A client waits for its round. */
    struct protocol_request request;
    uint64_t requested_at;
    unsigned attempts; /**< How many rounds in a row members have left without giving a reason. */
    struct proposal *proposals; /**< The queue of proposals that wait for their turn. Owned. */
    uint64_t differ_since; /**< Since when a responsive peer has differed from this member, or 0. */
    /**
     * When this member last sent a probe that asks for replies, and when it last sent any probe.
     */
    uint64_t asked, probed;
    uint64_t probe_echo; /**< The send time of our last probe that has come back over the ring. */
    uint64_t probing_since; /**< Since when our probes have come back without a gap. */
    struct sync sync;
    struct round round;
    struct text deltas; /**< The log deltas that the transaction stores. */
    struct catch_up catch_up;
    struct merging merging;
    struct review review;
};

/* protocol.c */

/** Return the host's monotonic time in milliseconds. */
uint64_t protocol_now(const struct protocol *protocol);

/** Return the other member with that id, or NULL. */
struct peer *protocol_peer(const struct protocol *protocol, uint32_t id);

/** Return the member with that id, which may be this one, or NULL. */
const struct peer *protocol_any_member(const struct protocol *protocol, uint32_t id);

/** Return a member's name, or "a former member" if the id is unknown. */
const char *protocol_name(const struct protocol *protocol, uint32_t id);

/** Start a message with the protocol version and its kind. */
struct text protocol_message(enum message_kind kind);

/** Send a message and free it. Return whether it was sent. */
bool protocol_send(struct protocol *protocol, struct text *message);

/** Apply a transaction's deltas to the log, after they have been stored. */
void protocol_take_deltas(struct protocol *protocol, const char *deltas);

/* status.c */

/** Whether a peer is present and holds some version of the group's configuration. */
bool status_is_known(const struct peer *peer);

/** Return a fingerprint of what a merging member and its opponent hold. It is never 0. */
uint64_t status_of_sides(const struct peer *merger, const struct peer *opponent);

/** Recompute this member's token, and schedule its status to be sent. */
void status_changed(struct protocol *protocol);

/**
 * Send this member's status to the other members now.
 * @param round The round whose end the status reports, with the stage it reached, or {0} for none.
 * @param error Why that round has failed, or NULL.
 */
void status_send(struct protocol *protocol, struct commit_id round, enum stage stage,
                 const struct error *error);

/** Handle a STATUS message from a peer. */
void status_receive(struct protocol *protocol, struct peer *peer, struct wire_reader *reader);

/** Free what a status owns, and empty it. */
void status_clear(struct member_status *status);

/** Return the present member that has found conflicts, which may be this one, or NULL. */
const struct peer *status_with_conflicts(const struct protocol *protocol);

/* admission.c */

/** Whether the client's round may begin. */
enum admission { ADMISSION_GO, ADMISSION_WAIT, ADMISSION_REFUSE };

/**
 * Decide whether the client's request may start a round.
 * @param[out] round Receives the voters if it may.
 * @param[out] err Receives the reason if it is refused.
 */
enum admission admission_judge(const struct protocol *protocol, struct round *round,
                               struct error *err);

/** Whether this many voters are enough for the client's request. */
bool admission_has_enough(const struct protocol *protocol, size_t voters);

/* round.c */

/** Continue the current round, or start the next one. */
void round_advance(struct protocol *protocol);

/** Handle protocol_prepared(), protocol_applied() and protocol_ended() for a round. */
void round_prepared(struct protocol *protocol, uint32_t common, const char *changes,
                    const char *terms);
void round_applied(struct protocol *protocol);
void round_ended(struct protocol *protocol, enum job_end end, struct error *error);

/** Handle a PROPOSE message. The function takes ownership of the reader. */
void round_receive_proposal(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);

/** Handle a VOTE message. */
void round_receive_vote(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);

/**
 * Handle another member's report that a round has ended there.
 * @param error Its outcome is DONE if there was no error.
 */
void round_receive_end(struct protocol *protocol, uint32_t sender, struct commit_id id,
                       enum stage stage, const struct error *error);

/** Update the round for a member that has left the ring or fallen silent. */
void round_lose(struct protocol *protocol, uint32_t member);

/** Free the current round and the queued proposals. */
void round_clear(struct protocol *protocol);

/* sync.c */

/** Send the pull for a sync, if one is due. */
void sync_advance(struct protocol *protocol);

/** Handle a PACKAGE message while a sync is waiting for one. */
void sync_receive_package(struct protocol *protocol, struct wire_reader *reader);

/* probe.c */

/** Send a probe that asks the other members for a sign of life, if one is due. */
void probe_advance(struct protocol *protocol);

/** Handle a PROBE message. */
void probe_receive(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);

/* merging.c */

/** Start planning a merge with the member `source`. The function takes over the package. */
void merging_begin(struct protocol *protocol, uint32_t source, uint64_t sides,
                   struct package *package);

/** Advance the merge, and return whether its plan is to be carried out now. */
bool merging_advance(struct protocol *protocol, const struct peer *source);

/** Handle a RESOLVE message, which carries an operator's decision. */
void merging_receive_resolve(struct protocol *protocol, struct wire_reader *reader);

/** Remove the conflicts from this member's status. */
void merging_hide_conflicts(struct protocol *protocol);

/**
 * Discard the merge and all decisions on it. Its conflicts stay shown until others replace them.
 */
void merging_clear(struct protocol *protocol);

/* review.c */

/** Ask all members to check the result of a plan. Return whether the request was sent. */
bool review_ask(struct protocol *protocol, const struct peer *source,
                const struct merge_plan *plan);

/** Whether all members have answered the review, or it has timed out. */
bool review_has_ended(const struct protocol *protocol);

/**
 * Handle a REVIEW message, taking ownership of its reader, or an OPINION message, which is the
 * reply. The sender may be this member.
 */
void review_receive(struct protocol *protocol, const struct peer *sender,
                    struct wire_reader *reader);
void review_receive_opinion(struct protocol *protocol, struct peer *sender,
                            struct wire_reader *reader);

/** Start the next requested review, unless a transaction is running. */
void review_advance(struct protocol *protocol);

/** Handle the end of a review's transaction. */
void review_ended(struct protocol *protocol, enum job_end end, const struct error *error);

/** Free what reviews own. */
void review_clear(struct protocol *protocol);

/* catch_up.c */

/** Begin a catch-up or a merge, if one is due. */
void catch_up_advance(struct protocol *protocol);

/** Handle a PULL message, which requests a package, or the PACKAGE message that answers it. */
void catch_up_receive_pull(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);
void catch_up_receive_package(struct protocol *protocol, struct wire_reader *reader);

/** Handle the end of a catch-up's transaction. */
void catch_up_ended(struct protocol *protocol, enum job_end end, const struct error *error);

/** Free what the catch-up owns. */
void catch_up_clear(struct protocol *protocol);

#endif
