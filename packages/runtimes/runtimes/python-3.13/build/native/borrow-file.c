/* Like `fdopen`, but closing the stream leaves the descriptor open. */
#define _GNU_SOURCE
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

static ssize_t read_file(void *descriptor, char *buffer, size_t size)
{
    return read((intptr_t)descriptor, buffer, size);
}

static ssize_t write_file(void *descriptor, const char *buffer, size_t size)
{
    return write((intptr_t)descriptor, buffer, size);
}

static int seek_file(void *descriptor, off_t *offset, int whence)
{
    *offset = lseek((intptr_t)descriptor, *offset, whence);
    return *offset < 0 ? -1 : 0;
}

FILE *borrow_file(int descriptor, const char *mode)
{
    cookie_io_functions_t functions = {.read = read_file, .write = write_file, .seek = seek_file};
    return fopencookie((void *)(intptr_t)descriptor, mode, functions);
}
