/* members.h: the cluster's members as the protocol needs them, from node objects and from the
 * list that a joining node receives.
 *
 * A member's key is kept permanently, because its changes stay in the history. Membership begins
 * with the change that admits the node and ends with the ledger entry that removes it. Any
 * member can write any node object, and a faulty one can corrupt them. Node objects therefore
 * never revoke membership, and a node's own version of its session key and addresses takes
 * precedence. */
#ifndef KAR_AGENT_CLUSTER_MEMBERS_H
#define KAR_AGENT_CLUSTER_MEMBERS_H

#include "agent/cluster/heard_objects.h"
#include "base/map.h"
#include "gossip/step.h"
#include "intent/history/change.h"
#include "intent/ledger/ballot_message.h"
#include "intent/ledger/ledger.h"

enum {
    MEMBERS_BY_ONE_MAX = GOSSIP_MEMBERS_MAX / 2, /* that one makes; the founder any number */
    INTRODUCED_BY_ONE_MAX = 64                   /* by changes that did not come yet */
};

/* A change that lets a node in, by making its node object. */
struct admission {
    node_id by;
    uint64_t stream, seq;
    object_id object;
};

/* Who said last where a member is reached and by which key: the greatest holds. */
struct word {
    bool own; /* the member itself */
    hlc hlc;
    change_id change;
};

struct cluster_member {
    struct member_record is;
    char name[NODE_NAME_MAX + 1]; /* the last that it had */
    bool named;                   /* by the intent as it is */
    bool seen;                    /* in a change; else only told of at joining, or introduced */
    struct {
        struct admission *v;
        size_t n, cap;
    } let_in;          /* one is enough */
    bool in;           /* something counts that let it in (members_judge) … */
    uint64_t left_out; /* … or this slot is why nothing does */
    bool founder;      /* it let itself in */
    struct word word;
    bool denies;                   /* it said that we are no member, and showed no proof: … */
    time_ms denied;                /* … when it said so last */
    enum member_state state;       /* what gossip said last */
    bool cloned;                   /* two changes of it have one number: its key is on two hosts */
    struct value *fact;            /* what it says about itself; NULL: nothing */
    enum feature_level level;      /* by its last fact; at most LEVEL_CURRENT */
    struct heard_objects *objects; /* and of its objects */
    struct value *lists;           /* the long members of its status; see member_published */
    uint64_t epoch;                /* of its last status */
    time_ms started_at;            /* when the first status of that epoch arrived */

    /* What the ledger needs to know of it (cluster/quorum.h, cluster/voter_incarnation.h). */
    time_ms moved_at;                 /* since when it is reached, or away; 0: since our start */
    int64_t format;                   /* of slots, by its last fact; 0: none came since our start */
    uint64_t voter_incarnation, line; /* by the same */
    struct mark mark, mark_before;    /* the greatest of its present start, and of all others */
    bool recalled;                    /* it has told us what it remembers of us */
    bool invited;                     /* it is asked whether it is there, to be named an acceptor */
    time_ms there_until;              /* how long its answer to that counts */
    bool diverged;                    /* its ledger is not ours */
    bool leaving;                     /* its removal waits for the ledger */
    time_ms gave_up_until; /* so long it is shown that it says we were removed with --lost */
    bool knows_us_out;     /* it has shown the slot that removes us */

    /* For edit_lease/holder.c. */
    time_ms lease_failed_at;     /* when it last failed as the grantor; 0: never */
    time_ms lease_asked_at;      /* the first lease request since its last packet; 0: none */
    struct change_place overdue; /* a change of it that a lease waited for in vain; seq 0: none */
    uint64_t overdue_slot;
};
struct members { /* in the order in which they became known */
    struct cluster_member **v;
    size_t n, cap;
    struct map by_id;
    struct map by_object; /* whom a node object let in */
    struct map made;      /* node id → how many its changes made, as a pointer */
};

void members_done(struct members *l);
/* Takes the keys of new nodes out of a change. true: it concerns node objects at all. */
bool members_note(struct members *l, const struct change *c);
/* Whether there is room for one more that this node lets in: no member alone fills the table. */
bool members_may_let_in(const struct members *l, const node_id *by, const cluster_id *cluster);
/* Told of by whom we join: counts until changes speak of it. */
struct cluster_member *members_tell(
    struct members *l, const struct member_record *r, const char *name);
/* Who is let in by a change that was shown, and is not here yet: counts until that has come. false:
 * nobody that is not known already. */
bool members_introduce(struct members *l, const struct change *c);
/* The member who was introduced and of whom no change here speaks yet, from *cursor on. NULL: no
 * more. */
struct cluster_member *members_each_introduced(const struct members *l, size_t *cursor);
/* The one that this node object let in. NULL: nobody. */
struct cluster_member *members_of_object(const struct members *l, const object_id *object);
/* The slot by which nothing counts that let a node in: it removed who did so, or who let that one
 * in. By the ledger, and by one more slot of it (may be NULL). 0: it was let in. */
uint64_t members_left_out(const struct members *l, const struct ledger *ledger,
    const struct slot *more, const node_id *id);
/* Tells the ledger who is left out so, but for ourselves: who is out keeps its intent. Returns
 * whether other changes count now. */
bool members_leave_out(const struct members *l, struct ledger *ledger, const node_id *self);
/* What intent and ledger say of each now. */
void members_refresh(struct members *l, const struct intent *in, const struct ledger *ledger,
    const cluster_id *cluster);
struct cluster_member *members_find(const struct members *l, const node_id *id);
/* A member of now, by its name. NULL: there is none. */
struct cluster_member *members_named(const struct members *l, const char *name);
/* A member of its published status, from the head or the annex; NULL: it has none. */
const struct value *member_published(const struct cluster_member *m, const char *key);
/* Whether it is heard now, and still a member; m may be NULL. */
bool member_is_reached(const struct cluster_member *m);
/* Whether it is another member that is known to be older than this; m may be NULL. */
bool member_lacks_level(const struct cluster_member *m, enum feature_level level);
/* Whether no member is. */
bool members_have_level(const struct members *l, enum feature_level level);
/* How many there are now, we included. */
size_t members_count(const struct members *l);
/* The name to show; "?" for who was never heard of. */
const char *members_name(const struct members *l, const node_id *id);

/* --- a node object's fields ------------------------------------------------------------------- */

/* Key, session and addresses as texts, and back. */
void member_to_spec(
    const struct member_record *r, const uint8_t signature[SIGNATURE_BYTES], struct value *spec);
/* Reads what is well formed and signed; without it session is zero, at_n 0. false: no key. */
bool member_from_spec(const struct value *spec, struct member_record *ret);

#endif
