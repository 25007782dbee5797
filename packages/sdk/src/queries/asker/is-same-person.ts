import { compareIdentities, type IdentityDocument } from "@quorate/proofs/internal";

/**
 * Whether two transcriptions of an identity document describe the same person. The large table for Chinese names is
 * only loaded when needed.
 */
export async function isSamePerson(one: IdentityDocument, other: IdentityDocument): Promise<boolean> {
  const isChinese = /\p{Script=Han}/u.test(one.name + other.name);
  const romanize = isChinese ? (await import("@quorate/proofs/internal/chinese")).romanizeChinese : undefined;
  return compareIdentities(one, other, { romanize }).length === 0;
}
