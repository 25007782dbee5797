import { comparePapers, type Papers } from "@quorate/proofs";

/**
 * Whether papers that two people wrote are those of one person. What reads Chinese names is large, and loaded for these alone.
 *
 * @param one Papers.
 * @param other Papers.
 */
export async function isSamePerson(one: Papers, other: Papers): Promise<boolean> {
  const isChinese = /\p{Script=Han}/u.test(one.name + other.name);
  const romanize = isChinese ? (await import("@quorate/proofs/chinese")).romanizeChinese : undefined;
  return comparePapers(one, other, { romanize }).length === 0;
}
