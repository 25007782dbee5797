"""Runs a script, then closes the files that it left open, as Python does when it shuts down."""

import _io, _program, atexit, contextlib, gc, io, itertools, os, sys, zipfile

# In the order in which they hand on what they hold.
KINDS = (_io._TextIOBase, zipfile.ZipFile, _io._BufferedIOBase)


@atexit.register
def flush_output():
    for name in ("__stdout__", "__stderr__", "stdout", "stderr"):
        with contextlib.suppress(AttributeError, ValueError):
            getattr(sys, name).flush()
    # A script may have put anything with a `write` in their place.
    for name in ("stdout", "stderr"):
        if not hasattr(getattr(sys, name), "closed"):
            setattr(sys, name, io.StringIO())


def rank(file):
    return [not isinstance(file, kind) for kind in KINDS], type(file).__module__ == "_io"


# What was there before the script isn't looked through.
gc.freeze()
status = _program.run(sys.argv, [f"{name}={value}" for name, value in os.environ.items()])
objects = gc.get_objects()
kinds = {kind for kind in set(map(type, objects)) if issubclass(kind, KINDS)}
for file in sorted(itertools.compress(objects, map(kinds.__contains__, map(type, objects))), key=rank):
    with contextlib.suppress(AttributeError, BufferError, ValueError):
        file.close()
sys.exit(status)
