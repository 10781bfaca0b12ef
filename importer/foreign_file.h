/*
 * Recognise what kind of file a text is, if it is not what a command expects. Both 'noria load' and
 * noria-import use this to explain a failure. Pure functions.
 */
#ifndef NORIA_IMPORT_FOREIGN_FILE_H
#define NORIA_IMPORT_FOREIGN_FILE_H

struct foreign_file {
    const char *sign;   /**< The regular expression that identifies such a file. */
    const char *kind;   /**< What the file is, such as "a file of nginx". */
    const char *advice; /**< What to do with it. */
    const char *format; /**< The format of noria-import that reads it, or NULL. */
};

/**
 * Recognise a text. The signs are only hints, so call this only after the text has failed.
 * @param expected The format of noria-import that the text was read as, or NULL.
 * @return A static description. NULL if the text is of no known kind, or has a sign of `expected`.
 */
const struct foreign_file *foreign_file_of(const char *text, const char *expected);

#endif
