/*
 * The status page: what "noria status" shows, as HTML for a browser.
 *
 * The page is one static file, status.html, into which the agent writes the state of the node, so
 * that it can be read without JavaScript. Any thread that may wait for a reading of the state.
 */
#ifndef NORIA_PAGE_PAGE_H
#define NORIA_PAGE_PAGE_H

#include "agent/page/graph.h"
#include "agent/page/state.h"

/** A page that is written. */
struct page_writer {
    const struct page_state *state;
    const struct page_graphs *graphs; /**< NULL: there are none. */
    struct text body;                 /**< The sections. */
    struct text links;                /**< To the sections, for the head. */
    size_t alarms;                    /**< Active ones. */
};

/**
 * Write the whole page.
 * @param user Whose access control holds; NULL: nobody's.
 * @param graphs NULL: there are none.
 * @param[out] html To be freed.
 */
enum outcome page_write(struct agent *agent, const char *user, const struct page_graphs *graphs,
                        struct text *html, struct error *err);

/** The Content-Security-Policy for the page: what is in its file, and nothing else. */
const char *page_policy(void);

/* Sections, a file each or two. They write nothing where there is nothing. */

/** Active alarms, the worst first. alarms.c */
void page_put_alarms(struct page_writer *page);
/** The conditions that are no alarms: the faults, and apart from them the notes. alarms.c */
void page_put_findings(struct page_writer *page);
/** Virtual servers, those with faults first. servers.c */
void page_put_servers(struct page_writer *page);
/** The tables of an engine or of the device group, as rows. rows.c */
void page_put_section(struct page_writer *page, const struct view_section *section);
/** Load, memory, disks and interfaces of the node. node.c */
void page_put_node(struct page_writer *page);

/** html_put() whose one "%s" is a template for a row; nothing if its text is empty. rows.c */
void page_put_text(struct page_writer *page, const char *html, const struct view_row *row,
                   const char *template);

/**
 * Begin a section, which ends with "</section>".
 * @param id Of the section, its class, and where its link leads.
 * @param count How many things it has; NULL: that is not told.
 */
void page_begin_section(struct page_writer *page, const char *id, const char *title,
                        const char *count);

/** The class of a tone in the style sheet. A static string. */
const char *page_class(enum tone tone);

/** Write the state of a row as a mark with a word. @param template Of the word. rows.c */
void page_put_state(struct page_writer *page, const struct view_row *row, const char *template);

/** Write a small graph with a label; nothing if there is none. @return Whether there was one. */
bool page_put_graph(struct page_writer *page, const char *kind, const char *resource,
                    const char *metric, const char *label);

#endif
