/*
 * Stops a script when it calculates with, compares or sorts a cell that SQLite would get wrong. `main.c` includes this.
 *
 * SQLite can't tell where a value came from, so a cell is known by its text. That follows it through aliases, views and
 * copies, and a query that filters it out or only passes it on never notices.
 */

typedef enum {
    /* Among numbers, such as N/A. */
    WORD,
    /* A number to people, but not to SQLite, such as $5. */
    AMOUNT,
    /* 1.200 or 1,200, where nothing tells if that is 1.2 or 1200. */
    AMBIGUOUS,
    /* More digits than a number holds. */
    LONG_NUMERAL,
    /* Kept as text, like the rest of its column. */
    NUMERAL,
} Oddity;

/* A column that has odd cells. */
typedef struct Source {
    const char *table, *file, *column;
    int separator;
    /* The decimal marks of its plain numbers. */
    bool hasPoint, hasComma;
    /* Higher for a column that the script has named later, and 0 if it hasn't. */
    unsigned lastRead;
    struct OddCell *cells;
    struct Source *next;
} Source;

typedef struct OddCell {
    const char *text, *column;
    /* NULL for a parameter. */
    Source *source;
    int line;
    Oddity oddity;
    /* Whether the numbers beside it are text too. */
    bool isAmongText;
    /* The same text in another column, and another text in this one. */
    struct OddCell *twin, *next;
} OddCell;

bool has_odd_cells;
int running_cast;
static void *odd_cells, *odd_columns;
static Source *sources;
/* Whether the script imports its files by itself, so that no cell is known. */
static bool is_importing;
/* A column whose points were read as thousands separators. */
static const char *column_with_points;

static int compare_cells(const void *one, const void *other)
{
    return strcmp(((const OddCell *)one)->text, ((const OddCell *)other)->text);
}

static int compare_names(const void *one, const void *other)
{
    return sqlite3_stricmp(one, other);
}

static const OddCell *find_odd_cell(const char *text)
{
    OddCell **found = tfind(&(OddCell){.text = text}, &odd_cells, compare_cells);
    return found == NULL ? NULL : *found;
}

static void add_odd_cell(OddCell cell)
{
    has_odd_cells = true;
    tsearch(cell.column, &odd_columns, compare_names);
    OddCell *known = (OddCell *)find_odd_cell(cell.text);
    if (known != NULL) known->isAmongText |= cell.isAmongText;
    for (const OddCell *twin = known; twin != NULL; twin = twin->twin)
        if (twin->source == cell.source) return;

    OddCell *copy = malloc(sizeof *copy);
    if (copy == NULL || (cell.text = strdup(cell.text)) == NULL) stop("%s doesn't fit in memory.", cell.column);
    *copy = cell;
    if (cell.source != NULL) {
        copy->next = cell.source->cells;
        cell.source->cells = copy;
    }
    if (known == NULL) {
        tsearch(copy, &odd_cells, compare_cells);
    } else {
        copy->twin = known->twin;
        known->twin = copy;
    }
}

static Source *add_source(Source source)
{
    Source *copy = malloc(sizeof *copy);
    if (copy == NULL) stop("%s doesn't fit in memory.", source.file);
    *copy = source;
    copy->next = sources;
    return sources = copy;
}

/* An authorizer that allows everything. SQLite calls it for each column that a statement names. */
static int note_read(void *nothing, int action, const char *table, const char *column, const char *schema, const char *view)
{
    static unsigned reads;
    for (Source *source = sources; action == SQLITE_READ && source != NULL; source = source->next)
        if (strcmp(source->table, table) == 0 && strcmp(source->column, column) == 0) source->lastRead = ++reads;
    return SQLITE_OK;
}

/* Of the cells with this text, the one in the column that was read last, or else a parameter. */
static const OddCell *find_origin(const OddCell *cell)
{
    const OddCell *best = cell;
    for (const OddCell *twin = cell->twin; twin != NULL; twin = twin->twin) {
        unsigned bestRead = best->source == NULL ? 0 : best->source->lastRead;
        if (twin->oddity == cell->oddity && (twin->source == NULL ? bestRead == 0 : twin->source->lastRead > bestRead)) best = twin;
    }
    return best;
}

bool is_odd_column(const char *name)
{
    return tfind(name, &odd_columns, compare_names) != NULL;
}

#include "advice.c"

static _Noreturn void refuse(const OddCell *cell, const char *use)
{
    cell = find_origin(cell);
    const char *name = cell->column, *text = cell->text;
    if (cell->source == NULL) stop("The query %s :%s, but %s isn't a plain number. Pass one such as 1200.5.", use, name, text);

    fprintf(stderr, "%s:%d: The query %s \"%s\", which has \"%.80s\" here. ", cell->source->file, cell->line, use, name, text);
    switch (cell->oddity) {
    case WORD:
        stop("That isn't a number. Leave such cells empty, or leave them out: %s",
             sqlite3_mprintf("WHERE \"%w\" <> %.80Q", name, text));
    case AMOUNT:
    case AMBIGUOUS:
        stop("%s", advise_on_amounts(cell->source));
    default:
        stop("The column is text, because a number would lose digits. For exact amounts use decimal_sum, decimal_add, "
             "decimal_sub, decimal_mul and COLLATE number. For 15 digits, write CAST(\"%s\" AS REAL).", name);
    }
}

/* Whether a CAST reads all that is meant, as of 12%. */
static bool is_castable(const char *text)
{
    if (is_numeral(text)) return true;
    char start[MAX_NUMBER_LENGTH + 1];
    size_t length = strspn(text, " -." DIGITS);
    snprintf(start, sizeof start, "%.*s", (int)length, text);
    bool hasOneNumber = strpbrk(text + length, DIGITS "-") == NULL && is_numeral(start);
    return hasOneNumber && is_amount(text);
}

void check_number(const char *bytes, int length)
{
    if (!has_odd_cells && !is_importing) return;
    char *text = strndup(bytes, (size_t)length);

    Number number;
    bool isGrouped = is_importing && !is_numeral(text) && (read_number(text, '.', &number) || read_number(text, ',', &number));
    if (isGrouped) stop("SQL can't read \"%s\" as a number. Save plain numbers, or remove the separators with replace().", text);

    const OddCell *cell = find_odd_cell(text);
    if (cell != NULL && cell->oddity != NUMERAL) {
        /* SQLite's letter for REAL. A cast to INTEGER would cut a long number off. */
        bool isAskedFor = cell->oddity == LONG_NUMERAL ? running_cast == 'E' : running_cast != 0 && is_castable(text);
        if (!isAskedFor) refuse(cell, "calculates with");
    }
    /* What replace() has left of a cell, such as 1,200.50 of $1,200.50, of which SQLite would read the 1. */
    if (cell == NULL && !is_castable(text) && is_amount(text))
        stop("The query calculates with \"%.80s\", which SQL can't read as a number. Remove its other signs too, or save plain "
             "numbers in the file, such as -1200.5.", text);
    free(text);
}

static bool is_number_value(sqlite3_value *value)
{
    return sqlite3_value_type(value) == SQLITE_INTEGER || sqlite3_value_type(value) == SQLITE_FLOAT;
}

static const char *get_text(sqlite3_value *value)
{
    return sqlite3_value_type(value) == SQLITE_TEXT ? (const char *)sqlite3_value_text(value) : "";
}

void check_order(Compared *compared, sqlite3_value *value, const char *collation)
{
    const char *text = get_text(value);
    const OddCell *cell = *text == 0 ? NULL : find_odd_cell(text);
    compared->hasNumber |= is_number_value(value);

    if (cell != NULL && cell->oddity < LONG_NUMERAL) {
        /* Two amounts are out of order by themselves. */
        const OddCell *before = compared->word;
        compared->hasNumber |= before != NULL && before != cell && before->oddity != WORD && cell->oddity != WORD;
        if (before == NULL || cell->oddity != WORD) compared->word = cell;
    } else if (is_numeral(text)) {
        int length = (int)strcspn(text, ".");
        compared->hasOtherLengths |= compared->length != 0 && compared->length != length;
        compared->length = length;
        if (cell != NULL) compared->numeral = cell;
    }

    const OddCell *word = compared->word;
    if (word != NULL && (compared->hasNumber || (word->isAmongText && compared->length != 0)))
        refuse(word, "sorts or compares");

    /* A function's result has no collation, and then 10 comes before 9. */
    bool isSortedAsText = compared->hasOtherLengths && sqlite3_stricmp(collation, "BINARY") == 0;
    if (compared->numeral != NULL && (compared->hasNumber || isSortedAsText)) refuse(compared->numeral, "sorts or compares");
}

void check_pair(sqlite3_value *one, sqlite3_value *other, const char *collation)
{
    Compared compared = {0};
    check_order(&compared, one, collation);
    check_order(&compared, other, collation);
}

/* N/A is no number, but $5 might be 5. */
void check_equality(sqlite3_value *one, sqlite3_value *other)
{
    if (is_number_value(one) == is_number_value(other)) return;
    const OddCell *cell = find_odd_cell(get_text(is_number_value(one) ? other : one));
    if (cell != NULL && cell->oddity != WORD) refuse(cell, "compares");
}

/* A script that removes the points of 1.200,50 by itself would make 12005 of the number that it gets. */
void check_replace(sqlite3_value **values)
{
    bool removesPoint = strcmp(get_text(values[1]), ".") == 0 && *get_text(values[2]) == 0;
    if (column_with_points != NULL && removesPoint && sqlite3_value_type(values[0]) == SQLITE_FLOAT)
        stop("\"%s\" has numbers already, so replace() would remove their decimal point. Leave it out.", column_with_points);
}
