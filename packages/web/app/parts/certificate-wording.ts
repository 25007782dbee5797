import { programOfHash } from "@quorate/programs";
import { type CertificateWording, certificateWording } from "@quorate/sdk/internal/certificate-wording";
import { locale } from "../lib/locale.ts";

const { caveats } = certificateWording;

/** A ready program's title in the reader's language, with its version. */
function nameProgram({ sha256, title, version }: Record<"sha256" | "title" | "version", string>): string {
  return `${programOfHash(sha256)?.title ?? title} ${version}`;
}

/**
 * The SDK's wording, for a reader who knows the founding providers as well as those they trust. Only the current
 * founders count, because earlier rosters are only in logs, which RPC endpoints drop.
 */
export const wording: CertificateWording = {
  ...certificateWording,
  locale,
  readyProgram: nameProgram,
  // The verdict shows the account on a line of its own, and has a button to compare with a link.
  account: { link: () => "", required: () => "", open: () => "" },
  compareWithLink: "",
  again: { ...certificateWording.again, unfinished: certificateWording.again.browserFault },
  caveats: {
    ...caveats,
    providersUnknown: ({ known }) => ({
      label: "providers unknown",
      clause:
        known === 0
          ? "none of the providers that agreed is on your trust list or a current founding provider"
          : `current founding providers and those on your trust list make up only ${known} of the providers that agreed`,
      words:
        "Anyone can create provider accounts and give them any name. Providers that you don't know could be the requester's own, and could have agreed on anything. Founding providers that have since been replaced don't count as known.",
    }),
    knownDissent: {
      label: "trusted provider disagreed",
      clause: "a founding provider or one on your trust list gave a different answer",
      words: "The other providers outvoted it. Run the program again before you rely on the result.",
    },
  },
};
