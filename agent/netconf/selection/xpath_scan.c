#include "agent/netconf/selection/xpath_scan.h"

#include <ctype.h>
#include <string.h>

#define SPACES " \t\r\n"

struct token {
    enum { NAME, DOTS, VALUE, OPERATOR, SIGN } kind; /* '*' is a name or an operator */
    size_t length;
};

static bool begins(const char *text, const char *word)
{
    return !strncmp(text, word, strlen(word));
}

static bool begins_name(char letter)
{
    return isalpha((unsigned char)letter) || letter == '_' || (unsigned char)letter >= 0x80;
}

/*
 * A word after an operand is an operator (XPath 1.0, 3.7). libyang does not look for its end, so
 * "1 modtype" has the operator mod.
 */
static struct token read_token(const char *at, bool after_operand)
{
    static const char *const operators[] = {"*", "or", "and", "mod", "div"};
    size_t length = 1;
    for (size_t i = 0; after_operand && i < sizeof(operators) / sizeof(*operators); i++)
        if (begins(at, operators[i]))
            return (struct token){OPERATOR, strlen(operators[i])};
    if (*at == '\'' || *at == '"') {
        const char *end = strchr(at + 1, *at);
        return (struct token){VALUE, end ? (size_t)(end + 1 - at) : strlen(at)};
    }
    if (isdigit((unsigned char)at[*at == '.']))
        return (struct token){VALUE, strspn(at, "0123456789.")};
    if (*at == '.')
        return (struct token){DOTS, at[1] == '.' ? 2 : 1};
    if (!begins_name(*at))
        return (struct token){*at == '*' ? NAME : SIGN, 1};
    while (begins_name(at[length]) || (at[length] && strchr("0123456789-.", at[length])))
        length++;
    return (struct token){NAME, length};
}

/* Whether a step is text() on the child axis, and no other step follows. @param next Its '('. */
static bool ends_with_text(const char *at, size_t length, const char *next, char before)
{
    const char *end = next + 1 + strspn(next + 1, SPACES);
    return length == strlen("text") && begins(at, "text") && before == '/' && *end == ')' &&
           end[1 + strspn(end + 1, SPACES)] != '/';
}

struct xpath_facts xpath_scan(const char *expression, struct text *plain)
{
    struct xpath_facts facts = {0};
    bool after_operand = false, in_test = false, descends = false;
    char before = '|'; /* the first letter of the last token */
    size_t depth = 0;  /* in predicates */
    for (const char *at = expression + strspn(expression, SPACES); *at;) {
        const struct token token = read_token(at, after_operand);
        const char *next = at + token.length + strspn(at + token.length, SPACES);
        const bool calls = token.kind == NAME && *next == '(';
        const bool steps = token.kind == DOTS || (token.kind == NAME && !calls);
        const bool text = !depth && calls && ends_with_text(at, token.length, next, before);
        facts.has_mod |= token.kind == OPERATOR && *at == 'm';
        facts.may_give_root |=
            !depth && (token.kind == DOTS || (calls && !text) || begins(at, "::") ||
                       (*at == '/' && (!*next || *next == '|' || *next == ')')));
        if (plain && !depth && steps && (before == '|' || before == '('))
            text_add_string(plain, "/");
        if (plain && text) /* libyang takes "//self::" for "/self::" */
            text_add_string(plain, descends ? "descendant-or-self::node()[" : "self::node()[");
        if (plain)
            text_add(plain, at, (size_t)(next - at));
        if (plain && in_test && *at == ')')
            text_add_string(plain, "]");
        in_test = text || (in_test && *at != ')');
        depth += *at == '[';
        depth -= depth && *at == ']';
        descends = before == '/' && *at == '/';
        before = *at;
        after_operand = token.kind == SIGN ? *at == ')' || *at == ']' : token.kind != OPERATOR;
        at = next;
    }
    return facts;
}
