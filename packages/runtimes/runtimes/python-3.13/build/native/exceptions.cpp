// The engine can't unwind the stack, so a C++ exception ends the script, with a message.
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <typeinfo>

[[noreturn]] static void fail(const char *reason) {
  std::fprintf(stderr, "RuntimeError: numpy or pandas threw a C++ exception, which a script can't catch: %s\n", reason);
  std::_Exit(1);
}

// It's static, since the usual exception says that memory has run out.
extern "C" void *__cxa_allocate_exception(std::size_t size) noexcept {
  alignas(16) static char exception[256];
  if (size > sizeof exception) fail("unknown");
  return exception;
}

// Both libraries throw only the standard classes.
extern "C" void __cxa_throw(void *exception, std::type_info *, void *(*)(void *)) {
  fail(static_cast<std::exception *>(exception)->what());
}

void std::terminate() noexcept { fail("std::terminate"); }

std::new_handler std::get_new_handler() noexcept { return nullptr; }
