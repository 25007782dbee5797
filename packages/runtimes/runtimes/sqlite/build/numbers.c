/* Tells which texts are numbers. `main.c` includes this. */

#define DIGITS "0123456789"
/* A float keeps any number of this many digits, and needs up to 17 to be written. */
enum { FLOAT_DIGITS = 15, WRITTEN_FLOAT_DIGITS = 17, MAX_NUMBER_LENGTH = 400 };

typedef struct {
    /* With a point, and without grouping. */
    char text[MAX_NUMBER_LENGTH + 1];
    bool isDecimal, isGrouped, hasExponent;
    /* A type for numbers would change it: it's a code such as 007 or +49, or has too many digits. */
    bool isCode, isLong;
    int wholeDigits;
} Number;

/* 192.168.100.200 has no thousands. */
static bool is_ip_address(const char *text)
{
    for (int part = 0; part < 4; part++) {
        size_t length = strspn(text, DIGITS);
        if (length == 0 || length > 3 || text[length] != (part == 3 ? 0 : '.') || atoi(text) > 255) return false;
        text += length + 1;
    }
    return true;
}

/* Counts from the first digit that isn't 0 to the last one. */
static int count_significant(const char *first, const char *end)
{
    while (first < end && (*first < '1' || *first > '9')) first++;
    while (end > first && (end[-1] < '1' || end[-1] > '9')) end--;
    return (int)(end - first) - (memchr(first, '.', (size_t)(end - first)) != NULL);
}

/* Reads a number that has this decimal mark. The other one of point and comma may part its thousands. */
static bool read_number(const char *text, char mark, Number *number)
{
    char *to = number->text, grouping = mark == '.' ? ',' : '.';
    if (strlen(text) > MAX_NUMBER_LENGTH || (mark == ',' && is_ip_address(text))) return false;
    number->isDecimal = number->isGrouped = number->hasExponent = false;

    while (*text == ' ') text++;
    number->isCode = *text == '+';
    if (*text == '-' || *text == '+') *to++ = *text++;
    const char *digits = to;
    while (isdigit(*text)) *to++ = *text++;
    if (to > digits && to - digits <= 3 && *digits != '0') {
        for (; *text == grouping && strspn(text + 1, DIGITS) == 3; text += 4, to += 3) {
            memcpy(to, text + 1, 3);
            number->isGrouped = true;
        }
    }
    int whole = number->wholeDigits = (int)(to - digits);
    number->isCode |= whole > 1 && *digits == '0';

    if (*text == mark && isdigit(text[1])) {
        number->isDecimal = true;
        for (*to++ = '.', text++; isdigit(*text);) *to++ = *text++;
    }
    if (to == digits) return false;

    if ((*text == 'e' || *text == 'E') && isdigit(text[1 + (text[1] == '-' || text[1] == '+')])) {
        number->isDecimal = number->hasExponent = true;
        for (*to++ = *text++, *to++ = *text++; isdigit(*text);) *to++ = *text++;
    }
    *to = 0;

    if (number->isDecimal)
        number->isLong = !number->hasExponent && to - digits > WRITTEN_FLOAT_DIGITS && count_significant(digits, to) > WRITTEN_FLOAT_DIGITS;
    else
        number->isLong = whole > 19 || (whole == 19 && strcmp(digits, "9223372036854775807") > 0);
    return text[strspn(text, " ")] == 0;
}

/* Whether SQLite by itself reads all of a text as a number. */
static bool is_numeral(const char *text)
{
    text += strspn(text, " ");
    text += *text == '-' || *text == '+';
    size_t whole = strspn(text, DIGITS), fraction = 0;
    text += whole;
    if (*text == '.') text += 1 + (fraction = strspn(text + 1, DIGITS));
    if (whole + fraction == 0) return false;

    if (*text == 'e' || *text == 'E') {
        text += 1 + (text[1] == '-' || text[1] == '+');
        if (!isdigit(*text)) return false;
        text += strspn(text, DIGITS);
    }
    return text[strspn(text, " ")] == 0;
}

/* Skips signs, parentheses, percent and currency signs, and spaces. */
static const char *skip_signs(const char *text)
{
    for (;;) {
        const unsigned char *bytes = (const unsigned char *)text;
        if (*text != 0 && strchr(" +-()$%", *text) != NULL) text++;
        else if (bytes[0] == 0xc2 && bytes[1] >= 0xa0 && bytes[1] <= 0xa5) text += 2;
        else if (bytes[0] == 0xe2 && (bytes[1] == 0x82 || bytes[1] == 0x88) && bytes[2] != 0) text += 3;
        else return text;
    }
}

/* Whether a person reads a text as an amount, such as $5, (12), 1 200 or 7 EUR. Dates and versions aren't. */
static bool is_amount(const char *text)
{
    if (is_ip_address(text)) return false;
    text = skip_signs(text);
    text += *text == '.' || *text == ',';
    if (!isdigit(*text)) return false;

    text += strspn(text, DIGITS);
    while (*text != 0 && strchr(".,' ", *text) != NULL && strspn(text + 1, DIGITS) == 3) text += 4;
    if (*text == '.' || *text == ',') text += 1 + strspn(text + 1, DIGITS);
    text = skip_signs(text);
    return *text == 0 || (strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == 3 && text[3] == 0);
}

/* Compares the digits of two numerals, without their signs. */
static int compare_digits(const char *one, const char *other)
{
    one += strspn(one, " +-0");
    other += strspn(other, " +-0");
    size_t whole = strspn(one, DIGITS), otherWhole = strspn(other, DIGITS);
    if (whole != otherWhole) return whole < otherWhole ? -1 : 1;

    for (;;) {
        one += *one == '.';
        other += *other == '.';
        if (!isdigit(*one) && !isdigit(*other)) return 0;
        int difference = (isdigit(*one) ? *one++ : '0') - (isdigit(*other) ? *other++ : '0');
        if (difference != 0) return difference;
    }
}

static int compare_numerals(const char *one, const char *other)
{
    if (strpbrk(one, "eE") != NULL || strpbrk(other, "eE") != NULL) {
        double left = atof(one), right = atof(other);
        const char *plain = strpbrk(one, "eE") == NULL ? one : other;
        bool isLong = count_significant(plain, plain + strcspn(plain, "eE")) > FLOAT_DIGITS;
        /* SQLite has rounded a long number in the script, so nobody can tell which is larger. */
        if (isLong && strcmp(one, other) != 0 && fabs(left - right) < 1e-14 * fabs(left))
            stop("%s and %s are too close for a number of 15 digits. Write long numbers in single quotes.", one, other);
        return (left > right) - (left < right);
    }

    bool isNegative = strchr(one, '-') != NULL;
    if (isNegative != (strchr(other, '-') != NULL)) return isNegative ? -1 : 1;
    int order = isNegative ? compare_digits(other, one) : compare_digits(one, other);
    /* 007 and 7 are different codes, but 1.50 and 1.5 are one amount. */
    return order != 0 || strchr(one, '.') != NULL || strchr(other, '.') != NULL ? order : strcmp(one, other);
}

/* The collation of numbers that are kept as text. They're in the order of their values, before all other texts. */
static int compare_as_numbers(void *nothing, int length, const void *bytes, int otherLength, const void *otherBytes)
{
    char one[MAX_NUMBER_LENGTH + 1] = "", other[MAX_NUMBER_LENGTH + 1] = "";
    if (length <= MAX_NUMBER_LENGTH) memcpy(one, bytes, (size_t)length);
    if (otherLength <= MAX_NUMBER_LENGTH) memcpy(other, otherBytes, (size_t)otherLength);

    bool isNumeral = is_numeral(one);
    if (isNumeral != is_numeral(other)) return isNumeral ? -1 : 1;
    if (isNumeral) return compare_numerals(one, other);
    int order = memcmp(bytes, otherBytes, (size_t)(length < otherLength ? length : otherLength));
    return order != 0 ? order : length - otherLength;
}
