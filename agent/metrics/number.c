#include "agent/metrics/number.h"

#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define EXACT 9007199254740992.0 /* 2^53: a double holds every integer below this exactly */
#define PARTS 1000000000         /* nine decimals */

/* Write a number's digits so that they end just before 'end', and return where they begin. */
static char *digits_before(char *end, uint64_t number)
{
    static const char pairs[] = "0001020304050607080910111213141516171819"
                                "2021222324252627282930313233343536373839"
                                "4041424344454647484950515253545556575859"
                                "6061626364656667686970717273747576777879"
                                "8081828384858687888990919293949596979899";
    for (; number >= 100; number /= 100)
        memcpy(end -= 2, pairs + 2 * (number % 100), 2);
    if (number >= 10)
        return memcpy(end - 2, pairs + 2 * number, 2);
    *--end = (char)('0' + number);
    return end;
}

/* Format a number of billionths as a decimal without trailing zeros, and return its length. */
static size_t decimal_text(uint64_t billionths, char *text)
{
    char digits[NUMBER_SIZE], *end = digits + sizeof(digits);
    uint64_t part = billionths % PARTS;
    /*
     * Adding PARTS puts a digit 1 in front of the fraction, which preserves its leading zeros. The
     * decimal point then overwrites that 1.
     */
    char *point = digits_before(end, part + PARTS);
    *point = '.';
    char *start = digits_before(point, billionths / PARTS);
    while (end[-1] == '0')
        end--;
    size_t length = (size_t)(end - start);
    memcpy(text, start, length);
    return length;
}

size_t number_text(double value, char text[NUMBER_SIZE])
{
    double size = fabs(value);
    size_t sign = signbit(value) && value != 0, length = 0;
    text[0] = '-';
    if (size < EXACT && size == floor(size)) {
        char digits[NUMBER_SIZE], *end = digits + sizeof(digits);
        const char *start = digits_before(end, (uint64_t)size);
        length = (size_t)(end - start);
        memcpy(text + sign, start, length);
    } else if (size < EXACT / PARTS) {
        double billionths = rint(size * PARTS);
        if (billionths / PARTS == size)
            length = decimal_text((uint64_t)billionths, text + sign);
    }
    if (!length)
        return (size_t)snprintf(text, NUMBER_SIZE, "%.15g", value);
    text[sign + length] = '\0';
    return sign + length;
}
