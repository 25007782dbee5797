import { checkArguments, FatalError, type MarketDomain, type OptionNames } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { type Address, isAddress } from "viem";
import { type OriginRecipe, parseOriginRecipe } from "../../chain/origins/recipe.ts";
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
  /** The encoding of `table`, such as `windows-1252`. Only needed if it isn't UTF-8 and the job doesn't record one. */
  readonly encoding?: string | undefined;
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

const HASH = /^(?:0x)?([0-9a-f]{64})$/i;

const ACCEPTS: OptionNames<CertificateAccepts> = {
  chainId: true,
  market: true,
  rules: true,
  program: true,
  settings: true,
  args: true,
  table: true,
  encoding: true,
  engine: true,
  requester: true,
  draw: true,
  notBefore: true,
  providers: true,
  origins: true,
};

/**
 * Validates the reader's own options, so that a mistake there isn't blamed on the certificate or the chain. They may
 * come from untyped JavaScript or an HTML attribute.
 *
 * @param names The call's options.
 * @throws FatalError `ACCEPTS_INVALID`.
 */
export function validateOptions(
  call: string,
  names: object,
  options: {
    readonly accepts: CertificateAccepts;
    readonly rpc?: readonly string[] | undefined;
    readonly originRpc?: unknown;
    readonly again?: unknown;
    readonly knownProviders?: readonly Address[] | undefined;
  },
): void {
  checkArguments(call, { options: [options, names], accepts: [options?.accepts, ACCEPTS] }, "ACCEPTS_INVALID");

  const { accepts, again, rpc = [], originRpc = [], knownProviders = [] } = options ?? {};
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
  if (!["undefined", "boolean", "function"].includes(typeof again)) refuse("again is neither a boolean nor a runner");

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
  if (!["undefined", "string"].includes(typeof accepts.encoding)) refuse("encoding isn't a name");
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
}

/**
 * Parses the recipes that a reader requires.
 *
 * @throws FatalError `ACCEPTS_INVALID`.
 */
export function parseRequiredOrigins({ origins }: CertificateAccepts): readonly OriginRecipe[] | undefined {
  try {
    return origins?.map(parseOriginRecipe);
  } catch (cause) {
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed. ${(cause as Error).message}`, { cause });
  }
}
