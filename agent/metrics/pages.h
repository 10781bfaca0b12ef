/*
 * The pages of the HTTP server: their paths, and who may read them.
 *
 * Fast pages are made one at a time. Slow pages are made on a separate thread.
 */
#ifndef NORIA_METRICS_PAGES_H
#define NORIA_METRICS_PAGES_H

#include "agent/core/agent.h"
#include "base/text.h"

/** Who may read a page. */
enum page_reader {
    /**
     * The page is for clients with the bearer token, and for users who may read the metrics. If no
     * token is configured, it is open to everybody.
     */
    PAGE_FOR_SCRAPERS,
    /**
     * The page is for clients with the bearer token, and for all logged-in users. Data that a user
     * has no right to read by NETCONF are left out of the page.
     */
    PAGE_FOR_USERS,
    /** The same, but a wrong login gets the status 403, on which a browser opens no dialogue. */
    PAGE_FOR_SCRIPTS,
};

/** The maximum number of headers in a reply. */
#define PAGE_HEADERS_MAX 8

/** The reply to a request for a page. */
struct page_answer {
    unsigned status;
    const char *text; /**< The body if there is no file. A static string. */
    int file;         /**< A file whose contents are the body, or -1. Owned. */
    uint64_t length;  /**< The size of the file. */
    size_t header_count;
    struct {
        const char *name, *value;
        /** The strings must be static, or stay valid until the reply is sent. */
    } headers[PAGE_HEADERS_MAX];
};

/** A request for a page, from a client that may read it. */
struct page_request {
    struct agent *agent;
    void *data;       /**< The page's private data. */
    const char *user; /**< The logged-in user, or NULL if no login was needed. */
    /**
     * True if the client needed no login, for example because it has the bearer token. NETCONF's
     * access control then does not apply.
     */
    bool open;
    const char *accept; /**< The client's Accept header. */
    const char *kind;   /**< The parameter "kind" of the URL's query, or "". */
    bool gzip;          /**< The client accepts gzip. */
};

/** A page of the HTTP server. No two of its callbacks are called at the same time. */
struct page {
    const char *path;
    enum page_reader reader;
    bool slow; /**< The page is slow to make, so it is made on a separate thread. */
    /**
     * Fill in the reply, which starts out empty with the status 200. @return false if out of
     * memory.
     */
    bool (*answer)(const struct page_request *request, struct page_answer *answer);
    size_t data_size; /**< The size of the page's private data, which begin as zeros. */
    /** Free cached data that no client has used for a while. May be NULL. */
    void (*rest)(void *data);
    /** Free what the private data own. May be NULL. */
    void (*end)(void *data);
};

/** All pages, ended by NULL. */
extern const struct page *const pages[];
#define PAGES_MAX 8

/* Each page is defined in a file of its own. */
extern const struct page metrics_page, status_page, changes_page;

/** Add a header. */
void page_header(struct page_answer *answer, const char *name, const char *value);

/** Make the reply a static text of type "text/plain". */
void page_note(struct page_answer *answer, unsigned status, const char *text);

/** Create a memory file for a reply's body. Return -1 if out of memory. */
int page_memory(void);

/** Seal a memory file, so that no holder of the descriptor can change its contents. */
void page_seal(int file);

/**
 * Make the reply a text of the given content type. It is compressed if the client accepts that and
 * it is worthwhile.
 * @param text The function takes ownership.
 * @return false if out of memory.
 */
bool page_text(const struct page_request *request, const char *type, struct text *text,
               struct page_answer *answer);

#endif
