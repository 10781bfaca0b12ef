/*
 * The status page: what "noria status" shows, as HTML for a browser.
 *
 * The agent inserts the node's state into one static file, status.html, so the page works without
 * JavaScript. Call these functions on any thread that may block while the state is read.
 */
#ifndef NORIA_PAGE_PAGE_H
#define NORIA_PAGE_PAGE_H

#include "agent/page/graph.h"
#include "agent/page/state.h"

/** The state of a page while it is being written. */
struct page_writer {
    const struct page_state *state;
    const struct page_graphs *graphs; /**< NULL if there are no graphs. */
    struct text body;                 /**< The HTML of the sections. */
    struct text links;                /**< Links to the sections, for the page's header. */
    size_t alarms;                    /**< The number of active alarms. */
    size_t tiles;                     /**< The number of tiles that are written. */
};

/**
 * Write the whole page.
 * @param access The rights of the user.
 * @param graphs The source of the graphs, or NULL for no graphs.
 * @param[out] html The caller frees it.
 */
enum outcome page_write(struct agent *agent, struct access *access,
                        const struct page_graphs *graphs, struct text *html, struct error *err);

/**
 * Return the page's Content-Security-Policy. It allows only the script and style in status.html.
 */
const char *page_policy(void);

/* The sections of the page. A section that has nothing to show writes nothing. */

/** Write the active alarms, the most severe first. Defined in alarms.c. */
void page_put_alarms(struct page_writer *page);
/**
 * Write one section for the conditions that have no alarm. Defined in alarms.c.
 * @param notes Write the orders, hints and changes in progress, and not the faults.
 */
void page_put_conditions(struct page_writer *page, bool notes);
/** Write the virtual servers, those with faults first. Defined in servers.c. */
void page_put_servers(struct page_writer *page);
/** Write the tables of an engine or of the device group. Defined in rows.c. */
void page_put_section(struct page_writer *page, const struct view_section *section);
/** Write the node's load, memory, disks and interfaces. Defined in node.c. */
void page_put_node(struct page_writer *page);

/**
 * Expand `template` with the values of a table row, and write `html` with the result in place of
 * its one "%s". Nothing is written if the result is empty. Defined in rows.c.
 */
void page_put_text(struct page_writer *page, const char *html, const struct view_row *row,
                   const char *template);

/**
 * Open a section. The caller closes it with "</section>".
 * @param id The section's HTML id and class, and the target of its link.
 * @param count The number of items to show beside the title, or NULL.
 */
void page_begin_section(struct page_writer *page, const char *id, const char *title,
                        const char *count);

/** Return the CSS class for a tone (a level of severity), as a static string. */
const char *page_class(enum tone tone);

/**
 * Write the state of a table row as a word with a coloured marker. Defined in rows.c.
 * @param template Expands to that word.
 */
void page_put_state(struct page_writer *page, const struct view_row *row, const char *template);

/**
 * Write the line that counts what a list leaves out, if anything. Defined in rows.c.
 * @param faulty How many of those have a fault, or PAGE_UNKNOWN.
 * @param noun What follows "and 3 more", such as " nodes", or "".
 * @param command The arguments with which noria lists all, or NULL.
 */
void page_put_more(struct page_writer *page, size_t count, size_t faulty, const char *noun,
                   const char *command);
#define PAGE_UNKNOWN SIZE_MAX

/** Like page_put_more(), for the rows after the first `shown`. Defined in rows.c. */
void page_put_more_rows(struct page_writer *page, const struct view_rows *rows, size_t shown,
                        const char *noun, const char *command);

/** Write a metric's small graph, if there is one. See page_graphs.find() for the names. */
void page_put_graph(struct page_writer *page, const char *kind, const char *resource,
                    const char *metric, struct page_unit unit);

#endif
