/*
 * A configuration in which any one list or leaf-list is long, made from the schema alone.
 * Include it behind random_edit.h.
 */
#ifndef NORIA_TESTS_LONG_LIST_H
#define NORIA_TESTS_LONG_LIST_H

/* Marks in a template: around an instance, and for its number in three forms. */
#define BORDER "\001"
#define DECIMAL "\002"
#define OCTETS "\003"
#define LETTERS "\004"

#define LONG_LIST_MAX 2000

/* Values that differ from instance to instance. A new type of key may need a new one. */
static const char *const numbered_values[] = {"no" DECIMAL,
                                              DECIMAL,
                                              "10.1." OCTETS,
                                              "10." OCTETS ".0/24",
                                              "/dev/n" DECIMAL,
                                              "1.3." DECIMAL,
                                              "n" DECIMAL "@example.org",
                                              "N" LETTERS,
                                              "N" DECIMAL "=a",
                                              "N" DECIMAL ": a",
                                              "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA n" DECIMAL};

/* A template in progress. */
struct sketch {
    FILE *out;
    const struct lysc_node *list;
    const struct lysc_node *target; /* a list that it refers to, which is as long; or NULL */
    unsigned optional;              /* percent of the optional nodes that it gets */
};

/* Write a template up to its next border. @return What follows the border. */
static inline const char *fill_in(FILE *out, const char *text, unsigned number)
{
    for (; *text && *text != *BORDER; text++) {
        if (*text == *DECIMAL)
            fprintf(out, "%u", number);
        else if (*text == *OCTETS)
            fprintf(out, "%u.%u", number / 256, number % 256);
        else if (*text == *LETTERS)
            fprintf(out, "%c%c%c", 'a' + number / 676, 'a' + number / 26 % 26, 'a' + number % 26);
        else
            fputc(*text, out);
    }
    return text + 1;
}

/* The first of numbered_values that a leaf takes, or NULL. */
static inline const char *numbered_value(const struct lysc_node *leaf)
{
    for (size_t i = 0; i < sizeof(numbered_values) / sizeof(*numbered_values); i++) {
        char value[128] = "";
        FILE *out = fmemopen(value, sizeof(value), "w");
        fill_in(out, numbered_values[i], LONG_LIST_MAX);
        fclose(out);
        LY_ERR error = lyd_value_validate(NULL, leaf, value, strlen(value), NULL, NULL, NULL);
        if (!error || error == LY_EINCOMPLETE)
            return numbered_values[i];
    }
    return NULL;
}

static inline bool is_within(const struct lysc_node *node, const struct lysc_node *ancestor)
{
    while (node && node != ancestor)
        node = node->parent;
    return node;
}

static inline void sketch_node(const struct sketch *sketch, const struct lysc_node *node);

static inline void sketch_children(const struct sketch *sketch, const struct lysc_node *parent)
{
    const struct lysc_node *first = lysc_node_child(parent);
    for (const struct lysc_node *child = first; child && child->parent == parent;
         child = child->next)
        if (child->flags & LYS_CONFIG_W &&
            (lysc_is_key(child) || child->flags & LYS_MAND_TRUE || is_within(sketch->list, child) ||
             is_within(sketch->target, child) || (parent->nodetype == LYS_CASE && child == first) ||
             (parent->parent && pick(100) < sketch->optional)))
            sketch_node(sketch, child);
}

static inline const struct lysc_node *choose_case(const struct sketch *sketch,
                                                  const struct lysc_node *choice)
{
    const struct lysc_node *chosen = NULL;
    unsigned count = 0;
    for (const struct lysc_node *one = lysc_node_child(choice); one; one = one->next) {
        if (is_within(sketch->list, one))
            return one;
        if (!pick(++count))
            chosen = one;
    }
    return chosen;
}

static inline void sketch_node(const struct sketch *sketch, const struct lysc_node *node)
{
    if (node->nodetype == LYS_CHOICE) {
        sketch_children(sketch, choose_case(sketch, node));
        return;
    }
    const char *border = node == sketch->list || node == sketch->target ? BORDER : "";
    const bool twice =
        !*border && node->nodetype == LYS_LIST && ((const struct lysc_node_list *)node)->min > 1;
    for (int round = 0; round <= twice; round++) {
        const bool leaf = node->nodetype & LYD_NODE_TERM;
        const char *value =
            leaf && (is_within(node, sketch->list) || is_within(node, sketch->target)) && pick(8)
                ? numbered_value(node)
                : NULL;
        char any[256];
        fprintf(sketch->out, "%s<%s", border, node->name);
        if (!node->parent || node->parent->module != node->module)
            fprintf(sketch->out, " xmlns=\"%s\"", node->module->ns);
        fputc('>', sketch->out);
        if (!leaf)
            sketch_children(sketch, node);
        else if (value || random_value(schema, node, any, sizeof(any)))
            fputs(value ? value : any, sketch->out);
        fprintf(sketch->out, "</%s>%s", node->name, border);
    }
}

/* The list that each instance of a node has to refer to, or NULL. */
static inline const struct lysc_node *target_of(const struct lysc_node *node)
{
    const struct lysc_node *target = NULL;
    struct ly_set *atoms = NULL;
    for (const struct lysc_node *child = lysc_node_child(node); child && !target;
         child = child->next)
        if (lysc_is_key(child) || child->flags & LYS_MAND_TRUE)
            target = target_of(child);
    if (!(node->nodetype & LYD_NODE_TERM))
        return target;
    const struct lysc_type *type = ((const struct lysc_node_leaf *)node)->type;
    const struct lysc_type_leafref *reference = (const struct lysc_type_leafref *)type;
    if (type->basetype == LY_TYPE_LEAFREF &&
        !lys_find_expr_atoms(node, node->module, reference->path, reference->prefixes, 0, &atoms))
        target = atoms->snodes[atoms->count - 1]->parent;
    ly_set_free(atoms, NULL);
    return target;
}

/** A random template for a list, which need not be valid. To be freed. */
static inline char *long_list_template(const struct lysc_node *list, unsigned optional)
{
    char *text = NULL;
    size_t size;
    const struct sketch sketch = {open_memstream(&text, &size), list, target_of(list), optional};
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        if (!unit->list && (is_within(list, unit->top) || is_within(sketch.target, unit->top)))
            sketch_node(&sketch, unit->top);
    }
    fclose(sketch.out);
    return text;
}

/** The XML with the instances from one number to another, up or down. To be freed. */
static inline char *long_list_xml(const char *template, unsigned first, unsigned last)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    for (const char *at = fill_in(out, template, 0); at[-1]; at = fill_in(out, at, 0)) {
        for (unsigned number = first; number != last;
             number = first < last ? number + 1 : number - 1)
            fill_in(out, at, number);
        at = fill_in(out, at, last);
    }
    fclose(out);
    return text;
}

#endif
