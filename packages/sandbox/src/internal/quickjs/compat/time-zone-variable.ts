import type { Context } from "./context.ts";

type Environment = Record<string | symbol, unknown>;

/** The zone that `TZ` names. */
export type TimeZoneVariable = {
  readonly getName: () => string;
  /** Applies the initial value. It throws for an unknown zone, which Node would take for UTC. */
  readonly start: () => void;
};

/** Makes local time follow `TZ`, also when the program assigns it. */
export function watchTimeZoneVariable(context: Context): TimeZoneVariable {
  const owner = (globalThis as unknown as { readonly process: { env: Environment } }).process;
  const variables = owner.env;
  let name = "UTC";
  let isInstalled = false;

  function apply(value: unknown): void {
    const wanted = String(value ?? "").replace(/^:/, "");
    if (/^(UTC0?|GMT0)?$/.test(wanted)) {
      name = "UTC";
      return;
    }

    const { getZone } = context.load<typeof import("./zone.ts")>("zone");
    getZone(context, wanted);
    name = wanted;

    if (!isInstalled)
      context.load<typeof import("./local-time.ts")>("local-time").installLocalTime(() => getZone(context, name));
    isInstalled = true;
  }

  owner.env = new Proxy(variables, {
    set(target, key, value) {
      if (key === "TZ") apply(value);
      return Reflect.set(target, key, String(value));
    },
    deleteProperty(target, key) {
      if (key === "TZ") apply(undefined);
      return Reflect.deleteProperty(target, key);
    },
  });
  return { getName: () => name, start: () => apply(variables.TZ) };
}
