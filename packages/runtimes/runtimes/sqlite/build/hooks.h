/* What `hooks.patch` makes SQLite call, so that text among numbers can't give a wrong result. `odd-cells.c` has them. */
#include <stdbool.h>

struct sqlite3_value;
struct OddCell;

/* The kinds of values that one comparison, or one key of a sort, has met. It starts as zeros. */
typedef struct {
    const struct OddCell *word, *numeral;
    bool hasNumber, hasOtherLengths;
    int length;
} Compared;

extern bool has_odd_cells;
/* The affinity of the CAST that is running, or 0. */
extern int running_cast;

bool is_odd_column(const char *name);
void check_number(const char *text, int length);
void check_order(Compared *compared, struct sqlite3_value *value, const char *collation);
void check_pair(struct sqlite3_value *one, struct sqlite3_value *other, const char *collation);
void check_equality(struct sqlite3_value *one, struct sqlite3_value *other);
void check_replace(struct sqlite3_value **values);
