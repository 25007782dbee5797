import type { TableChoices } from "./record.ts";

/** Names and values are quoted, because the requester could phrase them to look like a verdict. */
export function describeChoices(
  choices: TableChoices,
  stale: readonly string[] = [],
): Record<"tableColumns" | "tableIgnored" | "tableFilter" | "tablePicked" | "tableOptions", string> {
  const {
    columns = {},
    ranking,
    unique,
    time,
    where = {},
    ignore = [],
    skipHashes,
    privateFilters = {},
    ...options
  } = choices;
  const quoteAll = (names: readonly string[]): string => names.map(quote).join(", ");
  const roles = [
    ...(ranking === undefined ? [] : [`${quoteAll(ranking.columns)} → ${ranking.layout}`]),
    ...Object.entries(columns).map(([own, name]) => `${quote(name)} → ${/^\w+$/.test(own) ? own : quote(own)}`),
    ...(unique === undefined ? [] : [`${quote(unique)} → unique`]),
    ...(time === undefined ? [] : [`${quote(time)} → time`]),
  ];

  return {
    tableColumns: roles.join("; "),
    tableIgnored: quoteAll(ignore),
    // A stored record may have its values in the order of their rows, which can tell who cast each ballot.
    tableFilter: Object.entries(where)
      .map(([column, { keep }]) => `${quote(column)} = ${quoteAll(keep.toSorted())}`)
      .join("; "),
    tablePicked: quoteAll(Object.keys(privateFilters)),
    tableOptions: Object.entries(options)
      .flatMap(([name, value]) =>
        value === undefined || stale.includes(name) ? [] : `${name}=${JSON.stringify(value)}`,
      )
      .join(" "),
  };
}

/** Quotes a cell. It escapes what could make it pass for another: invisible characters, and Latin's look-alikes. */
export function quote(text: string): string {
  const isLatin = /\p{Script=Latin}/u.test(text);
  const suspect = isLatin ? /[\p{DI}\p{C}\p{Zl}\p{Zp}]|(?!\p{Script=Latin})\p{LC}/gu : /[\p{DI}\p{C}\p{Zl}\p{Zp}]/gu;
  return JSON.stringify(text).replace(suspect, (letter) => `\\u{${letter.codePointAt(0)?.toString(16)}}`);
}
