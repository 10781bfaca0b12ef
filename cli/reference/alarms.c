/*
 * Generate the manual page noria-alarms(7), and the same as Markdown. Both list the alarm types in
 * alphabetical order, each with the description of its YANG identity.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/reference/markdown.h"
#include "cli/reference/pages.h"
#include "cli/reference/roff.h"

static const char introduction[] =
    ".TH NORIA-ALARMS 7 2026-12-29 Noria\n"
    ".nh\n.ad l\n"
    ".SH NAME\nnoria-alarms \\- all alarms of Noria, and what to do about each\n"
    ".SH DESCRIPTION\n"
    ".B noria alarms\nlists the active alarms of a node.\n"
    "Each alarm has a type, which this page explains.\n"
    "Its \\fIresource\\fR is the object that has the fault, and its \\fItext\\fR gives the cause.\n"
    "A \\fIqualifier\\fR tells several alarms of one type on one resource apart.\n"
    ".PP\n"
    "An alarm clears by itself when its cause is gone, unless this page says otherwise.\n"
    "To run an action that this page names, use\n.BR \"noria call\" .\n"
    ".SH ALARMS\n";

static const char markdown_introduction[] =
    "\n`noria alarms` lists the active alarms of a node. NETCONF has them in `alarms/alarm-list`, "
    "in the namespace `urn:ietf:params:xml:ns:yang:ietf-alarms`. SNMP has them in "
    "[noriaAlarmTable](mib.md#noriaalarmtable).\n"
    "\nEach alarm has one of the types below. Its *resource* is the object that has the fault, and "
    "its *text* gives the cause. A *qualifier* tells several alarms of one type on one resource "
    "apart.\n"
    "\nAn alarm clears by itself when its cause is gone, unless this page says otherwise. "
    "[The index](README.md#actions) lists the actions that this page names.\n";

struct alarm_type {
    const char *name, *description; /* The strings belong to the YANG modules. */
};

struct alarm_types {
    struct alarm_type *all;
    size_t count, room;
};

/*
 * Collect the alarm types derived from an identity. An identity from which others are derived is
 * abstract, and is left out.
 */
static void collect(struct alarm_types *types, const struct lysc_ident *identity)
{
    for (size_t i = 0; i < LY_ARRAY_COUNT(identity->derived); i++)
        collect(types, identity->derived[i]);
    if (!identity->derived)
        ARRAY_APPEND(types->all, types->count, types->room, {identity->name, identity->dsc});
}

static int compare_names(const void *one, const void *other)
{
    const struct alarm_type *a = one, *b = other;
    return strcmp(a->name, b->name);
}

/* Return all alarm types, sorted by name. The caller frees `all`. */
static struct alarm_types find_types(const struct ly_ctx *ctx)
{
    const struct lys_module *module = ly_ctx_get_module_implemented(ctx, "noria-alarms");
    struct alarm_types types = {0};
    for (size_t i = 0; module && i < LY_ARRAY_COUNT(module->identities); i++)
        if (!strcmp(module->identities[i].name, "noria-alarm"))
            collect(&types, &module->identities[i]);
    if (types.all)
        qsort(types.all, types.count, sizeof(*types.all), compare_names);
    return types;
}

bool page_write_alarms(FILE *out, const struct ly_ctx *ctx)
{
    const struct alarm_types types = find_types(ctx);
    fputs(introduction, out);
    for (size_t i = 0; i < types.count; i++) {
        roff_line(out, ".TP\n\\fB", types.all[i].name, "\\fR");
        roff_line(out, "", types.all[i].description, "");
    }
    fputs(".SH SEE ALSO\n.BR noria (1),\n.BR noria.conf (5),\n.BR noriad (8)\n", out);
    free(types.all);
    return types.count;
}

bool page_write_alarms_markdown(FILE *out, const struct ly_ctx *ctx)
{
    const struct alarm_types types = find_types(ctx);
    markdown_title(out, "Alarms");
    fputs(markdown_introduction, out);
    for (size_t i = 0; i < types.count; i++) {
        fprintf(out, "\n## %s\n", types.all[i].name);
        markdown_paragraphs(out, types.all[i].description);
    }
    free(types.all);
    return types.count;
}
