"""Imports the layer's modules, and adapts others to the sandbox once they're imported."""

import marshal
import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType

# For each module, the function that adapts it. Most scripts import none of these, and don't pay for them.
ADAPTERS = {
    "asyncio": ("_event_loop", "adapt_asyncio"),
    "dateutil.zoneinfo": ("_time_zones", "adapt_dateutil"),
    "filecmp": ("_standard_library", "adapt_filecmp"),
    "pandas": ("_pandas", "adapt_pandas"),
    "pytz": ("_time_zones", "adapt_pytz"),
    "zoneinfo": ("_time_zones", "adapt_zoneinfo"),
}


def adapt(module: ModuleType) -> None:
    adapter, function = ADAPTERS[module.__name__]
    getattr(import_module(adapter), function)(module)


class AdaptingLoader:
    def __init__(self, loader: object) -> None:
        self.loader = loader

    def __getattr__(self, name: str) -> object:
        return getattr(self.loader, name)

    def exec_module(self, module: ModuleType) -> None:
        self.loader.exec_module(module)
        adapt(module)


class LayerImporter:
    def __init__(self, modules: dict[str, tuple[bool, bytes]]) -> None:
        self.modules = modules

    def find_spec(self, name: str, path: list[str] | None = None, target: object = None) -> ModuleSpec | None:
        if name in self.modules:
            return ModuleSpec(name, self, origin="frozen", is_package=self.modules[name][0])
        if name in ADAPTERS:
            for finder in sys.meta_path:
                if finder is not self and (spec := finder.find_spec(name, path, target)):
                    spec.loader = spec.loader and AdaptingLoader(spec.loader)
                    return spec
        return None

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        exec(marshal.loads(self.modules[module.__spec__.name][1]), vars(module))


def install(modules: dict[str, tuple[bool, bytes]]) -> None:
    sys.meta_path.insert(0, LayerImporter(modules))
    for name in ADAPTERS:
        if name in sys.modules:
            adapt(sys.modules[name])
