/*
 * Floating-point status flags in software, since WebAssembly has none. numpy raises them itself to report an integer
 * that overflows or a singular matrix, and would otherwise go on with a wrong value.
 */
#include <fenv.h>

static int flags;

int feclearexcept(int mask)
{
    flags &= ~mask;
    return 0;
}

int feraiseexcept(int mask)
{
    flags |= mask & FE_ALL_EXCEPT;
    return 0;
}

int fetestexcept(int mask)
{
    return flags & mask;
}

int fegetenv(fenv_t *environment)
{
    environment->flags = flags;
    return 0;
}

int fesetenv(const fenv_t *environment)
{
    flags = environment == FE_DFL_ENV ? 0 : environment->flags;
    return 0;
}

int fegetround(void)
{
    return FE_TONEAREST;
}

int __fesetround(int direction)
{
    return direction != FE_TONEAREST;
}
