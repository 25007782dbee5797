// A matrix product whose running sums are 128-bit vectors.
#include "print.h"

enum { SIZE = 1920, ROWS = 4 };
typedef double Pair __attribute__((vector_size(16)));
static double left[SIZE][SIZE], right[SIZE][SIZE];
static Pair panel[SIZE][2], product[SIZE][SIZE / 2];

static void multiply_block(int top, int column) {
  Pair sums[ROWS][2] = {0};
  for (int k = 0; k < SIZE; k++)
    for (int row = 0; row < ROWS; row++)
      for (int half = 0; half < 2; half++) sums[row][half] += left[top + row][k] * panel[k][half];

  for (int row = 0; row < ROWS; row++)
    for (int half = 0; half < 2; half++) product[top + row][column / 2 + half] = sums[row][half];
}

int main(void) {
  for (int x = 0; x < SIZE; x++)
    for (int y = 0; y < SIZE; y++) left[x][y] = (x + 3 * y) % 11, right[x][y] = (x ^ y) % 13;

  for (int column = 0; column < SIZE; column += 4) {
    for (int k = 0; k < SIZE; k++) __builtin_memcpy(panel[k], &right[k][column], sizeof panel[k]);
    for (int top = 0; top < SIZE; top += ROWS) multiply_block(top, column);
  }

  Pair total = {0};
  for (int x = 0; x < SIZE; x++)
    for (int y = 0; y < SIZE / 2; y++) total += product[x][y];
  print_number(total[0] + total[1]);
}
