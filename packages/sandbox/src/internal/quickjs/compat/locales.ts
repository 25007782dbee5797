import { define, defineLate } from "../platform/bridge.ts";
import type { Options } from "../platform/locale.ts";
import { type Context, once } from "./context.ts";

const DATE_METHODS = [
  ["toLocaleString", "all"],
  ["toLocaleDateString", "date"],
  ["toLocaleTimeString", "time"],
] as const;

/** Routes `Intl` and the `toLocale…` methods through the `intl` library. */
export function installLocales(context: Context): void {
  const getBase = Object.getOwnPropertyDescriptor(globalThis, "Intl")?.get as () => Record<string, unknown>;
  const getIntl = once(() => {
    // The platform's getter overwrites the global.
    const current = Object.getOwnPropertyDescriptor(globalThis, "Intl");
    const base = getBase();
    if (current !== undefined) Object.defineProperty(globalThis, "Intl", current);
    return context.load<typeof import("./extended-intl.ts")>("extended-intl").extendIntl(context, base);
  });
  defineLate("Intl", getIntl);

  for (const [name, defaults] of DATE_METHODS) {
    const inUtc = Date.prototype[name] as (this: Date, locales: unknown) => string;
    define(Date.prototype, name, function (this: Date, locales?: unknown, options?: Options) {
      // The common case needs no library.
      const isPlain = options === undefined && context.getLocalZone() === "UTC" && this.getUTCFullYear() > 0;
      if (isPlain || Number.isNaN(this.getTime())) return inUtc.call(this, locales);
      return new (getIntl().DateTimeFormat)(locales, options, defaults).format(this);
    });
  }
}
