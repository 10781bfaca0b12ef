/*
 * RESTCONF's parsers. The first line of an input is a path with its query, the rest a body: XML if
 * it begins with '<', else JSON. The whole input also stands for the header Accept.
 */
#include "tests/fuzz/fuzz.h"

#include "agent/restconf/api.h"
#include "agent/restconf/syntax/decode.h"
#include "agent/restconf/syntax/fields.h"
#include "agent/restconf/syntax/patch.h"
#include "agent/restconf/syntax/step.h"

static struct models models;

/* The path of an instance leads to an instance with the same path. */
static void check_round_trip(const struct lyd_node *node)
{
    struct text first = {0}, second = {0};
    struct target again = {0};
    struct error error = {0};
    path_write(node, &first);
    if (path_follow(&models, first.data, &again, &error) != DONE || !again.node)
        abort();
    path_write(again.node, &second);
    if (strcmp(first.data, second.data) != 0)
        abort();
    target_clear(&again);
    text_free(&first);
    text_free(&second);
}

static void make_edit(const struct edit_step *step, struct error *err)
{
    struct snapshot *edited = NULL;
    edit_snapshot(schema, base, step->edit, EDIT_NONE, &edited, err);
    snapshot_unref(edited);
}

static void try_body(const char *path, struct target *target, const struct query *query,
                     const struct element *top, struct error *err)
{
    struct patch patch = {0};
    struct target point = {0};
    struct edit_step step;
    const char *after = query->values[QUERY_POINT];
    const struct step_order order = {"replace", false, query->values[QUERY_INSERT],
                                     after ? &point : NULL};
    if (patch_read(&models, path, top, &patch, err) == DONE)
        make_edit(&patch.steps[patch.count - 1], err);
    patch_clear(&patch);
    error_clear(err);
    if (step_check_target(target, err) == DONE &&
        decode_target(&models, target, top, err) == DONE &&
        (!after || path_follow(&models, after, &point, err) == DONE) &&
        step_make(target, &order, &step, err) == DONE)
        make_edit(&step, err);
    target_clear(&point);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *input = string_of(data, size), *rest = input;
    struct target target = {0};
    struct query query;
    struct fields fields = {0};
    struct body body = {0};
    struct text content = {0};
    struct error error = {0};
    if (!models.own)
        models = (struct models){schema->ctx, api_context_new()};
    media_choose(input, &(enum format){FORMAT_JSON});
    char *parameters = strsep(&rest, "\n"), *path = strsep(&parameters, "?");
    text_add_string(&content, rest ? rest : "");
    if (path_follow(&models, path, &target, &error) == DONE &&
        query_read(parameters, ~0U, &query, &error) == DONE) {
        if (target.node)
            check_round_trip(target.node);
        fields.schema = target.schema;
        if (query.values[QUERY_FIELDS])
            fields_read(&models, query.values[QUERY_FIELDS], &fields, &error);
        else if (body_read(models.own, rest && *rest == '<' ? FORMAT_XML : FORMAT_JSON, &content,
                           &body, &error) == DONE)
            try_body(path, &target, &query, body.top, &error);
    }
    fields_clear(&fields);
    body_clear(&body);
    target_clear(&target);
    text_free(&content);
    error_clear(&error);
    ly_err_clean(schema->ctx, NULL);
    ly_err_clean((struct ly_ctx *)models.own, NULL);
    free(input);
    return 0;
}
