import type { Options } from "../platform/locale.ts";

/** The values that work for each option, besides `undefined`. */
export type Supported = Readonly<Record<string, readonly unknown[]>>;

/** Throws for an option that Node honors and the sandbox doesn't, because ignoring it would give a wrong result. */
export function requireSupported(caller: string, options: unknown, supported: Supported): void {
  if (typeof options !== "object" || options === null) return;

  for (const [name, values] of Object.entries(supported)) {
    const value = (options as Options)[name];
    if (value === undefined || values.includes(value)) continue;
    const shown = typeof value === "object" ? name : `${name}: ${String(value)}`;
    throw new RangeError(`${caller} doesn't support the option ${shown} in the sandbox.`);
  }
}
