/*
 * The interpreter as a command of WASI that starts twice. The first time, while it's built, it loads its library, imports
 * what most programs use, and writes its memory to standard output. `snapshot.ts` makes that memory the module's own, so
 * that every later start goes on from there.
 */
#include <Python.h>
#include <wasi/api.h>

#ifndef ENTRY_MODULE
#define ENTRY_MODULE "_program"
#endif

extern void __wasm_call_ctors(void);
/* Where the linker lays the first data: the stack lies below and has nothing that lasts. */
extern char __global_base;

static int is_started;

static void check(PyStatus status)
{
    if (PyStatus_Exception(status)) Py_ExitStatusException(status);
}

static uint32_t number(FILE *file)
{
    uint32_t value = 0;
    if (fread(&value, sizeof value, 1, file) != 1) abort();
    return value;
}

static char *block(FILE *file, uint32_t size)
{
    char *bytes = malloc(size + 1);
    if (bytes == NULL || fread(bytes, 1, size, file) != size) abort();
    bytes[size] = 0;
    return bytes;
}

/* Reads what `library.py` wrote: the modules of the standard library, compiled. */
static void load_library(void)
{
    FILE *file = fopen("/library", "rb");
    if (file == NULL) abort();
    uint32_t count = number(file);
    struct _frozen *modules = calloc(count + 1, sizeof *modules);
    for (uint32_t index = 0; index < count; index++) {
        struct _frozen *module = &modules[index];
        module->name = block(file, number(file));
        module->is_package = (int)number(file);
        module->size = (int)number(file);
        module->code = (unsigned char *)block(file, (uint32_t)module->size);
    }
    fclose(file);
    PyImport_FrozenModules = modules;
}

/* Reads what `modules.ts` wrote: where the functions are that start a module in C, and make Python's module of it. */
static void load_modules(void)
{
    FILE *file = fopen("/modules", "rb");
    if (file == NULL) abort();
    for (uint32_t count = number(file); count > 0; count--) {
        char *name = block(file, number(file));
        uintptr_t place = number(file);
        ((void (*)(void))place)();
        ((void (*)(void))(place + 1))();
        if (PyImport_AppendInittab(name, (PyObject *(*)(void))(place + 2)) != 0) abort();
    }
    fclose(file);
}

static void start(void)
{
    load_library();
    load_modules();
    PyPreConfig before;
    PyPreConfig_InitIsolatedConfig(&before);
    before.utf8_mode = 1;
    check(Py_PreInitialize(&before));
    PyConfig config;
    PyConfig_InitIsolatedConfig(&config);
    /* Sets keep their order from one job to the next. */
    config.use_hash_seed = 1;
    config.hash_seed = 0;
    config.write_bytecode = 0;
    config.install_signal_handlers = 0;
    config.pathconfig_warnings = 0;
    config.module_search_paths_set = 1;
    check(PyWideStringList_Append(&config.module_search_paths, L"/"));
    check(PyConfig_SetString(&config, &config.program_name, L"python"));
    check(Py_InitializeFromConfig(&config));
    PyConfig_Clear(&config);
    /* Tells modules in C that the library comes without its descriptions. Scripts keep their assertions. */
    Py_OptimizeFlag = 2;
    if (PyImport_ImportModule(ENTRY_MODULE) == NULL) {
        PyErr_Print();
        exit(1);
    }
    Py_OptimizeFlag = 0;
}

/* What is imported stays, so nobody needs its code again. Memory that is empty costs nothing. */
static void forget_imported(void)
{
    for (struct _frozen *module = (struct _frozen *)PyImport_FrozenModules; module->name != NULL; module++) {
        if (PyDict_GetItemString(PyImport_GetModuleDict(), module->name) == NULL) continue;
        memset((void *)module->code, 0, (size_t)module->size);
        free((void *)module->code);
        module->code = NULL;
    }
}

static void write_memory(void)
{
    char *base = &__global_base;
    __wasi_ciovec_t parts[] = {
        {(const uint8_t *)&base, sizeof(uint32_t)},
        {(const uint8_t *)base, __builtin_wasm_memory_size(0) * 65536 - (size_t)base},
    };
    __wasi_size_t written;
    if (__wasi_fd_write(1, parts, 2, &written) != 0) abort();
}

typedef __wasi_errno_t sizes(__wasi_size_t *, __wasi_size_t *);
typedef __wasi_errno_t strings(uint8_t **, uint8_t *);

static PyObject *list(sizes *measure, strings *read)
{
    __wasi_size_t count, size;
    if (measure(&count, &size) != 0) abort();
    uint8_t **items = malloc((count + 1) * sizeof *items);
    uint8_t *bytes = malloc(size + 1);
    if (items == NULL || bytes == NULL || read(items, bytes) != 0) abort();
    PyObject *result = PyList_New(count);
    for (__wasi_size_t index = 0; index < count; index++)
        PyList_SET_ITEM(result, index, PyUnicode_DecodeFSDefault((char *)items[index]));
    free(items);
    free(bytes);
    return result;
}

static int run(void)
{
    PyObject *arguments = list(__wasi_args_sizes_get, __wasi_args_get);
    PyObject *variables = list(__wasi_environ_sizes_get, __wasi_environ_get);
    PyObject *program = PyImport_ImportModule(ENTRY_MODULE);
    PyObject *status = PyObject_CallMethod(program, "run", "OO", arguments, variables);
    if (status == NULL) {
        PyErr_Print();
        return 1;
    }
    return (int)PyLong_AsLong(status);
}

void _start(void)
{
    if (is_started) __wasi_proc_exit((__wasi_exitcode_t)run());
    __wasm_call_ctors();
    start();
    forget_imported();
    is_started = 1;
    write_memory();
}
