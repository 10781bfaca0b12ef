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

/** How something is. */
enum condition {
    WELL,
    WORSE,
    URGENT, /**< It has a critical alarm, and serves. */
    BAD,    /**< It does not serve. */
    UNKNOWN,
};

/** A page that is written. */
struct page_writer {
    const struct page_state *state;
    const struct page_graphs *graphs; /**< NULL: there are none. */
    struct text body;                 /**< The sections. */
    struct text links;                /**< To the sections, for the head. */
    enum condition worst;             /**< Of what they show. */
    size_t name_count;                /**< Things that are worst... */
    struct shown names[3];            /**< ... and the first ones of them, for the headline. */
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
/** The reasons of the agent's verdict that are no alarms; the page is no better than that. alarms.c
 */
void page_put_findings(struct page_writer *page);
/** Engines that are down, and have no alarm that the page shows. alarms.c */
void page_put_engines(struct page_writer *page);
/** Virtual servers, those with faults first. servers.c */
void page_put_servers(struct page_writer *page);
/** The members of the device group, from the container PAGE_GROUP. group.c */
void page_put_group(struct page_writer *page);
/** Load, memory, disks and interfaces of the node. node.c */
void page_put_node(struct page_writer *page);

/** An engine's section. The engine defines it in backends/NAME/status/page.c. */
struct page_section {
    const char *container; /**< The path of the top-level container whose state it shows. */
    /** Write it; nothing where there is nothing. */
    void (*put)(struct page_writer *page);
};

/** Those of this build in the order of the page, ended by NULL (backends/registry.cmake). */
extern const struct page_section *const page_registry[];

/** How many rows a section has of a list that can be long. */
#define PAGE_ROWS_MOST 12

/** Begin a section of rows. The arguments are those of page_begin_section(). */
void page_begin_rows(struct page_writer *page, const char *id, const char *title);

/**
 * Write a row, and note its condition for the headline.
 * @param about, why What the thing is, and why it has its state; "" is nothing.
 */
void page_put_row(struct page_writer *page, enum condition condition, const char *name,
                  const char *about, const char *state, const char *why);

/** End a section of rows. */
void page_end_rows(struct page_writer *page);

/**
 * Begin a section, which ends with "</section>".
 * @param id Of the section, its class, and where its link leads.
 * @param count How many things it has; NULL: that is not told.
 */
void page_begin_section(struct page_writer *page, const char *id, const char *title,
                        const char *count);

/** Note how something is, by its name. */
void page_judge(struct page_writer *page, enum condition condition, const char *name);

/** The class of a condition in the style sheet. A static string. */
const char *page_class(enum condition condition);

/** Write a state as a mark with a word. */
void page_put_state(struct page_writer *page, enum condition condition, const char *word);

/** Write a small graph with a label; nothing if there is none. @return Whether there was one. */
bool page_put_graph(struct page_writer *page, const char *kind, const char *resource,
                    const char *metric, const char *label);

/** An address with its port: "[2001:db8::1]:80". */
struct shown page_endpoint(const struct lyd_node *node);

#endif
