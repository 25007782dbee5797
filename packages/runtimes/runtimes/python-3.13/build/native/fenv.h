/* The floating-point status flags of `fenv.c`. */
#define FE_INVALID 1
#define FE_DIVBYZERO 2
#define FE_OVERFLOW 4
#define FE_UNDERFLOW 8
#define FE_ALL_EXCEPT 15
#define FE_TONEAREST 0

typedef int fexcept_t;
typedef struct { int flags; } fenv_t;

#define FE_DFL_ENV ((const fenv_t *)-1)
