import { Operation } from "../operations.ts";
import { define } from "../platform/bridge.ts";
import { type CompatBridge, type Context, once } from "./context.ts";

type Globals = { readonly require: Context["requireBase"]; readonly module: { exports: unknown } };

/**
 * Installs the Node compatibility layer on top of `../platform`, whose bytes can't change because they count toward the
 * fuel of released engines. This runs before every program, so anything large belongs in a library.
 */
export function install(bridge: CompatBridge): void {
  const { require: requireBase, module: main } = globalThis as unknown as Globals;
  const libraries = new Map<string, unknown>();
  const load = (name: string): never => {
    if (!libraries.has(name)) libraries.set(name, new Function(`return ${bridge.ask(Operation.Library, name)}`)());
    return libraries.get(name) as never;
  };
  const context: Context = { ...bridge, load, requireBase };

  const getRequire = once(() => context.load("require").createRequire(context, main));
  const require = (specifier: unknown): unknown => getRequire()(specifier);
  define(globalThis, "require", require);
}
