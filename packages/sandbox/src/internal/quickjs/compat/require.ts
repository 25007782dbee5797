import { type Context, once } from "./context.ts";

type Module = { exports: unknown };
type Require = (specifier: unknown) => unknown;
type Path = { resolve(...parts: readonly string[]): string; dirname(path: string): string };

/** Builds the program's `require`, which finds the package's files and the built-in modules. */
export function createRequire(context: Context, main: Module): Require {
  const { load, quorate, requireBase } = context;
  const loaded = new Map<string, Module>();
  const getFs = once(() => load<typeof import("./fs.ts")>("fs").createFs(context));
  const builtins: Readonly<Record<string, () => unknown>> = {
    assert: () => load("assert"),
    "assert/strict": () => load<{ readonly strict: unknown }>("assert").strict,
    events: () => load("events"),
    util: once(() => load<typeof import("./util.ts")>("util").createUtil(context)),
    crypto: once(() => load<typeof import("./crypto.ts")>("crypto").createCrypto(context)),
    fs: getFs,
    "fs/promises": () => getFs().promises,
  };

  function requireFrom(folder: string): Require {
    return (specifier) => {
      const name = String(specifier);
      const builtin = name.replace(/^node:/, "");
      if (Object.hasOwn(builtins, builtin)) return builtins[builtin]?.();
      if (!/^\.{0,2}\//.test(name)) return requireBase(name);

      const base = (requireBase("path") as Path).resolve("/", folder, name).slice(1);
      const names = quorate.files.names();
      const file = ["", ".js", ".json", ".cjs", "/index.js"]
        .map((end) => base + end)
        .find((one) => names.includes(one));
      if (file !== undefined) return (loaded.get(file) ?? loadFile(file)).exports;

      const message = `Cannot find module '${name}': bundle it with the program, or add its file.`;
      throw Object.assign(new Error(message), { code: "MODULE_NOT_FOUND" });
    };
  }

  function loadFile(file: string): Module {
    // It's registered first, so that circular imports find the exports so far.
    const module: Module = { exports: {} };
    loaded.set(file, module);

    const text = quorate.files.text(file);
    if (file.endsWith(".json")) {
      module.exports = JSON.parse(text);
      return module;
    }

    const folder = (requireBase("path") as Path).dirname(`/${file}`);
    const run = new Function("exports", "require", "module", "__filename", "__dirname", text);
    run.call(module.exports, module.exports, Object.assign(requireFrom(folder), { main }), module, `/${file}`, folder);
    return module;
  }

  return requireFrom("/");
}
