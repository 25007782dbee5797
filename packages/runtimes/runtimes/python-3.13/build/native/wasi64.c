/* Converts between the 64-bit sizes and pointers of the C library and the 32-bit ones of WASI. */
#include <string.h>
#include <wasi/api.h>

#define MAX_BUFFERS 16

/* Declares WASI's own version of a function, and begins the definition of ours. */
#define CONVERTED(name) __typeof__(__wasi_##name) __wasi32_##name; __wasi_errno_t __wasi_##name

/* WASI writes only the lower half of a size. */
static size_t *cleared(size_t *size)
{
    *size = 0;
    return size;
}

/* A call may transfer less than it was asked to, so further buffers can wait for the next one. */
static size_t limited(size_t count)
{
    return count < MAX_BUFFERS ? count : MAX_BUFFERS;
}

/* Each buffer is an address and a length. */
static const void *narrowed(const void *buffers, size_t count)
{
    static uint32_t fields[2 * MAX_BUFFERS];
    for (size_t index = 0; index < 2 * limited(count); index++) memcpy(&fields[index], (const char *)buffers + 8 * index, 4);
    return fields;
}

static __wasi_errno_t read_strings(__typeof__(__wasi_args_sizes_get) measure, __typeof__(__wasi_args_get) read,
                                   uint8_t **strings, uint8_t *bytes)
{
    size_t count, size;
    __wasi_errno_t error = measure(&count, &size);
    if (error == 0) error = read(strings, bytes);

    /* Backward, since the wide addresses overwrite the narrow ones. */
    while (error == 0 && count-- > 0) {
        uintptr_t address = 0;
        memcpy(&address, (char *)strings + 4 * count, 4);
        strings[count] = (uint8_t *)address;
    }
    return error;
}

CONVERTED(args_sizes_get)(size_t *count, size_t *size)
{
    return __wasi32_args_sizes_get(cleared(count), cleared(size));
}

CONVERTED(args_get)(uint8_t **strings, uint8_t *bytes)
{
    return read_strings(__wasi_args_sizes_get, __wasi32_args_get, strings, bytes);
}

CONVERTED(environ_sizes_get)(size_t *count, size_t *size)
{
    return __wasi32_environ_sizes_get(cleared(count), cleared(size));
}

CONVERTED(environ_get)(uint8_t **strings, uint8_t *bytes)
{
    return read_strings(__wasi_environ_sizes_get, __wasi32_environ_get, strings, bytes);
}

CONVERTED(fd_read)(__wasi_fd_t file, const __wasi_iovec_t *buffers, size_t count, size_t *size)
{
    return __wasi32_fd_read(file, narrowed(buffers, count), limited(count), cleared(size));
}

CONVERTED(fd_write)(__wasi_fd_t file, const __wasi_ciovec_t *buffers, size_t count, size_t *size)
{
    return __wasi32_fd_write(file, narrowed(buffers, count), limited(count), cleared(size));
}

CONVERTED(fd_pread)(__wasi_fd_t file, const __wasi_iovec_t *buffers, size_t count, __wasi_filesize_t offset, size_t *size)
{
    return __wasi32_fd_pread(file, narrowed(buffers, count), limited(count), offset, cleared(size));
}

CONVERTED(fd_pwrite)(__wasi_fd_t file, const __wasi_ciovec_t *buffers, size_t count, __wasi_filesize_t offset, size_t *size)
{
    return __wasi32_fd_pwrite(file, narrowed(buffers, count), limited(count), offset, cleared(size));
}

CONVERTED(fd_prestat_get)(__wasi_fd_t file, __wasi_prestat_t *status)
{
    _Alignas(__wasi_prestat_t) uint32_t fields[2] = {0};
    __wasi_errno_t error = __wasi32_fd_prestat_get(file, (void *)fields);
    status->tag = (uint8_t)fields[0];
    status->u.dir.pr_name_len = fields[1];
    return error;
}

CONVERTED(fd_readdir)(__wasi_fd_t file, uint8_t *buffer, size_t capacity, __wasi_dircookie_t cookie, size_t *size)
{
    return __wasi32_fd_readdir(file, buffer, capacity, cookie, cleared(size));
}

CONVERTED(path_readlink)(__wasi_fd_t folder, const char *path, uint8_t *buffer, size_t capacity, size_t *size)
{
    return __wasi32_path_readlink(folder, path, buffer, capacity, cleared(size));
}

CONVERTED(poll_oneoff)(const __wasi_subscription_t *subscriptions, __wasi_event_t *events, size_t count, size_t *ready)
{
    return __wasi32_poll_oneoff(subscriptions, events, count, cleared(ready));
}

CONVERTED(sock_recv)(__wasi_fd_t socket, const __wasi_iovec_t *buffers, size_t count, __wasi_riflags_t flags, size_t *size,
                     __wasi_roflags_t *result)
{
    return __wasi32_sock_recv(socket, narrowed(buffers, count), limited(count), flags, cleared(size), result);
}

CONVERTED(sock_send)(__wasi_fd_t socket, const __wasi_ciovec_t *buffers, size_t count, __wasi_siflags_t flags, size_t *size)
{
    return __wasi32_sock_send(socket, narrowed(buffers, count), limited(count), flags, cleared(size));
}
