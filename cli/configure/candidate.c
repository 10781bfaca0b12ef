/*
 * Access to the agent's candidate datastore, which all users share.
 */
#include "cli/configure/candidate.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/grammar/implied_type.h"
#include "cli/terminal.h"
#include "view/data.h"

static const char state_filter[] =
    "<netconf-state xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring\">"
    "<datastores/><sessions/></netconf-state>";

/* Return the user of the session with this ID, or "". */
static const char *user_of(const struct lyd_node *state, const char *id)
{
    DATA_FOR(state, "sessions/session", session) {
        if (data_is(session, "session-id", id))
            return data_text(session, "username");
    }
    return "";
}

static void read_editors(const struct lyd_node *datastore, struct company *company)
{
    DATA_FOR(datastore, "editor", editor) {
        const char *user = data_text(editor, "user");
        company->edited = true;
        if (company->self && !strcmp(user, company->self)) {
            snprintf(company->own_edit, sizeof(company->own_edit), "%s",
                     data_text(editor, "last-edit"));
            continue;
        }
        char *others = xformat("%s%s%s", company->others ? company->others : "",
                               company->others ? ", " : "", user);
        free(company->others);
        company->others = others;
    }
}

static void read_holder(const struct lyd_node *state, const struct lyd_node *datastore,
                        const char *self, struct company *company)
{
    const char *id = data_text(datastore, "locks/global-lock/locked-by-session");
    const char *user = user_of(state, id);
    if (*id && strcmp(id, self) != 0)
        company->holder = xformat("%s (session %s)", *user ? user : "somebody", id);
    company->holder_session = (uint32_t)strtoul(id, NULL, 10);
}

void company_read(struct session *session, struct company *company)
{
    AUTO_TREE struct lyd_node *data = NULL;
    char self[16];
    company_clear(company);
    if (session_get(session, state_filter, &data, NULL) != DONE || !data)
        return;
    snprintf(self, sizeof(self), "%u", session_id(session));
    const char *user = user_of(data, self);
    company->self = *user ? xstrdup(user) : NULL;
    DATA_FOR(data, "datastores/datastore", datastore) {
        if (!data_is(datastore, "name", "candidate"))
            continue;
        company->known = true;
        read_editors(datastore, company);
        read_holder(data, datastore, self, company);
    }
}

void company_clear(struct company *company)
{
    free(company->self);
    free(company->others);
    free(company->holder);
    *company = (struct company){0};
}

void company_warn(const struct company *company)
{
    if (company->others)
        terminal_error("the candidate also has changes by %s; a commit includes them",
                       company->others);
}

void company_warn_discarded(const struct company *company)
{
    if (company->others)
        terminal_error("changes by %s were discarded, too", company->others);
}

void company_explain(struct session *session, struct error *err)
{
    CLEANUP(company_clear) struct company company = {0};
    struct error told = {0};
    if (err->outcome != REFUSED || (err->tag != TAG_IN_USE && err->tag != TAG_LOCK_DENIED))
        return;
    company_read(session, &company);
    if (company.holder) {
        refuse(&told, err->tag, NULL,
               "%s has locked the configuration: try again when that is done. Root can end that "
               "session by 'noria call kill-session session-id %u'.",
               company.holder, company.holder_session);
        error_move(err, &told);
    }
}

/*
 * Empty containers are printed too: in a filter they select a subtree, and in an edit they name
 * what to delete.
 */
char *candidate_xml(const struct lyd_node *tree)
{
    char *xml = NULL;
    const uint32_t options = LYD_PRINT_WITHSIBLINGS | LYD_PRINT_SHRINK | LYD_PRINT_KEEPEMPTYCONT;
    return lyd_print_mem(&xml, tree, LYD_XML, options) ? NULL : xml;
}

enum outcome candidate_read(struct session *session, NC_DATASTORE source,
                            const struct lyd_node *path, struct lyd_node **tree, struct error *err)
{
    AUTO_FREE char *filter = path ? candidate_xml(path) : NULL;
    *tree = NULL;
    if (path && !filter)
        return fail_memory(err);
    if (!session_schema(session, err))
        return FAILED;
    return session_get_config(session, source, filter, tree, err);
}

enum outcome candidate_update(struct session *session, struct error *err)
{
    return session_call(
        session, "<update xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-private-candidate\"/>",
        NULL, err);
}

/*
 * Read the candidate's version of some entries of an edit. Unlike candidate_read(), this loads no
 * further YANG modules, which would invalidate the edit.
 */
static enum outcome read_entries(struct session *session, const struct ly_set *entries,
                                 struct lyd_node **present, struct error *err)
{
    AUTO_TREE struct lyd_node *path = NULL;
    if (entries->count == 1) /* Otherwise one request for everything is faster. */
        lyd_dup_single(entries->dnodes[0], NULL, LYD_DUP_WITH_PARENTS, &path);
    while (lyd_parent(path))
        path = lyd_parent(path);
    AUTO_FREE char *filter = path ? candidate_xml(path) : NULL;
    return session_get_config(session, NC_DATASTORE_CANDIDATE, filter, present, err);
}

/* Print an edit, with the types that the names of its entries imply. The caller frees `xml`. */
static enum outcome print_edit(struct session *session, const struct lyd_node *edit, char **xml,
                               struct error *err)
{
    struct ly_set entries = {0};
    AUTO_TREE struct lyd_node *present = NULL, *settled = NULL;
    implied_type_entries(edit, &entries);
    enum outcome outcome = entries.count ? read_entries(session, &entries, &present, err) : DONE;
    if (outcome == DONE && entries.count)
        outcome = implied_type_settle(edit, &entries, present, &settled, err);
    if (outcome == DONE && !(*xml = candidate_xml(settled ? settled : edit)))
        outcome = fail_memory(err);
    ly_set_erase(&entries, NULL);
    return outcome;
}

enum outcome candidate_edit(struct session *session, const struct lyd_node *edit, struct error *err)
{
    AUTO_FREE char *xml = NULL;
    enum outcome outcome = edit ? print_edit(session, edit, &xml, err) : DONE;
    if (!xml)
        return outcome;
    outcome = session_send(session,
                           nc_rpc_edit(NC_DATASTORE_CANDIDATE, NC_RPC_EDIT_DFLTOP_MERGE,
                                       NC_RPC_EDIT_TESTOPT_UNKNOWN, NC_RPC_EDIT_ERROPT_UNKNOWN, xml,
                                       NC_PARAMTYPE_CONST),
                           NULL, err);
    if (outcome != DONE && err)
        company_explain(session, err);
    return outcome;
}
