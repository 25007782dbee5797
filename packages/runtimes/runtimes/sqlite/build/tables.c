/* Makes tables of the CSV files. `main.c` includes this. */

typedef enum { FIND_TYPES, INSERT } Pass;

typedef struct {
    char *name;
    /* The decimal marks of the cells that can only be read in one way. */
    bool hasPoint, hasComma;
    int filled, numbers, words;
    char *firstWords[2];
    bool hasGuessed, hasDecimals, hasExponent, hasLargeInteger, needsText, hasOtherLengths;
    size_t length;
    Source *source;
} Column;

typedef struct {
    const char *name;
    ImportCtx file;
    Column *columns;
    int count;
    sqlite3_stmt *insert;
} Table;

static char **table_files;
static int table_count;

typedef enum { IS_NUMBER, IS_AMBIGUOUS, IS_TEXT } Reading;

/* Where semicolons or tabs part the fields, numbers can have a decimal comma. */
static Reading read_cell(Column *column, const char *text, int separator, Number *number)
{
    bool takesPoint = read_number(text, '.', number);
    if (strpbrk(text, ".,") == NULL) return takesPoint ? IS_NUMBER : IS_TEXT;

    /* The usual case, which is quicker. */
    if (takesPoint && column->hasPoint && !column->hasComma) return IS_NUMBER;

    Number other;
    bool takesComma = read_number(text, ',', &other);
    if (!takesPoint && !takesComma) return IS_TEXT;
    if (takesPoint && takesComma) {
        bool hasDot = strchr(text, '.') != NULL;
        column->hasGuessed = true;
        if (column->hasPoint != column->hasComma) takesPoint = column->hasPoint;
        else if (!column->hasPoint && separator == (hasDot ? ',' : ';')) takesPoint = hasDot;
        else return IS_AMBIGUOUS;
    } else {
        column->hasPoint |= takesPoint;
        column->hasComma |= takesComma;
    }
    if (takesPoint) return IS_NUMBER;

    *number = other;
    /* Between commas, "1,2" can be a list. */
    if (separator == ',') return is_numeral(text) ? IS_AMBIGUOUS : IS_TEXT;
    return IS_NUMBER;
}

static void count_cell(Column *column, const char *text, Reading reading, const Number *number)
{
    column->filled++;
    if (reading == IS_TEXT && !is_amount(text)) {
        column->needsText |= is_numeral(text);
        for (int word = 0; word < column->words && word < 2; word++)
            if (strcmp(column->firstWords[word], text) == 0) return;
        if (column->words < 2) column->firstWords[column->words] = strdup(text);
        column->words++;
        return;
    }

    column->numbers++;
    column->hasOtherLengths |= text[strspn(text, DIGITS)] != 0 || (column->length != 0 && column->length != strlen(text));
    column->length = strlen(text);
    if (reading != IS_NUMBER) {
        /* A column of numbers would convert it. */
        column->needsText |= is_numeral(text);
        return;
    }
    column->needsText |= number->isCode || number->isLong;
    column->hasDecimals |= number->isDecimal;
    column->hasExponent |= number->hasExponent;
    column->hasLargeInteger |= !number->isDecimal && number->wholeDigits > FLOAT_DIGITS;
}

static bool has_numbers(const Column *column)
{
    return column->numbers > 0 && (2 * column->numbers >= column->filled || column->words < 3);
}

/* Among words, 1e5 can be an ID. */
static bool is_text(const Column *column)
{
    return !has_numbers(column) || column->needsText || (column->hasExponent && column->words > 0)
           || (column->hasDecimals && column->hasLargeInteger);
}

/* Codes of one length, such as postal codes, are in order as text. */
static const char *get_type(const Column *column)
{
    if (!is_text(column)) return column->hasDecimals ? "REAL" : "NUMERIC";
    return has_numbers(column) && column->hasOtherLengths ? "TEXT COLLATE number" : "TEXT";
}

static void insert_cell(Table *table, int place, int line, const char *text, Reading reading, const Number *number)
{
    Column *column = &table->columns[place];
    bool isText = is_text(column), isNumber = reading == IS_NUMBER && !isText;
    sqlite3_bind_text(table->insert, place + 1, isNumber ? number->text : text, -1, SQLITE_TRANSIENT);
    if (isNumber && number->isGrouped && !column->hasPoint) column_with_points = column->name;
    if (isNumber || !has_numbers(column)) return;

    const ImportCtx *file = &table->file;
    if (column->source == NULL)
        column->source = add_source((Source){table->name, file->zFile, column->name, file->cColSep, column->hasPoint, column->hasComma});
    OddCell cell = {text, column->name, column->source, line, WORD, isText && column->hasOtherLengths};
    if (reading == IS_AMBIGUOUS) cell.oddity = AMBIGUOUS;
    else if (!is_numeral(text)) cell.oddity = is_amount(text) ? AMOUNT : WORD;
    else if (reading != IS_NUMBER) cell.oddity = NUMERAL;
    else if (number->isGrouped) cell.oddity = AMBIGUOUS;
    else cell.oddity = number->isLong ? LONG_NUMERAL : NUMERAL;
    if (cell.oddity != NUMERAL || column->hasOtherLengths) add_odd_cell(cell);
}

/* A field that is empty is NULL. */
static void take_cell(Table *table, Pass pass, int place, int line, const char *text)
{
    Column *column = &table->columns[place];
    if (*text == 0) {
        if (pass == INSERT) sqlite3_bind_null(table->insert, place + 1);
        return;
    }

    Number number;
    bool isPlainText = pass == INSERT && !has_numbers(column);
    Reading reading = isPlainText ? IS_TEXT : read_cell(column, text, table->file.cColSep, &number);
    if (pass == INSERT) insert_cell(table, place, line, text, reading, &number);
    else count_cell(column, text, reading, &number);
}

/* Reads the rows below the first line. */
static void read_rows(Table *table, Pass pass, long start)
{
    ImportCtx *file = &table->file;
    fseek(file->in, start, SEEK_SET);
    int column = 0, line = file->nLine = 2;
    for (;;) {
        const char *text = csv_read_one_field(file);
        if (text == NULL && column == 0) return;
        if (text == NULL) text = "";
        bool isLast = file->cTerm != file->cColSep;
        bool isEmptyLine = isLast && column == 0 && *text == 0;
        if (!isEmptyLine) {
            if (column == table->count) fail(file->zFile, line, "This row has more fields than the first line has names.");
            take_cell(table, pass, column++, line, text);
        }
        if (!isLast) continue;
        if (!isEmptyLine && column < table->count) fail(file->zFile, line, "This row has fewer fields than the first line has names.");
        if (!isEmptyLine && pass == INSERT) {
            if (sqlite3_step(table->insert) != SQLITE_DONE) fail(file->zFile, line, sqlite3_errmsg(sqlite3_db_handle(table->insert)));
            sqlite3_reset(table->insert);
        }
        column = 0;
        line = file->nLine;
    }
}

/* A cell such as 1.200 may have been counted before a later one showed its column's decimal mark. */
static void find_types(Table *table, long start)
{
    read_rows(table, FIND_TYPES, start);
    bool isSettled = true;
    for (Column *column = table->columns; column < table->columns + table->count; column++)
        isSettled &= !(column->hasPoint && column->hasComma) && !(column->hasGuessed && (column->hasPoint || column->hasComma));
    if (isSettled) return;

    for (Column *column = table->columns; column < table->columns + table->count; column++)
        *column = (Column){.name = column->name, .hasPoint = column->hasPoint, .hasComma = column->hasComma};
    read_rows(table, FIND_TYPES, start);
}

/* Spreadsheets write semicolons or tabs in many countries. */
static int find_separator(FILE *file)
{
    int counts[256] = {0};
    for (int c; (c = fgetc(file)) != EOF && c != '\n';) counts[c]++;
    rewind(file);
    int best = counts[';'] > counts[','] ? ';' : ',';
    return counts['\t'] > counts[best] ? '\t' : best;
}

static void load_table(sqlite3 *db, const char *path, const char *name)
{
    Table table = {name, .file = {.zFile = path, .in = fopen(path, "rb"), .xCloser = fclose, .nLine = 1, .cRowSep = '\n'}};
    ImportCtx *file = &table.file;
    if (file->in == NULL) fail(path, 1, "This file can't be read.");
    file->cColSep = find_separator(file->in);
    do {
        const char *text = csv_read_one_field(file);
        table.columns = realloc(table.columns, (size_t)(table.count + 1) * sizeof *table.columns);
        table.columns[table.count++] = (Column){.name = strdup(text == NULL ? "" : text)};
    } while (file->cTerm == file->cColSep);
    long start = ftell(file->in);
    find_types(&table, start);

    sqlite3_str *create = sqlite3_str_new(db), *insert = sqlite3_str_new(db);
    sqlite3_str_appendf(create, "CREATE TABLE \"%w\"", name);
    sqlite3_str_appendf(insert, "INSERT INTO \"%w\" VALUES", name);
    for (int place = 0; place < table.count; place++) {
        const Column *column = &table.columns[place];
        sqlite3_str_appendf(create, "%c\"%w\" %s", place == 0 ? '(' : ',', column->name, get_type(column));
        sqlite3_str_appendf(insert, "%c?", place == 0 ? '(' : ',');
    }
    sqlite3_str_appendchar(create, 1, ')');
    sqlite3_str_appendchar(insert, 1, ')');
    if (sqlite3_exec(db, sqlite3_str_finish(create), NULL, NULL, NULL) != SQLITE_OK
        || sqlite3_prepare_v2(db, sqlite3_str_finish(insert), -1, &table.insert, NULL) != SQLITE_OK)
        fail(path, 1, sqlite3_errmsg(db));

    read_rows(&table, INSERT, start);
    sqlite3_finalize(table.insert);
    import_cleanup(file);
}

static void find_table_files(const char *path)
{
    DIR *folder = opendir(*path == 0 ? "/" : path);
    for (struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
        char *name = sqlite3_mprintf("%s%s%s", path, *path == 0 ? "" : "/", entry->d_name);
        if (entry->d_name[0] == '.') continue;
        if (entry->d_type == DT_DIR) find_table_files(name);
        else if (sqlite3_strlike("%.csv", name, 0) == 0 || sqlite3_strlike("%.tsv", name, 0) == 0) {
            table_files = realloc(table_files, (size_t)(table_count + 1) * sizeof *table_files);
            table_files[table_count++] = name;
        }
    }
}

static char *without_ending(const char *path)
{
    return sqlite3_mprintf("%.*s", (int)(strrchr(path, '.') - path), path);
}

static const char *get_last_name(const char *path)
{
    return strrchr(path, '/') == NULL ? path : strrchr(path, '/') + 1;
}

/* A table has its file's last name, unless another file has that too. Then it has the path. */
static char *get_table_name(const char *path)
{
    const char *last = get_last_name(path);
    int length = (int)(strrchr(last, '.') - last);
    for (int file = 0; file < table_count; file++) {
        const char *other = get_last_name(table_files[file]);
        bool isSame = strlen(other) == strlen(last) && sqlite3_strnicmp(other, last, length) == 0;
        if (table_files[file] != path && isSame) return without_ending(path);
    }
    return without_ending(last);
}

/* A file's path always works, so that a script goes on working beside another file of the same last name. */
static void load_tables(sqlite3 *db)
{
    find_table_files("");
    for (int file = 0; file < table_count; file++) {
        const char *path = table_files[file], *name = get_table_name(path), *whole = without_ending(path);
        load_table(db, path, name);
        if (strcmp(name, whole) != 0)
            sqlite3_exec(db, sqlite3_mprintf("CREATE VIEW \"%w\" AS SELECT * FROM \"%w\"", whole, name), NULL, NULL, NULL);
    }
}

static void explain_error(const char *message)
{
    if (table_count == 0 || strncmp(message, "no such table", 13) != 0) return;
    fprintf(stderr, "The files are these tables:");
    for (int file = 0; file < table_count; file++)
        fprintf(stderr, "%s \"%s\"", file == 0 ? "" : ",", get_table_name(table_files[file]));
    fprintf(stderr, "\n");
}
