import { define, defineLate } from "../platform/bridge.ts";
import type { Options } from "../platform/locale.ts";
import { type Context, once } from "./context.ts";

type Method = (this: unknown, ...values: readonly unknown[]) => unknown;

/** Languages with their own rules for capitals. */
const SPECIAL_CASING = /^(az|el|hy|lt|tr)\b/i;

const DATE_METHODS = [
  ["toLocaleString", "all"],
  ["toLocaleDateString", "date"],
  ["toLocaleTimeString", "time"],
] as const;

/** Routes `Intl` and the `toLocale…` methods through the layer's libraries. */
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

  checkArguments(context);
}

/** Makes the other locale methods honor or refuse the arguments that they would ignore. */
function checkArguments({ load }: Context): void {
  const check = (name: string, options: unknown): void =>
    load<typeof import("./intl-options.ts")>("intl-options").requireIntlOptions(name, options);

  for (const { prototype } of [Number, BigInt]) {
    const format = prototype.toLocaleString as Method;
    define(prototype, "toLocaleString", function (this: unknown, locales?: unknown, options?: unknown) {
      if (options !== undefined) check("NumberFormat", options);
      return format.call(this, locales, options);
    });
  }

  const compare = String.prototype.localeCompare as Method;
  define(
    String.prototype,
    "localeCompare",
    function (this: string, other: unknown, locales?: unknown, options?: Options) {
      // A sort calls this many times, so the usual options skip the check.
      if (options && (options.usage ?? options.collation ?? options.caseFirst) !== undefined)
        check("Collator", options);
      return compare.call(this, other, locales, options);
    },
  );

  define(Array.prototype, "toLocaleString", function (this: unknown[], locales?: unknown, options?: unknown) {
    return Array.from(this, (item) => (item as { toLocaleString: Method })?.toLocaleString(locales, options)).join();
  });

  for (const name of ["toLocaleLowerCase", "toLocaleUpperCase"] as const) {
    const convert = String.prototype[name];
    define(String.prototype, name, function (this: string, locales?: unknown) {
      if (SPECIAL_CASING.test(String(locales)))
        throw new RangeError(`${name} doesn't support ${locales} in the sandbox.`);
      return convert.call(this);
    });
  }
}
