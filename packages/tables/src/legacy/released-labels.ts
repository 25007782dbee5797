/** A release that guessed some columns differently than this one. */
export type Release = "0.3.0" | "0.4.0";

const LABEL = /(?<!\p{L})(?:id|nr|zip|plz|phone|telefon|age|alter|row|index)(?!\p{L})|nummer$|number$|^#$/iu;
const YEAR = /(?<!\p{L})(?:year|jahr)(?!\p{L})/iu;

/** `isLabel` as a release had it. Its paid runs are found by these answers, so never change them. */
export function wasLabel(release: Release, heading: string, cells: readonly string[]): boolean {
  if (LABEL.test(heading) || /\p{Ll}I[dD]$/u.test(heading)) return true;
  if (release === "0.3.0") return YEAR.test(heading) || /(?<!\p{L})no(?!\p{L})/iu.test(heading);

  const hasYears = YEAR.test(heading) && cells.every((cell) => /^(?:19|20)\d\d$/.test(cell) || cell.length <= 2);
  return hasYears || /(?<!\p{L})no\.?$/iu.test(heading);
}
