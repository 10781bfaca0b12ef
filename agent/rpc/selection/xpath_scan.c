#include "agent/rpc/selection/xpath_scan.h"

#include <ctype.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"

#define SPACES " \t\r\n"

struct token {
    enum { NAME, DOTS, VALUE, OPERATOR, SIGN } kind; /* '*' can be a NAME or an OPERATOR. */
    size_t length;
};

static bool begins_name(char letter)
{
    return isalpha((unsigned char)letter) || letter == '_' || (unsigned char)letter >= 0x80;
}

/*
 * Read the next token. A word after an operand is an operator (XPath 1.0, 3.7). To match libyang,
 * do not check where that word ends: "1 modtype" is read as "1 mod type".
 */
static struct token read_token(const char *at, bool after_operand)
{
    static const char *const operators[] = {"*", "or", "and", "mod", "div"};
    size_t length = 1;
    for (size_t i = 0; after_operand && i < COUNT(operators); i++)
        if (starts_with(at, operators[i]))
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

static bool is_word(const char *at, size_t length, const char *word)
{
    return length == strlen(word) && starts_with(at, word);
}

/*
 * Return whether the function argument at `at` is a path that has no predicates and ends in a name.
 * Such a path cannot yield the root.
 */
static bool names_element(const char *at)
{
    bool named = false;
    for (at += strspn(at, SPACES); *at != ')' && *at != ','; at += strspn(at, SPACES)) {
        if (!*at)
            return false;
        const struct token token = read_token(at, false);
        if (token.kind != NAME && token.kind != DOTS && *at != '/' && *at != ':')
            return false;
        named = token.kind == NAME && *at != '*';
        at += token.length;
    }
    return named;
}

/*
 * Return an error message if the token could crash libyang 2.1, and otherwise NULL. The crashes are
 * a remainder by zero, deref() of a leaf that is not a reference, and taking the value of the root.
 * @param next The text after the token.
 */
static const char *find_refusal(const char *at, struct token token, const char *next)
{
    if (token.kind == OPERATOR && *at == 'm')
        return "A filter cannot use the operator mod.";
    if (token.kind != NAME || *next != '(')
        return NULL;
    if (is_word(at, token.length, "deref"))
        return "A filter cannot use deref(): compare the leaf with the key that it refers to.";
    if ((is_word(at, token.length, "enum-value") || is_word(at, token.length, "bit-is-set")) &&
        !names_element(next + 1))
        return "In a filter, enum-value() and bit-is-set() take a path without predicates that "
               "ends in the name of the leaf.";
    return NULL;
}

/*
 * Return whether the token is text() on the child axis, and is the last step of its path.
 * @param next The '(' after the token.
 */
static bool ends_with_text(const char *at, size_t length, const char *next, char before)
{
    const char *end = next + 1 + strspn(next + 1, SPACES);
    return is_word(at, length, "text") && before == '/' && *end == ')' &&
           end[1 + strspn(end + 1, SPACES)] != '/';
}

struct xpath_facts xpath_scan(const char *expression, struct text *plain)
{
    struct xpath_facts facts = {0};
    bool after_operand = false, in_test = false, descends = false;
    char before = '|'; /* the first character of the previous token */
    size_t depth = 0;  /* the nesting depth of predicates */
    for (const char *at = expression + strspn(expression, SPACES); *at;) {
        const struct token token = read_token(at, after_operand);
        const char *next = at + token.length + strspn(at + token.length, SPACES);
        const bool calls = token.kind == NAME && *next == '(';
        const bool steps = token.kind == DOTS || (token.kind == NAME && !calls);
        const bool text = !depth && calls && ends_with_text(at, token.length, next, before);
        if (!facts.refusal)
            facts.refusal = find_refusal(at, token, next);
        facts.may_give_root |=
            !depth && (token.kind == DOTS || (calls && !text) || starts_with(at, "::") ||
                       (*at == '/' && (!*next || *next == '|' || *next == ')')));
        if (plain && !depth && steps && (before == '|' || before == '('))
            text_add_string(plain, "/");
        /* After "//", use descendant-or-self, because libyang treats "//self::" as "/self::". */
        if (plain && text)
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
