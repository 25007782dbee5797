import type { Package } from "@quorate/core";
import type { CertificateShows } from "@quorate/sdk";
import { areBallotsSorted, canShowBallots } from "@quorate/sdk/internal";
import { hasContactDetails } from "@quorate/sdk/internal/links";

/** What a certificate shows unless its owner says otherwise, and what *Everything* would reveal. */
export type SharingAdvice = { readonly shows: CertificateShows; readonly note?: string };

/**
 * Readers need the data to verify a draw or a count, so it's included if it has no contact details and can't be traced
 * to voters. A ready program itself is no secret.
 */
export function adviseSharing(name: string, { manifest, files }: Package): SharingAdvice {
  const data = [...files].flatMap(([file, bytes]) => (file === manifest.program ? [] : [bytes]));

  if (name === "draw") {
    return {
      shows: data.some(hasContactDetails) ? "program" : "everything",
      note: "Includes the whole list of entrants. Readers need it to fully verify the draw.",
    };
  }

  if (name !== "stv") return { shows: "program" };
  if (!data.every(areBallotsSorted))
    return {
      shows: canShowBallots({ manifest, files }) ? "everything" : "program",
      note: manifest.args.some((arg) => arg.startsWith("candidates="))
        ? "Includes the sorted ballots with their weights. That can reveal who voted how."
        : "Includes the ballots in your file's order, with any weights. That can reveal who voted how.",
    };
  if (!canShowBallots({ manifest, files }))
    return {
      shows: "program",
      note: "Includes the sorted ballots and your file's hash, which readers need to fully verify the count. With so few different ballots, they may be able to work out who voted how.",
    };

  return {
    shows: "everything",
    note: "Includes the ballots, sorted and without voters' names. Readers need them to fully verify the count.",
  };
}
