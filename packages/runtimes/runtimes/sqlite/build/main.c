/*
 * SQLite's shell as a command that runs a script: main SCRIPT [NAME=VALUE...]. Each CSV file is a table then, and `:NAME` is
 * the value. What the script selects comes out as CSV.
 */
#include <math.h>
#include <search.h>
#include <stdbool.h>
#include <sqlite3.h>
#include <sys/resource.h>
#include <sys/stat.h>

/* Names of the scripts that run, each called by the one before it. `hooks.patch` makes the shell use these. */
static const char *scripts[32];
static void check_unset(sqlite3_stmt *statement, const char *name);
static void explain_error(const char *message);

/* SQLite knows the place of some errors, else the line where the statement begins. */
static int line_of_error(sqlite3 *db, const char *statement, int line)
{
    for (int left = sqlite3_error_offset(db); left > 0 && *statement != 0; left--) line += *statement++ == '\n';
    return line;
}

/* The shell knows a system that has as little as this one: no users, no other programs. */
#define __RTP__
#define rusage shell_rusage
#define chmod(file, mode) 0
#define SQLITE_SHELL_INIT_PROC begin
#define main run_shell
#include "shell.c"
#undef main

static char **arguments;

static _Noreturn void fail(const char *file, int line, const char *problem)
{
    fprintf(stderr, "%s:%d: %s\n", file, line, problem);
    exit(1);
}

static _Noreturn void stop(const char *format, ...)
{
    va_list values;
    va_start(values, format);
    vfprintf(stderr, format, values);
    fprintf(stderr, "\n");
    exit(1);
}

#include "numbers.c"
#include "odd-cells.c"
#include "tables.c"

/* Makes values of the arguments. */
static void set_parameters(sqlite3 *db)
{
    static ShellState shell;
    shell.db = db;
    bind_table_init(&shell);
    for (char **argument = arguments; *argument != NULL; argument++) {
        char *value = strchr(*argument, '=');
        if (value == NULL) stop("The argument \"%s\" has no name. Write NAME=VALUE, and :NAME in the script.", *argument);
        *value++ = 0;

        Number number;
        bool isNumber = read_number(value, '.', &number) && !number.isCode && !number.isLong && !number.isGrouped;
        if (!is_numeral(value) && is_amount(value)) add_odd_cell((OddCell){.text = value, .column = *argument, .oddity = AMOUNT});
        const char *format = isNumber ? "REPLACE INTO temp.sqlite_parameters VALUES('%c%q', %s)"
                                      : "REPLACE INTO temp.sqlite_parameters VALUES('%c%q', %Q)";
        for (const char *sign = ":@$"; *sign != 0; sign++)
            sqlite3_exec(db, sqlite3_mprintf(format, *sign, *argument, value), NULL, NULL, NULL);
    }
}

/* Whether a statement says what to do without a parameter: by testing it for NULL, or with a default at each use. */
static bool is_optional(const char *statement, const char *name)
{
    bool hasDefaults = true;
    for (const char *use = statement; (use = strstr(use, name)) != NULL; use++) {
        const char *before = use, *after = use + strlen(name);
        if (isalnum(*after) || *after == '_') continue;
        while (isspace(*after)) after++;
        if (sqlite3_strnicmp(after, "is null", 7) == 0 || sqlite3_strnicmp(after, "is not null", 11) == 0) return true;

        while (before > statement && (isspace(before[-1]) || before[-1] == '(')) before--;
        bool isInCoalesce = before - statement >= 8 && sqlite3_strnicmp(before - 8, "coalesce", 8) == 0;
        bool isInIfNull = before - statement >= 6 && sqlite3_strnicmp(before - 6, "ifnull", 6) == 0;
        hasDefaults &= *after == ',' && (isInCoalesce || isInIfNull);
    }
    return hasDefaults;
}

/* SQLite would take it for NULL, which no row is above or below. */
static void check_unset(sqlite3_stmt *statement, const char *name)
{
    if (*name == '?') stop("The parameter %s has no name. Write :NAME, and pass the argument NAME=VALUE.", name);
    if (!is_optional(sqlite3_sql(statement), name))
        stop("%s has no value. Pass the argument %s=VALUE, or give it a default: coalesce(%s, 0)", name, name + 1, name);
}

/* Scripts that import files by themselves find none of the tables that they are about to make. */
static bool imports(const char *script)
{
    char *line = NULL;
    size_t size = 0;
    bool isFound = false;
    FILE *file = fopen(script, "rb");
    while (file != NULL && !isFound && getline(&line, &size, file) >= 0) isFound = strncmp(line, ".import", 7) == 0;
    if (file != NULL) fclose(file);
    return isFound;
}

static int prepare(sqlite3 *db, char **error, const struct sqlite3_api_routines *functions)
{
    static bool isPrepared;
    sqlite3_create_collation(db, "number", SQLITE_UTF8, NULL, compare_as_numbers);
    if (isPrepared) return SQLITE_OK;
    isPrepared = true;
    sqlite3_exec(db, "BEGIN", NULL, NULL, NULL);
    is_importing = imports(arguments[-1]);
    if (!is_importing) load_tables(db);
    sqlite3_exec(db, "COMMIT", NULL, NULL, NULL);
    set_parameters(db);
    if (sources != NULL) sqlite3_set_authorizer(db, note_read, NULL);
    return SQLITE_OK;
}

/* Chance depends on the script and its data. */
static int fill_random(sqlite3_vfs *files, int size, char *bytes)
{
    return getentropy(bytes, (size_t)size) == 0 ? size : 0;
}

void begin(void)
{
    sqlite3_initialize();
    sqlite3_vfs_find(NULL)->xRandomness = fill_random;
    sqlite3_auto_extension((void (*)(void))prepare);
}

int main(int count, char **values)
{
    char *command;
    arguments = values + 2;
    setenv("HOME", "/", 0);
    if (count < 2 || asprintf(&command, ".read \"%s\"", values[1]) < 0) return 1;
    return run_shell(7, (char *[]){"sqlite3", "-batch", "-bail", "-header", "-csv", ":memory:", command, NULL});
}
