/** Titles and suffixes that are often written without a period. Those that are also common names are left out. */
const TITLES: ReadonlySet<string> = new Set(
  [
    "mr mrs ms miss mx sir dame madam herr frau mme mlle monsieur madame sra srta",
    "dr doctor prof professor med dipl rev reverend capt col lt sgt",
    "jr jnr junior sr snr senior ii iii iv 2nd 3rd 4th esq phd md dds jd mba msc bsc cpa cfa rn obe mbe",
  ].flatMap((group) => group.split(" ")),
);

/** Such as `Hon.`, `Dipl.-Ing.` or `LL.M.`, but not initials. */
const ABBREVIATION = /^\p{L}{2,}\.(-?\p{L}+\.)*$|^(\p{L}\.)+\p{L}{2,}\.$/u;

/** Such as `B.A.`. */
const DOTTED_LETTERS = /^(\p{L}\.){2,}$/u;

/** Removes titles and suffixes: the common ones, and any other abbreviation as long as two words remain. */
export function removeTitles(name: string): string {
  const words = name.split(/[\s,]+/u).filter((word) => word !== "");
  const end = words.findLastIndex((word) => !isCommonTitle(word, true) && !ABBREVIATION.test(word)) + 1;
  const nameLength = words.slice(0, end).filter((word) => !isCommonTitle(word, false)).length;
  const untitled = words.filter((word, index) => !isCommonTitle(word, index >= end && nameLength > 1));
  const spelledOut = untitled.filter((word) => !ABBREVIATION.test(word));

  if (spelledOut.length > 1) return spelledOut.join(" ");
  return untitled.length > 0 ? untitled.join(" ") : name;
}

/** `J.D.` is a degree after a full name, and initials anywhere else. */
function isCommonTitle(word: string, isAfterName: boolean): boolean {
  if (isAfterName && DOTTED_LETTERS.test(word)) return true;
  return TITLES.has(word.toLowerCase().replace(isAfterName ? /\./g : /\.$/, ""));
}
