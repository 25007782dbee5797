import { define } from "../platform/bridge.ts";
import type { Context } from "./context.ts";
import { createDateTimeFormat, type UtcFormatClass, type ZonedFormatClass } from "./date-time-format.ts";
import { requireIntlOptions } from "./intl-options.ts";

type Constructor = new (...values: unknown[]) => object;

/** The part of `Intl` that the layer itself uses. */
export type ExtendedIntl = { readonly DateTimeFormat: ZonedFormatClass };

/** Adds time zones to the platform's `Intl`, and refuses the options that it would ignore. */
export function extendIntl(context: Context, base: Readonly<Record<string, unknown>>): ExtendedIntl {
  const Utc = base.DateTimeFormat as UtcFormatClass & { readonly supportedLocalesOf: unknown };
  const Zoned = createDateTimeFormat(context, Utc);
  define(Zoned, "supportedLocalesOf", Utc.supportedLocalesOf);

  const entries = Object.entries({ ...base, DateTimeFormat: Zoned }).map(([name, kind]) => [
    name,
    checkOptions(name, kind as Constructor),
  ]);
  return Object.fromEntries(entries);
}

/** The result can be called with or without `new`. */
function checkOptions(name: string, kind: Constructor): Constructor {
  const construct = (values: unknown[], subclass: object = kind): object => {
    requireIntlOptions(name, values[1]);
    return Reflect.construct(kind, values, subclass as Constructor);
  };
  return new Proxy(kind, {
    apply: (_kind, _self, values) => construct(values),
    construct: (_kind, values, subclass) => construct(values, subclass),
  });
}
