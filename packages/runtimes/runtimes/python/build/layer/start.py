"""Makes the compiled modules of the layer importable, and runs the script."""

import marshal, sys

with open("/python-layer-2", "rb") as file:
    modules = marshal.loads(file.read())
exec(marshal.loads(modules["_layer"][1]), layer := {"__name__": "_layer"})
layer["install"](modules)

import _runner

sys.exit(_runner.run(sys.argv[1:], hidden=(sys.argv[0], file.name)))
