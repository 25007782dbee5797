import type { JobRecord, OfferDiagnosis } from "@quorate/sdk/internal/steps";
import { count } from "../../../../lib/format.ts";

/** The facts that a diagnosis's message refers to. */
export type DiagnosisFacts = {
  readonly record: Pick<JobRecord, "request" | "requirements">;
  /** Most that the job can need, base units. */
  readonly needed: bigint;
  /** Free balance and wallet together, base units. */
  readonly available: bigint | undefined;
  readonly relays: number;
  /** Offers that the policy refuses. */
  readonly refused: number;
  readonly format: (amount: bigint) => string;
};

/** Why offers are missing, and what to do. */
export type DiagnosisWords = {
  readonly code: OfferDiagnosis["code"];
  readonly title: string;
  readonly text: string;
  /** Waiting may resolve it. */
  readonly isWait: boolean;
};

/** Turns an SDK diagnosis into a message, with amounts in the token's unit. */
export function describeDiagnosis(diagnosis: OfferDiagnosis, facts: DiagnosisFacts): DiagnosisWords {
  const { code } = diagnosis;
  const { request, requirements } = facts.record;
  switch (code) {
    case "NO_RELAY_REACHABLE":
      return {
        code,
        title: "Can't reach any provider",
        text: `${count(facts.relays, "relay")} can't be reached, so no offer can arrive. Your money isn't affected. Check your connection, or add relays in the settings.`,
        isWait: true,
      };
    case "CLOCK_WRONG":
      return { code, title: "Your clock is wrong", text: diagnosis.message, isWait: false };
    case "NO_PROFILES":
      return {
        code,
        title: "Nobody is here",
        text: "This network's relays don't know any provider. Add other relays in the settings.",
        isWait: false,
      };
    case "NO_PROVIDER_ONLINE":
      return { code, title: "Too few providers are online", text: diagnosis.message, isWait: true };
    case "NO_ENGINE":
      return {
        code,
        title: "Nobody can run it",
        text: `Providers are online, but none of them runs ${requirements.engine.name} ${requirements.engine.version}. Use another language.`,
        isWait: false,
      };
    case "PRICE_TOO_LOW":
      return { code, title: "The price is too low", text: diagnosis.message, isWait: false };
    case "TERMS_NOT_TAKEN":
      return { code, title: "Providers allow less", text: diagnosis.message, isWait: false };
    case "BOND_NOT_COVERED":
      return {
        code,
        title: "Providers are busy",
        text: `Too few can put up the bond of ${facts.format(request.bond)} right now. Wait until their other jobs end, or request it again with a lower bond.`,
        isWait: true,
      };
    case "REQUESTER_CANNOT_FUND":
      return {
        code,
        title: "You don't have enough money",
        text: `The job can cost up to ${facts.format(facts.needed)}${
          facts.available === undefined ? "" : `, and you have ${facts.format(facts.available)}`
        }. Providers won't answer unless you can pay that. Get more, or request it for less.`,
        isWait: false,
      };
    case "REQUEST_EXPIRED":
      return {
        code,
        title: "Time's up",
        text: "Too few providers answered in time. You haven't paid. Request it again.",
        isWait: false,
      };
    case "ALL_OFFERS_REFUSED":
      return {
        code,
        title: "Choose who computes",
        text: `${count(facts.refused, "offer")} came. Look at what these providers did before, and choose ${request.seats}.`,
        isWait: false,
      };
    case "NO_ANSWER_YET":
      return {
        code,
        title: "Waiting for answers",
        text: "Providers that can run it are online, but too few have answered. If nothing happens, try a higher price or more time.",
        isWait: true,
      };
    default:
      return code satisfies never;
  }
}
