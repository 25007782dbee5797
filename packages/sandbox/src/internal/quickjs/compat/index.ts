import { Operation } from "../operations.ts";
import { define } from "../platform/bridge.ts";
import { installConsole } from "./console.ts";
import { type CompatBridge, type Context, once } from "./context.ts";

import { installLocales } from "./locales.ts";
import { installStandardStreams } from "./standard-streams.ts";
import { watchTimeZoneVariable } from "./time-zone-variable.ts";

type Globals = { readonly require: Context["requireBase"]; readonly module: { exports: unknown } };

/** What the prelude calls later. */
type Hooks = {
  /** Runs just before the program, at its cost. */
  readonly start: () => void;
  /** Whether the program checked `require.main`, and so calls its own main function. */
  readonly runsItself: () => boolean;
};

/**
 * Installs the Node compatibility layer on top of `../platform`, whose bytes can't change because they count toward the
 * fuel of released engines. This runs before every program, so anything large belongs in a library.
 */
export function install(bridge: CompatBridge): Hooks {
  const { require: requireBase, module: main } = globalThis as unknown as Globals;
  // Libraries get the bridge, so a program mustn't slip in its own by replacing `Function` or a method of `Map`.
  const Compile = Function;
  const libraries: Record<string, unknown> = Object.create(null);
  const load = (name: string): never => {
    libraries[name] ??= new Compile(`return ${bridge.ask(Operation.Library, name)}`)();
    return libraries[name] as never;
  };
  const context: Context = { ...bridge, load, requireBase, getLocalZone: () => timeZone.getName() };
  const timeZone = watchTimeZoneVariable(context);

  const getRequire = once(() => context.load<typeof import("./require.ts")>("require").createRequire(context, main));
  const require = (specifier: unknown): unknown => getRequire()(specifier);
  let runsItself = false;
  const getMain = (): unknown => {
    runsItself = true;
    return main;
  };
  define(globalThis, "require", Object.defineProperty(require, "main", { get: getMain, configurable: true }));

  installConsole(context);
  installLocales(context);
  installStandardStreams(context);
  return { start: timeZone.start, runsItself: () => runsItself };
}
