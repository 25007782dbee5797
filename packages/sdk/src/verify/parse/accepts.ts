import { FatalError, type MarketDomain, type Package, type Request } from "@quorate/core";
import { findProgram } from "@quorate/programs";
import { type Address, isAddress } from "viem";
import type { OriginRecipe } from "../../chain/origins/recipe.ts";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import { type CertificateProvider, getAgreeingProviders } from "../read/read-settlement.ts";
import { parseNotBefore } from "./not-before.ts";

/** What a reader requires of a certificate. A requirement that can't be checked is never met. */
export type CertificateAccepts = MarketDomain & {
  /** The rules hash that the organizer announced, from `hashRules`. It covers everything but the data. */
  readonly rules?: string | undefined;
  /** A ready program (`draw` for any version, `draw@1.0` for one), or the SHA-256 of a program's file. */
  readonly program?: string | undefined;
  /** A ready program's settings. Any other that can change the result must have its default, except a draw's seed. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** All arguments of custom code, in order. */
  readonly args?: readonly string[] | undefined;
  /** The table that the organizer published. Read as the job says, it has to yield the job's data. */
  readonly table?: Uint8Array | undefined;
  /** The engine with its version, such as `wasi-p1@1.3.0`. */
  readonly engine?: string | undefined;
  /** The account that has to have requested the job. */
  readonly requester?: Address | undefined;
  /** The name under which `requester` announced a draw. The draw has to be locked under it, and decided by a beacon. */
  readonly draw?: string | undefined;
  /** When you saw the draw announced, in ISO 8601 or Unix seconds. A draw that was committed earlier is refused. */
  readonly notBefore?: string | number | undefined;
  /** Providers that you trust. Enough of them to form the job's quorum must have returned this result. */
  readonly providers?: readonly Address[] | undefined;
  /**
   * One recipe for each of the job's data files, which must all be fetched again with the same bytes. A recipe without
   * a block or file name allows any.
   */
  readonly origins?: readonly OriginRecipe[] | undefined;
};

/** The one unmet requirement that another certificate of the same job could meet. */
export const PROGRAM_HIDDEN = "It doesn't show its program, so it can't prove the one that you require.";

const HASH = /^(?:0x)?([0-9a-f]{64})$/i;

/** A requirement under one of these names would be ignored, and anything accepted. */
const MISSPELLINGS = {
  programs: "program",
  requesters: "requester",
  provider: "providers",
  rulesHash: "rules",
  arg: "args",
} as const;

/**
 * Validates the reader's own options, so that a mistake there isn't blamed on the certificate or the chain. They may
 * come from untyped JavaScript or an HTML attribute.
 *
 * @throws FatalError `ACCEPTS_INVALID`.
 */
export function validateOptions(options: {
  readonly accepts: CertificateAccepts;
  readonly rpc?: readonly string[] | undefined;
  readonly originRpc?: unknown;
  readonly knownProviders?: readonly Address[] | undefined;
}): void {
  const { accepts, rpc = [], originRpc = [], knownProviders = [] } = options ?? {};
  const refuse = (why: string): never => {
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed: ${why}.`);
  };

  const isAccount = (value: unknown): boolean => typeof value === "string" && isAddress(value, { strict: false });
  const isAccounts = (value: unknown): boolean => Array.isArray(value) && value.every(isAccount);
  const isUrl = (url: unknown): boolean => typeof url === "string" && /^https?:/i.test(url) && URL.canParse(url);

  if (!(Number.isInteger(accepts?.chainId) && accepts.chainId > 0)) refuse("chainId isn't a chain ID");
  if (!isAccount(accepts.market)) refuse("market isn't an address");
  if (!Array.isArray(rpc) || !rpc.every(isUrl)) refuse("rpc isn't a list of URLs");
  if (typeof originRpc !== "function" && !(Array.isArray(originRpc) && originRpc.every(isUrl)))
    refuse("originRpc isn't a list of URLs");
  if (!isAccounts(knownProviders)) refuse("knownProviders isn't a list of addresses");

  const { rules, settings, args, engine, notBefore } = accepts;
  const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every((each) => typeof each === "string");
  // A Map or a list would pass for no settings.
  const isRecord = Object.prototype.toString.call(settings) === "[object Object]";

  if (rules !== undefined && !(typeof rules === "string" && HASH.test(rules))) refuse("rules isn't 64 hex digits");
  if (settings !== undefined && !(isRecord && isTexts(Object.values(settings))))
    refuse("settings isn't an object of strings");
  if (args !== undefined && !isTexts(args)) refuse("args isn't a list of strings");
  if (engine !== undefined && !(typeof engine === "string" && /^[\w-]+@\S+$/.test(engine)))
    refuse("engine isn't a name and version, such as wasi-p1@1.3.0");
  if (accepts.table !== undefined && !(accepts.table instanceof Uint8Array)) refuse("table isn't the bytes of a file");
  if (notBefore !== undefined) parseNotBefore(notBefore);

  const { program, requester, draw, providers, origins } = accepts;
  if (program !== undefined && !(typeof program === "string" && (HASH.test(program) || findProgram(program))))
    refuse("program is neither a ready program's name nor a SHA-256");
  if (requester !== undefined && !isAccount(requester)) refuse("requester isn't an address");
  if (draw !== undefined && !(typeof draw === "string" && requester)) refuse("draw has to be a name, with a requester");
  if (providers !== undefined && !(isAccounts(providers) && providers.length > 0))
    refuse("providers isn't a list of addresses");
  if (origins !== undefined && !(Array.isArray(origins) && origins.length > 0))
    refuse("origins isn't a list of recipes");

  if (typeof Reflect.get(accepts, "origin") === "object") refuse("write origins, not origin");
  for (const name of ["origins", "rules", "settings", "args", "engine", "notBefore", "table"]) {
    if (Reflect.get(options, name) !== undefined) refuse(`${name} belongs inside accepts`);
  }

  // Callers pass objects with other members too, such as a wallet's `provider`.
  const has = (object: object, name: string): boolean =>
    [Reflect.get(object, name)].flat().some((value) => typeof value === "string");
  for (const [wrong, right] of Object.entries(MISSPELLINGS)) {
    if (has(accepts, wrong)) refuse(`write ${right}, not ${wrong}`);
  }
  for (const name of ["program", "draw"]) if (has(options, name)) refuse(`${name} belongs inside accepts`);
}

/**
 * Checks the requirements that don't need the chain.
 *
 * @returns Why the certificate isn't accepted, or undefined if it meets them.
 */
export function findUnmetRequirement(
  accepts: CertificateAccepts,
  job: MarketDomain & {
    readonly request: Request;
    readonly program: IdentifiedProgram;
    readonly pkg?: Package | undefined;
  },
): string | undefined {
  const { chainId, market, request, program, pkg } = job;
  if (chainId !== accepts.chainId || market.toLowerCase() !== accepts.market.toLowerCase())
    return `It's from market ${market} on chain ${chainId}, which isn't the one you trust.`;
  if (accepts.requester !== undefined && request.requester.toLowerCase() !== accepts.requester.toLowerCase())
    return `The job was requested by ${request.requester}, not by the account that you require.`;

  if (accepts.program === undefined) return undefined;
  if (program.kind === "hidden") return PROGRAM_HIDDEN;
  if (program.kind === "unidentified")
    return "Its program can't be identified, so it can't prove the one that you require.";

  const names = program.kind === "ready" ? [program.name, `${program.name}@${program.version}`] : [];
  const hasName = names.includes(accepts.program);
  const hasHash = HASH.exec(accepts.program)?.[1]?.toLowerCase() === program.sha256;
  if (!hasName && !hasHash) return "The job ran another program than the one that you require.";

  // A rules hash covers the environment and all other code.
  if (program.kind === "ready" || accepts.rules !== undefined) return undefined;
  if (listOwnVariables(pkg?.manifest).length > 0)
    return "The job has the program that you require, but also environment variables that could change it.";
  if (program.loadsModules && (program.mayHaveHiddenFiles || program.otherCode.length > 0))
    return (
      "The job has the program that you require, " +
      "but files that are hidden or could be code can replace its modules."
    );
  return undefined;
}

/**
 * Checks `accepts.providers`.
 *
 * @returns Why the certificate isn't accepted, or undefined if enough of them agreed.
 */
export function findUnmetProviders(
  required: readonly Address[],
  providers: readonly CertificateProvider[],
  quorum: number,
): string | undefined {
  const listed = new Set(required.map((address) => address.toLowerCase()));
  const { length } = getAgreeingProviders(providers).filter(({ provider }) => listed.has(provider.toLowerCase()));
  if (length >= quorum) return undefined;
  return `${length} of the providers that you require gave this result, and the job's quorum is ${quorum}.`;
}
