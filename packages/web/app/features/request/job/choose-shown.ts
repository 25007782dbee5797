import type { Package } from "@quorate/core";
import type { CertificateShows } from "@quorate/sdk";
import { areBallotsSorted, hasOriginalHash } from "@quorate/sdk/internal";

/** What a certificate shows unless its owner says otherwise, and what *Everything* would reveal. */
export type SharingAdvice = { readonly shows: CertificateShows; readonly note?: string };

const MIN_ORDER_BITS = 64;

/**
 * Readers need the data to verify a draw or a count, so it's included if it has no contact details and can't be traced
 * to voters. A ready program itself is no secret.
 */
export function adviseSharing(name: string, { manifest, files }: Package): SharingAdvice {
  const data = [...files].flatMap(([file, bytes]) => (file === manifest.program ? [] : [bytes]));

  if (name === "draw") {
    const hasContacts = data.some((bytes) => /@|(\d[ ()./-]{0,2}){7}/.test(new TextDecoder().decode(bytes)));
    return {
      shows: hasContacts ? "program" : "everything",
      note: "Includes the whole list of entrants. Readers need it to fully verify the draw.",
    };
  }

  if (name !== "stv") return { shows: "program" };
  if (!data.every(areBallotsSorted))
    return {
      shows: "program",
      note: "Includes the ballots in your file's order, with any weights. That can reveal who voted how.",
    };
  if (hasOriginalHash({ manifest, files }) && data.some(canGuessOrder))
    return {
      shows: "program",
      note: "Includes the sorted ballots and your file's hash, which readers need to fully verify the count. With so few different ballots, they may be able to work out who voted how.",
    };

  return {
    shows: "everything",
    note: "Includes the ballots, sorted and without voters' names. Readers need them to fully verify the count.",
  };
}

/** Jobs up to 0.5.0 name their original's hash. Whoever knows the other columns can try each order of ballots against it. */
function canGuessOrder(sorted: Uint8Array): boolean {
  const ballots = new TextDecoder().decode(sorted).trimEnd().split("\n").slice(1);

  let bits = 0;
  let repeats = 0;
  for (const [at, ballot] of ballots.entries()) {
    repeats = ballot === ballots[at - 1] ? repeats + 1 : 1;
    bits += Math.log2((at + 1) / repeats);
  }
  return bits < MIN_ORDER_BITS;
}
