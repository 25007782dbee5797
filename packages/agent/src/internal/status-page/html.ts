/** Markup that is safe to insert. */
export type Html = { readonly markup: string };

type Value = string | number | Html | readonly Html[];

/** A template tag that escapes every value, except the results of other templates. */
export function html(parts: TemplateStringsArray, ...values: readonly Value[]): Html {
  return { markup: String.raw({ raw: parts }, ...values.map(toMarkup)) };
}

function toMarkup(value: Value): string {
  if (typeof value !== "object") return String(value).replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);
  return "markup" in value ? value.markup : value.map(toMarkup).join("");
}
