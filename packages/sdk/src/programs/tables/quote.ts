/** Quotes a cell. It escapes what could make it pass for another: invisible characters, and Latin's look-alikes. */
export function quote(text: string): string {
  const isLatin = /\p{Script=Latin}/u.test(text);
  const suspect = isLatin ? /[\p{DI}\p{C}\p{Zl}\p{Zp}]|(?!\p{Script=Latin})\p{LC}/gu : /[\p{DI}\p{C}\p{Zl}\p{Zp}]/gu;
  return JSON.stringify(text).replace(suspect, (letter) => `\\u{${letter.codePointAt(0)?.toString(16)}}`);
}

/** Quotes the start of a text of any length, such as a voter's. */
export function quoteText(text: string, length: number = 80): string {
  return quote(text.length > length ? `${text.slice(0, length).toWellFormed()}…` : text);
}
