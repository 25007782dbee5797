import { define } from "../platform/bridge.ts";
import type { Context } from "./context.ts";
import { createDateTimeFormat, type UtcFormatClass, type ZonedFormatClass } from "./date-time-format.ts";

/** The part of `Intl` that the layer itself uses. */
export type ExtendedIntl = { readonly DateTimeFormat: ZonedFormatClass };

/** Adds time zones to the platform's `Intl`. */
export function extendIntl(context: Context, base: Readonly<Record<string, unknown>>): ExtendedIntl {
  const Utc = base.DateTimeFormat as UtcFormatClass & { readonly supportedLocalesOf: unknown };
  const Zoned = createDateTimeFormat(context, Utc);
  define(Zoned, "supportedLocalesOf", Utc.supportedLocalesOf);

  // It can be called without `new`.
  const DateTimeFormat = new Proxy(Zoned, { apply: (target, _, values) => Reflect.construct(target, values) });
  return { ...base, DateTimeFormat };
}
