import { once } from "../compat/context.ts";
import { Operation } from "../operations.ts";
import { type Bridge, define } from "../platform/bridge.ts";

type Require = (specifier: unknown) => unknown;

/**
 * Adds streams, and the names by which a script finds its own folder. It runs between `../platform` and `../compat`,
 * whose `require` falls back to this one.
 */
export function install({ ask, program }: Pick<Bridge, "ask" | "program">): void {
  const requireBase = (globalThis as unknown as { readonly require: Require }).require;
  const load = <Library>(name: string): Library => new Function(`return ${ask(Operation.Library, name)}`)();
  const getStreams = once(() => load<typeof import("./modules.ts")>("streams").createModules());

  const builtins: Readonly<Record<string, () => unknown>> = {
    readline: () => getStreams().readline,
    "readline/promises": () => getStreams().readline.promises,
    stream: () => getStreams().stream,
    "stream/promises": () => getStreams().stream.promises,
    string_decoder: () => getStreams().stringDecoder,
    url: once(() => ({ URL, URLSearchParams, ...load<object>("file-urls") })),
  };
  define(globalThis, "require", (specifier: unknown) => {
    // Shims ask for each other with a trailing slash.
    const name = String(specifier).replace(/^node:|\/$/g, "");
    return Object.hasOwn(builtins, name) ? builtins[name]?.() : requireBase(name);
  });

  const filename = `/${program}`;
  define(globalThis, "__filename", filename);
  define(globalThis, "__dirname", filename.slice(0, filename.lastIndexOf("/")) || "/");
  // Scripts compare it with their own path, to see whether they were imported.
  // biome-ignore lint/plugin: this is the sandbox's own `process`.
  process.argv[1] = filename;
  Object.defineProperty(process, "stdin", { get: once(() => getStreams().openStdin()), configurable: true });
}
