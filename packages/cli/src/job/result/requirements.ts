import { FatalError } from "@quorate/core";
import { findProgram, settingsOf } from "@quorate/programs/internal";
import type { CertificateAccepts } from "@quorate/sdk";
import { readInput } from "@quorate/sdk/internal/node";
import { parseAddress } from "../../input/units.ts";
import { type OriginOptions, readRecipes } from "../request/origins.ts";

/** The flags of `quorate check` that say what the reader requires. */
export type RequirementOptions = OriginOptions & {
  readonly rules?: string;
  readonly table?: string;
  readonly encoding?: string;
  readonly program?: string;
  readonly set?: readonly string[];
  readonly arg?: readonly string[];
  readonly engine?: string;
  readonly requester?: string;
  readonly draw?: string;
  readonly notBefore?: string;
  readonly provider?: readonly string[];
  readonly offline?: boolean;
};

const HASH = /^(0x)?[0-9a-f]{64}$/i;

/**
 * Parses the reader's requirements, apart from the market.
 *
 * @throws FatalError `USAGE_CERTIFICATE`
 */
export function parseRequirements(options: RequirementOptions): Omit<CertificateAccepts, "chainId" | "market"> {
  const { rules, program, set, arg, engine, requester, draw, notBefore, provider, offline } = options;
  if (draw !== undefined && requester === undefined)
    throw usage("Any account can use a draw's name. Add --requester to --draw.");
  if (options.encoding !== undefined && options.table === undefined)
    throw usage("--encoding is that of your table. Add --table.");
  if (rules !== undefined && !HASH.test(rules))
    throw usage(`--rules "${rules}" isn't a hash. Copy all 66 characters from the announcement.`);
  if (program !== undefined && findProgram(program) === undefined && !HASH.test(program)) {
    throw usage(
      `--program "${program}" is neither a ready program nor a SHA-256. ` +
        "See quorate program list, or run sha256sum on the program's file.",
    );
  }

  const settings = set && settingsOf(set);
  if (settings !== undefined && Object.keys(settings).length !== set?.length)
    throw usage("--set takes each setting once, as NAME=VALUE.");

  const required = {
    rules,
    table: options.table === undefined ? undefined : readInput(options.table),
    encoding: options.encoding,
    program,
    settings,
    args: arg,
    engine,
    draw,
    notBefore,
    requester: requester === undefined ? undefined : parseAddress(requester, "--requester"),
    providers: provider?.map((address) => parseAddress(address, "--provider")),
    origins: readRecipes(options),
  };
  if (offline === true && Object.values(required).some((value) => value !== undefined))
    throw usage("Requirements such as --rules, --program and --origin need the chain. Leave out --offline.");
  return required;
}

function usage(message: string): FatalError {
  return new FatalError("USAGE_CERTIFICATE", message);
}
