// Heat spreading through a plate. All of the work is in main, which is called only once.
#include "print.h"

enum { SIZE = 400, STEPS = 9000 };
static double plates[2][SIZE][SIZE];

int main(void) {
  for (int x = 0; x < SIZE; x++)
    for (int y = 0; y < SIZE; y++) plates[0][x][y] = plates[1][x][y] = x * y % 101;

  for (int step = 0; step < STEPS; step++) {
    double(*from)[SIZE] = plates[step & 1], (*to)[SIZE] = plates[~step & 1];
    for (int x = 1; x < SIZE - 1; x++)
      for (int y = 1; y < SIZE - 1; y++)
        to[x][y] = 0.25 * (from[x - 1][y] + from[x + 1][y] + from[x][y - 1] + from[x][y + 1]);
  }

  double total = 0;
  for (int x = 0; x < SIZE; x++)
    for (int y = 0; y < SIZE; y++) total += plates[0][x][y];
  print_number(total * 1000);
}
