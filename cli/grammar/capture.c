/*
 * Streams into strings.
 */
#include "cli/grammar/capture.h"

FILE *capture_begin(struct capture *capture)
{
    *capture = (struct capture){0};
    capture->out = allocated(open_memstream(&capture->text, &capture->size));
    return capture->out;
}

char *capture_end(struct capture *capture)
{
    if (ferror(capture->out) || fclose(capture->out))
        out_of_memory();
    return allocated(capture->text);
}
