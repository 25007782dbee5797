import type { Address, WindowLimits } from "@quorate/core/internal";
import {
  getDefaultWindows,
  getQuorumBounds,
  JOB_DEFAULTS,
  JOB_LIMITS,
  type JobOptions,
  type ResolvedJobOptions,
  resolveJobOptions,
  suggestMaxPrice,
  suggestNoResultFee,
  suggestSettlementFee,
} from "@quorate/sdk/internal/jobs";
import { amountText, type Unit } from "../../../lib/format.ts";
import type { Supply } from "../../../parts/supply.ts";
import type { DraftTerms } from "../draft.ts";
import { createFieldReader, type FieldReader } from "./field-reader.ts";

/** What the defaults of the form's terms depend on. */
export type TermsContext = Unit & {
  readonly token: Address;
  readonly windows: WindowLimits;
  /** Seats and spares that the trust policy asks for. */
  readonly plan: { readonly seats: number; readonly spares: number };
  /** Prices of the providers that could run the program, lowest first, in base units. */
  readonly asking: readonly bigint[];
  /** The same for the selected providers. */
  readonly trustedAsking: readonly bigint[];
  /** What they all ask once the settlement fee is known, which can be less. */
  readonly quoted?: readonly bigint[];
  /** The work, and the selected providers, whose prices and gas costs set the fees. */
  readonly selected?: Supply;
  /** The trust policy's maximum price per provider. */
  readonly priceLimit?: bigint | undefined;
  /** The program's time limit. */
  readonly wallTimeMs: number;
  /** The windows that fit a single job. */
  readonly fitted?: ReturnType<typeof getDefaultWindows> | undefined;
};

/** The form's terms, with every default filled in. */
export type ReadTerms = Pick<FieldReader, "fields" | "problems"> & {
  /** Undefined while a field has a problem. */
  readonly options: ResolvedJobOptions | undefined;
};

/** A person needs this long to choose and pay. */
const MIN_OFFER_WINDOW_S = 30;

/** Turns the typed terms into job options. A field that wasn't typed in follows the market and the other fields. */
export function readTerms(typed: DraftTerms, context: TermsContext): ReadTerms {
  const { decimals, symbol, windows, token, asking, trustedAsking } = context;
  const reader = createFieldReader(typed, context);
  const { fields, problems, amount, percent, seconds } = reader;
  const isValid = (): boolean => Object.keys(problems).length === 0;

  const panel = readPanel(reader, context, typed);
  const size = isValid() ? panel : JOB_DEFAULTS;
  const suggested = suggestMaxPrice(trustedAsking.length >= size.seats ? trustedAsking : asking, size);
  const priceCeiling = amount("priceCeiling", suggested === undefined ? "" : amountText(suggested, decimals));
  if (priceCeiling === 0n) problems.priceCeiling ??= `Enter a price above 0 ${symbol}.`;

  const { seats, spares, shadows } = size;
  const job = { token, priceCeiling, seats, spares, shadows };
  const timed = { ...job, ...(context.fitted ?? getDefaultWindows(context.wallTimeMs, windows)) };
  const defaults = resolveJobOptions(context.selected === undefined ? timed : withFees(timed, context.selected));
  // These depend on the maximum price, so they stay empty until there is one.
  const readShare = (field: "bond" | "carrierFee"): bigint =>
    problems.priceCeiling !== undefined && !typed[field] ? 0n : amount(field, amountText(defaults[field], decimals));
  const window = { min: windows.minWindow, max: windows.maxWindow };
  const options = resolveJobOptions({
    token,
    priceCeiling,
    ...panel,
    bond: readShare("bond"),
    carrierFee: readShare("carrierFee"),
    calloutBps: percent("calloutPercent", defaults.calloutBps, JOB_LIMITS.calloutBps),
    standbyBps: percent("standbyPercent", defaults.standbyBps, JOB_LIMITS.standbyBps),
    commitWindow: seconds("commitWindow", defaults.commitWindow, window),
    revealWindow: seconds("revealWindow", defaults.revealWindow, window),
    offerWindow: seconds("offerWindow", defaults.offerWindow, { ...window, min: MIN_OFFER_WINDOW_S }),
    welcomeNewcomers: typed.welcomeNewcomers === true,
    acceptProbation: typed.acceptProbation === true,
    ...(typed.setVotes === undefined ? {} : { setVotes: typed.setVotes }),
  });
  return { fields, problems, options: isValid() ? options : undefined };
}

function withFees(options: JobOptions, { providers, ...work }: Supply): JobOptions {
  const priced = { ...options, carrierFee: suggestSettlementFee(providers, { ...work, wishes: options }) };
  return { ...priced, calloutBps: suggestNoResultFee(providers, priced) };
}

function readPanel(
  { integer, problems }: FieldReader,
  { plan }: TermsContext,
  { welcomeNewcomers }: DraftTerms,
): Pick<ResolvedJobOptions, "seats" | "quorum" | "spares" | "shadows"> {
  const seats = integer("seats", Math.max(plan.seats, JOB_DEFAULTS.seats), JOB_LIMITS.seats);
  const bounds = problems.seats === undefined ? getQuorumBounds(seats) : JOB_LIMITS.quorum;
  const range = bounds.min === bounds.max ? bounds.min : `${bounds.min} to ${bounds.max}`;
  const rule = `Of ${seats} providers, ${range} have to agree. That's more than half, so two answers can't both win.`;
  const quorum = integer("quorum", bounds.min, bounds, problems.seats === undefined ? rule : undefined);
  // The default spare never makes a panel too large.
  const room = Math.max(0, JOB_LIMITS.panel.max - (seats || 0));
  const spares = integer("spares", Math.min(Math.max(plan.spares, JOB_DEFAULTS.spares), room), JOB_LIMITS.spares);
  const minShadows = welcomeNewcomers ? 1 : JOB_DEFAULTS.shadows;
  const shadows = Math.max(minShadows, integer("shadows", minShadows, JOB_LIMITS.shadows));
  if (seats + spares + shadows > JOB_LIMITS.panel.max) {
    problems.spares = `The total number of providers can't exceed ${JOB_LIMITS.panel.max}.`;
  }
  return { seats, quorum, spares, shadows };
}

/**
 * The same terms in another token. Typed amounts are dropped, because 100 of one token isn't 100 of another.
 *
 * @param token - Undefined for the network's first.
 */
export function switchToken(terms: DraftTerms, token: Address | undefined): DraftTerms {
  return { ...terms, token, priceCeiling: undefined, bond: undefined, carrierFee: undefined };
}
