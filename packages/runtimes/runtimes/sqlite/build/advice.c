/* Finds an expression that gives the right number for every amount in a column. `odd-cells.c` includes this. */

enum { MAX_SIGNS = 8 };

typedef struct {
    /* What can go without changing a value. */
    char *signs[MAX_SIGNS];
    int count;
    /* Whether a number shows that the decimal mark is a point, and the marks of those that can be read in two ways. */
    bool hasPoint, hasUnclearPoint, hasUnclearComma;
    bool hasGrouping;
} Amounts;

/* The length of the currency, percent sign, space or apostrophe that a text begins with, or 0. */
static size_t measure_sign(const char *text)
{
    const unsigned char *bytes = (const unsigned char *)text;
    if (strchr("$% '", *text) != NULL) return 1;
    if (bytes[0] == 0xc2) return 2;
    if (bytes[0] == 0xe2 && bytes[1] == 0x82) return 3;
    return strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == 3 ? 3 : 0;
}

static bool add_sign(Amounts *amounts, const char *sign, size_t length)
{
    for (int known = 0; known < amounts->count; known++)
        if (strncmp(amounts->signs[known], sign, length) == 0) return true;
    if (amounts->count == MAX_SIGNS) return false;
    amounts->signs[amounts->count++] = strndup(sign, length);
    return true;
}

/* Returns false if a cell is no number even without its signs, as (300) is. */
static bool add_amount(Amounts *amounts, const char *text, int separator)
{
    char rest[MAX_NUMBER_LENGTH + 1], *to = rest;
    if (strlen(text) > MAX_NUMBER_LENGTH) return false;
    for (const char *from = text; *from != 0;) {
        size_t length = measure_sign(from);
        if (length == 0) *to++ = *from++;
        else if (!add_sign(amounts, from, length)) return false;
        from += length;
    }
    *to = 0;

    Number number, other;
    if (!read_number(rest, '.', &number) || number.isLong) return false;
    amounts->hasGrouping |= number.isGrouped;
    if (!number.isGrouped && !number.isDecimal) return true;

    /* Between commas, a point is decimal, and dollars and pounds have commas for thousands. */
    bool isUsual = separator == ',' && (number.isDecimal || strchr(text, '$') != NULL || strstr(text, "£") != NULL);
    if (isUsual || !read_number(rest, ',', &other)) amounts->hasPoint = true;
    else if (number.isGrouped) amounts->hasUnclearComma = true;
    else amounts->hasUnclearPoint = true;
    return true;
}

/* Returns false if no expression is right. */
static bool read_amounts(Amounts *amounts, const Source *source)
{
    *amounts = (Amounts){.hasPoint = source->hasPoint};
    if (source->hasComma) return false;
    for (const OddCell *cell = source->cells; cell != NULL; cell = cell->next) {
        bool isAmount = cell->oddity == AMOUNT || cell->oddity == AMBIGUOUS;
        if (cell->oddity == LONG_NUMERAL || (isAmount && !add_amount(amounts, cell->text, source->separator))) return false;
    }

    /* A word that has lost a sign, as US$5 would, is no longer known, and would count as 0. */
    for (const OddCell *cell = source->cells; cell != NULL; cell = cell->next) {
        if (cell->oddity != WORD) continue;
        if (strpbrk(cell->text, amounts->hasUnclearPoint ? ".," : amounts->hasGrouping ? "," : "") != NULL) return false;
        for (int sign = 0; sign < amounts->count; sign++)
            if (strstr(cell->text, amounts->signs[sign]) != NULL) return false;
    }
    return amounts->hasPoint || !(amounts->hasUnclearPoint && amounts->hasUnclearComma);
}

static char *write_replace(const char *value, const char *from, const char *to)
{
    return sqlite3_mprintf("replace(%s, %Q, %Q)", value, from, to);
}

static const char *advise_on_amounts(const Source *source)
{
    Amounts amounts;
    if (!read_amounts(&amounts, source))
        return "SQL can't read this column as numbers. Correct the file: save plain numbers, such as -1200.5.";

    char *value = sqlite3_mprintf("\"%w\"", source->column);
    for (int sign = 0; sign < amounts.count; sign++) value = write_replace(value, amounts.signs[sign], "");
    if (amounts.hasPoint || !(amounts.hasUnclearPoint || amounts.hasUnclearComma))
        return sqlite3_mprintf("SQL can't read that as a number. Save plain numbers, or write CAST(%s AS REAL).",
                               amounts.hasGrouping ? write_replace(value, ",", "") : value);

    return sqlite3_mprintf("A mark in this column could part decimals or thousands. Save the numbers without thousands "
                           "separators, or write CAST(%s AS REAL) for decimals, or CAST(%s AS REAL) for thousands.",
                           amounts.hasUnclearComma ? write_replace(value, ",", ".") : value,
                           write_replace(value, amounts.hasUnclearComma ? "," : ".", ""));
}
