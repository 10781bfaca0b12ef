/*
 * Gives data the same form with every version of libyang. Members of a group compare that form, and
 * the files of the engines are made from it.
 */
#ifndef NORIA_SCHEMA_ONE_FORM_H
#define NORIA_SCHEMA_ONE_FORM_H

#include <libyang/libyang.h>

/**
 * Make libyang keep lists in the order of their input, print each identity with its module, and
 * keep hex strings in lower case. Call it after the last module is compiled, before the context has
 * data, and before other threads use libyang.
 */
void schema_use_one_form(struct ly_ctx *ctx);

#endif
