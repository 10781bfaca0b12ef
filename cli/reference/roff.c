#include "cli/reference/roff.h"

#include <string.h>

void roff_text(FILE *out, const char *text)
{
    fputs("\\&", out);
    for (; text && *text; text++) {
        if (*text == '\n' || *text == ' ') {
            size_t length = strspn(text, "\n ");
            fputs(memmem(text, length, "\n\n", 2) ? "\n.sp\n\\&" : " ", out);
            text += length - 1;
        } else if (*text == '\\' || *text == '-' || *text == '\'') {
            fputs(*text == '\\' ? "\\e" : *text == '-' ? "\\-" : "\\(aq", out);
        } else {
            fputc(*text, out);
        }
    }
}

void roff_line(FILE *out, const char *before, const char *text, const char *after)
{
    fputs(before, out);
    roff_text(out, text);
    fprintf(out, "%s\n", after);
}
