/*
 * The inside of the protocol, for the files that make it up.
 */
#ifndef NORIA_REPLICA_PROTOCOL_INTERNAL_H
#define NORIA_REPLICA_PROTOCOL_INTERNAL_H

#include "agent/replica/protocol/protocol.h"
#include "agent/replica/protocol/search.h"

/** Each message begins with this number, and then its kind. Fields are only ever added at the end.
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

/** How far a member is in a round. */
enum stage { STAGE_PREPARING, STAGE_PREPARED, STAGE_APPLIED, STAGE_STORED, STAGE_RELEASED };

/** The unconfirmed commit that a member holds; {0}: none. It is in no vector before it is
 * confirmed.
 */
struct confirmed_commit {
    struct commit_id first, last; /**< The round that began it, and the last that extended it. */
    uint32_t owner;               /**< The origin of the last. */
};

/** What a member says of itself. */
struct member_status {
    struct vector vector, checkpoint; /**< Owned; this member's own are the log's. */
    struct confirmed_commit confirmed_commit;
    struct commit_id ended_unconfirmed; /**< The last one that it has confirmed or taken back. */
    struct protocol_local local;
    char *held;                 /**< Why its engines refuse its catch-up, or NULL. Owned. */
    struct conflicts conflicts; /**< Of the member's merge with its opponent. */
    size_t conflict_total;
    uint64_t edition; /**< Tells one list of conflicts from the next. */
    uint32_t opponent;
    uint64_t sides; /**< The status_of_sides() that the list was made for; 0: it is not told. */
    char *cause;    /**< Why that merge is invalid, or NULL. Owned. */
};

/** A member, and what is known of it. */
struct peer {
    struct protocol_member member;
    struct member_status status;
    bool known;       /**< Its status has come since it is present. */
    bool silent;      /**< It has let a round wait, and has said nothing since. */
    bool reviewing;   /**< The last review of this member lacks its opinion. */
    uint64_t token;   /**< Equal for members that hold the same commits. */
    uint64_t heard;   /**< When it last said anything. */
    uint64_t changed; /**< When it came, or its token or ours last changed. */
};

/** A proposal of another member. */
struct proposal {
    struct proposal *next;
    struct wire_reader reader; /**< Has the strings. */
    struct commit_id id;
    uint64_t token;
    bool checkpoint;
    uint32_t voters[PROTOCOL_MEMBERS_MAX]; /**< The origin first. */
    size_t count;
    uint32_t common; /**< The origin's. */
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
    } voters[PROTOCOL_MEMBERS_MAX]; /**< The origin first. */
    size_t count, self;
    bool waiting; /**< The transaction waits for the protocol. */
    bool ended;   /**< The transaction has ended. */
    bool ordered; /**< The own proposal has come back: no other can have the turn. */
    bool decided; /**< The origin writes, or has written, its journal. */
    bool aborted; /**< It ends without a commit; again, unless there is an error. */
    struct error error;
    enum stage told; /**< What the others know of this member. */
    uint64_t began, patience;
    struct proposal *proposal; /**< Of another origin. Owned. */
};

/** The catch-up or merge of this member. */
struct catch_up {
    enum { CATCH_UP_IDLE, CATCH_UP_PULLING, CATCH_UP_RUNNING } state;
    uint32_t source;
    struct commit_id pull; /**< Tells the answer from earlier ones. */
    uint64_t token;        /**< This member's, when it asked. */
    bool unrelated;
    uint64_t since;
    uint64_t not_before; /**< When a held member tries again. */
    char member[65];
    struct protocol_job job;
    struct reconciliation work;
};

/** The merge that this member works out. */
struct merging {
    enum { MERGING_NONE, MERGING_PLANNED, MERGING_SEARCHING, MERGING_SHOWN } stage;
    uint32_t source;
    uint64_t sides; /**< Both sides' state, for which the plan holds. */
    struct package package;
    struct merge_plan plan;
    struct merge_search search;
    bool asked;        /**< A review of the plan is under way. */
    char *cause;       /**< Why the merge was last refused, or NULL. Owned. */
    uint64_t retry_at; /**< When it is reviewed again; or 0. */
    char *decider;     /**< The user who has decided last, or NULL. Owned. */
};

/** A merge that this member is to check. */
struct review_request {
    struct review_request *next;
    struct protocol_member sender;
    struct wire_reader reader; /**< Has the strings. */
    struct commit_id id;
    struct protocol_job job;
};

/** The last review that this member has asked for, and those that it is asked for. */
struct review {
    struct commit_id id;
    uint64_t since;
    char *refusal;                             /**< The first one, or NULL. Owned. */
    struct review_request *requests, *running; /**< Owned. */
};

/** A sync that a person has asked for. */
struct sync {
    uint32_t source;       /**< 0: no package is wanted. */
    struct commit_id pull; /**< {0}: the source is still to be asked. */
    uint64_t since;
    struct error error; /**< Why the last one has ended without a job. */
    char *orders;       /**< Of the last job. Owned. */
};

struct protocol {
    struct protocol_host host;
    struct version_log *log;
    struct commit_id last_id;
    struct peer self;
    struct peer peers[PROTOCOL_MEMBERS_MAX]; /**< The other members. */
    size_t peer_count;
    bool broken;           /**< The log lacks a stored delta, for want of memory. */
    bool status_changed;   /**< The others are still to be told. */
    uint64_t told_edition; /**< Of the conflicts whose merged settings they have been told. */
    bool taking_back;
    uint64_t spoke;     /**< When this member last sent a vote. */
    uint64_t echo;      /**< When it sent the last vote that has come back. */
    uint64_t late_echo; /**< When a vote last came back late. Silence counts from then on. */
    bool requested;     /**< A client waits for its round. */
    struct protocol_request request;
    uint64_t requested_at;
    unsigned attempts;          /**< Rounds in a row that members have released without a reason. */
    struct proposal *proposals; /**< Those that wait for their turn. Owned. */
    uint64_t differ_since;  /**< Since when a peer that answers differs from this member; or 0. */
    uint64_t asked, probed; /**< When this member last asked for probes, and last sent one. */
    uint64_t probe_echo;    /**< When it sent the last question that has come back. */
    uint64_t probing_since; /**< Since when its questions have come back without a gap. */
    struct sync sync;
    struct round round;
    struct text deltas; /**< What the transaction stores. */
    struct catch_up catch_up;
    struct merging merging;
    struct review review;
};

/* protocol.c */

/** The time. */
uint64_t protocol_now(const struct protocol *protocol);

/** Another member, or NULL. */
struct peer *protocol_peer(const struct protocol *protocol, uint32_t id);

/** Any member, this one too; or NULL. */
const struct peer *protocol_any_member(const struct protocol *protocol, uint32_t id);

/** The name of any member. Never NULL. */
const char *protocol_name(const struct protocol *protocol, uint32_t id);

/** Begin a message. */
struct text protocol_message(enum message_kind kind);

/** Send a message, and free it. @return Whether it is on its way. */
bool protocol_send(struct protocol *protocol, struct text *message);

/** The transaction's deltas were stored: bring them into the log. */
void protocol_take_deltas(struct protocol *protocol, const char *deltas);

/* status.c */

/** Whether a peer is present, and holds the group's configuration at some state. */
bool status_is_known(const struct peer *peer);

/** Stands for what a member that merges and its opponent hold. Never 0. */
uint64_t status_of_sides(const struct peer *merger, const struct peer *opponent);

/** Work out the own token anew, and have the status sent. */
void status_changed(struct protocol *protocol);

/** Send the own status now, with how a round ({0}: none) has ended here. @param error Or NULL. */
void status_send(struct protocol *protocol, struct commit_id round, enum stage stage,
                 const struct error *error);

/** Take a peer's status. */
void status_receive(struct protocol *protocol, struct peer *peer, struct wire_reader *reader);

/** Free what a status owns, and empty it. */
void status_clear(struct member_status *status);

/** The present member, this one too, that has found conflicts; or NULL. */
const struct peer *status_with_conflicts(const struct protocol *protocol);

/* admission.c */

/** Whether the client's round may begin. */
enum admission { ADMISSION_GO, ADMISSION_WAIT, ADMISSION_REFUSE };

/** Judge the request. @param[out] round Its voters, if it may go. @param[out] err If refused. */
enum admission admission_judge(const struct protocol *protocol, struct round *round,
                               struct error *err);

/** Whether so many voters are enough for the request. */
bool admission_has_enough(const struct protocol *protocol, size_t voters);

/* round.c */

/** Go on with the round, or begin the next one. */
void round_advance(struct protocol *protocol);

/** Events of a round, as protocol.h has them. */
void round_prepared(struct protocol *protocol, uint32_t common, const char *changes,
                    const char *terms);
void round_applied(struct protocol *protocol);
void round_ended(struct protocol *protocol, enum job_end end, struct error *error);

/** A proposal has come. @param reader Taken. */
void round_receive_proposal(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);

/** A vote has come. */
void round_receive_vote(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);

/** A round has ended on another member. @param error Its outcome is DONE if there is none. */
void round_receive_end(struct protocol *protocol, uint32_t sender, struct commit_id id,
                       enum stage stage, const struct error *error);

/** A member is not present any more, or is silent. */
void round_lose(struct protocol *protocol, uint32_t member);

/** Free what rounds own. */
void round_clear(struct protocol *protocol);

/* sync.c */

/** Ask for the package of a sync, if that is due. */
void sync_advance(struct protocol *protocol);

/** A package has come while a sync waits. */
void sync_receive_package(struct protocol *protocol, struct wire_reader *reader);

/* probe.c */

/** Ask the others for a sign of life, if that is due. */
void probe_advance(struct protocol *protocol);

/** A probe has come. */
void probe_receive(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);

/* merging.c */

/** Plan the merge with a member. @param package Taken. */
void merging_begin(struct protocol *protocol, uint32_t source, uint64_t sides,
                   struct package *package);

/** Go on with the merge. @return Whether its plan is to be carried out now. */
bool merging_advance(struct protocol *protocol, const struct peer *source);

/** A person's decision has come. */
void merging_receive_resolve(struct protocol *protocol, struct wire_reader *reader);

/** Take the conflicts out of this member's status. */
void merging_hide_conflicts(struct protocol *protocol);

/** End the merge, with all decisions. Its conflicts stay shown until others replace them. */
void merging_clear(struct protocol *protocol);

/* review.c */

/** Ask all members to check the result of a plan. @return Whether the question is on its way. */
bool review_ask(struct protocol *protocol, const struct peer *source,
                const struct merge_plan *plan);

/** Whether all have answered, or their time is over. */
bool review_has_ended(const struct protocol *protocol);

/** A question has come; its reader is taken. An answer has come. The sender may be this member. */
void review_receive(struct protocol *protocol, const struct peer *sender,
                    struct wire_reader *reader);
void review_receive_opinion(struct protocol *protocol, struct peer *sender,
                            struct wire_reader *reader);

/** Begin the next check, if no transaction runs. */
void review_advance(struct protocol *protocol);

/** The check has ended. */
void review_ended(struct protocol *protocol, enum job_end end, const struct error *error);

/** Free what reviews own. */
void review_clear(struct protocol *protocol);

/* catch_up.c */

/** Begin a catch-up or a merge, if one is due. */
void catch_up_advance(struct protocol *protocol);

/** A request for a package, and a package, have come. */
void catch_up_receive_pull(struct protocol *protocol, uint32_t sender, struct wire_reader *reader);
void catch_up_receive_package(struct protocol *protocol, struct wire_reader *reader);

/** The job has ended. */
void catch_up_ended(struct protocol *protocol, enum job_end end, const struct error *error);

/** Free what the catch-up owns. */
void catch_up_clear(struct protocol *protocol);

#endif
