// A challenge is a random phrase that the asker of a receipt signs, to show that the receipt isn't a copy.

import { FatalError } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import { isUnixTime } from "./internal/json.ts";
import { belongsTo, checkReturnAddress, isLoopback } from "./return-address.ts";

/** Options of {@link drawChallenge}. */
export type ChallengeOptions = {
  /** The `back` of `receiptLink`. The web app sends the signature to exactly this address, and to no other. */
  readonly back?: string | undefined;
  /** The current time in Unix seconds. Default: the system clock. */
  readonly now?: number | undefined;
};

type Challenge = { readonly party: string; readonly back: string | undefined; readonly drawnAt: string };

const RETURNING = ", returning to ";
const FORMAT = /^For (.+?)(?:, returning to (\S+))?, (\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z), [0-9a-f]{32}$/u;

/**
 * Generates the phrase that an asker signs to show that a receipt is their own. Keep it until the signature arrives,
 * and accept it once.
 *
 * @param party Your name, as askers know it. For a link, your site's domain.
 * @param options For a link, give its return address. A number is the time in Unix seconds.
 * @throws FatalError `CHALLENGE_INVALID` for a name that isn't one line of text, or a time in other units;
 *   `RETURN_ADDRESS_INVALID`.
 */
export function drawChallenge(party: string, options: ChallengeOptions | number = {}): string {
  const given: ChallengeOptions = typeof options === "object" && options !== null ? options : { now: options };
  checkOptions("drawChallenge", given, { back: true, now: true });
  const { back, now = Math.floor(Date.now() / 1_000) } = given;

  const isName =
    typeof party === "string" && party.trim() !== "" && party.length <= 200 && !/[\p{C}\p{Zl}\p{Zp}]/u.test(party);
  if (!isName || party.includes(RETURNING)) {
    throw new FatalError("CHALLENGE_INVALID", "A challenge names who asks for it: 1 to 200 characters on one line.");
  }
  if (!isUnixTime(now))
    throw new FatalError("CHALLENGE_INVALID", "A challenge needs the current time, in seconds since 1970.");

  const returning = back === undefined ? "" : RETURNING + checkReturnAddress(back, party);
  const random = crypto.getRandomValues(new Uint8Array(16));
  const digits = Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return `For ${party}${returning}, ${new Date(now * 1_000).toISOString().slice(0, 19)}Z, ${digits}`;
}

/** Reads a phrase of {@link drawChallenge}; undefined for any other text. */
export function parseChallenge(text: string): Challenge | undefined {
  const [, party, back, drawnAt] = FORMAT.exec(text) ?? [];
  return party === undefined || drawnAt === undefined ? undefined : { party, back, drawnAt };
}

/** Returns the return address that an untrusted {@link drawChallenge} phrase is bound to, if any. */
export function getChallengeAddress(text: string): string | undefined {
  return parseChallenge(text)?.back;
}

/** Path and query of plain words, which can't carry another site's address to an open redirect. */
const PLAIN_PAGE = /^(?:\/[\w-]+)*(?:\/|\.(?:html?|php|aspx?|jsp))?(?:\?[\w-]+=[\w-]*(?:&[\w-]+=[\w-]*)*)?$/;

/**
 * Checks where the signature of a challenge may go. Whoever receives it can pass the receipt off as their own.
 *
 * @param text From anyone who wants it signed.
 * @param back The address that gets the signature. Undefined when the asker hands it over in person.
 * @throws FatalError `WISH_INVALID` for a link, `CHALLENGE_INVALID` otherwise.
 */
export function checkChallengeDestination(text: string, back?: string | undefined): void {
  const challenge = parseChallenge(text);
  if (back === undefined) {
    if (!text.includes(RETURNING)) return;
    throw new FatalError(
      "CHALLENGE_INVALID",
      "This phrase belongs to a web site's link, and whoever gets your signature could use it there as you. " +
        "Nothing was signed. Open the site yourself, or ask for a phrase with the name of the " +
        "person who checks your receipt.",
    );
  }

  const url = new URL(back);
  const problem = findProblem(challenge, url);
  if (problem === undefined) return;
  throw new FatalError(
    "WISH_INVALID",
    `The link's challenge can't be signed: ${problem}. ` +
      `The site has to make it with drawChallenge("${url.host}", { back }).`,
  );
}

function findProblem(challenge: Challenge | undefined, url: URL): string | undefined {
  if (challenge === undefined || /\p{C}/u.test(challenge.party)) return "it doesn't say whom it's for";
  const { party, back } = challenge;
  if (!belongsTo(url, party)) return `it's for ${party}, and the link returns to ${url.host}`;
  if (back !== undefined)
    return back === url.href ? undefined : `the link returns to ${url.href}, and it names another address`;

  // A challenge without `back` names only its host.
  const isSameHost =
    new URL(`${url.protocol}//${party}`).host === url.host || (party === url.hostname && isLoopback(url));
  if (isSameHost && PLAIN_PAGE.test(url.pathname + url.search)) return undefined;
  return `it names no return address, and ${url.href} isn't a plain page of ${party}`;
}
