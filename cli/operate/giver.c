#include "cli/operate/giver.h"

#include "base/cleanup_tree.h"
#include "cli/terminal.h"
#include "view/data.h"

enum giver_state giver_read(struct session *session, const char *name)
{
    AUTO_TREE struct lyd_node *conditions = NULL;
    bool releasing = false, stuck = false;
    session_get(session, "<conditions xmlns=\"urn:noria:yang:noria-alarms\"/>", &conditions, NULL);
    DATA_FOR(conditions, "condition", condition) {
        const bool failed = data_is(condition, "kind", "volume-not-released");
        const bool pending = data_is(condition, "nature", "pending");
        /*
         * The condition "volume-wrong-role" appears briefly, marked as pending, just before a
         * release begins. Count it as releasing too.
         */
        releasing = releasing || failed || data_is(condition, "kind", "volume-releasing") ||
                    (pending && data_is(condition, "kind", "volume-wrong-role"));
        if (!failed || pending)
            continue;
        stuck = true;
        if (name)
            terminal_error("on %s: %s", name, data_text(condition, "text"));
    }
    if (stuck)
        return GIVER_STUCK;
    return releasing ? GIVER_RELEASING : GIVER_IDLE;
}
