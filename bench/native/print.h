// Prints a number without printf, which would need the compiler's runtime library.
#include <unistd.h>

static void print_number(unsigned long long number) {
  char text[24];
  int start = sizeof text;
  text[--start] = '\n';
  do text[--start] = '0' + number % 10;
  while (number /= 10);
  write(1, text + start, sizeof text - start);
}
