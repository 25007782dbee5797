import { FatalError, type Package } from "@quorate/core";
import { getFunds } from "@quorate/sdk/actions";
import { MAX_LABEL } from "@quorate/sdk/internal";
import { getDefaultWindows, JOB_DEFAULTS, JOB_LIMITS, type JobOptions } from "@quorate/sdk/internal/jobs";
import type { BatchRequest, WithFrontEnd } from "@quorate/sdk/internal/node";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { parseAddress, parseDuration, parseInteger, parsePercent } from "../../input/units.ts";
import type { ProgramOptions } from "../../package/load-package.ts";
import type { OutOptions } from "../result/save-result.ts";
import type { DrawOptions } from "./draw.ts";

export type RequestOptions = ProgramOptions &
  OutOptions &
  DrawOptions & {
    readonly price?: string;
    readonly token?: string;
    readonly bond?: string;
    readonly carrierFee?: string;
    readonly seats: string;
    readonly quorum?: string;
    readonly spares: string;
    readonly shadows: string;
    readonly callout?: string;
    readonly standby: string;
    readonly commitWindow?: string;
    readonly revealWindow?: string;
    readonly offerWindow: string;
    readonly acceptProbation?: boolean;
    readonly welcomeNewcomers?: boolean;
    readonly setVotes?: boolean;
    readonly callback?: string;
    readonly callbackGas?: string;
    readonly via?: string;
    readonly label?: string;
    readonly public?: boolean;
    /** The terms that no flag set, by their names in the SDK. */
    readonly defaultTerms?: readonly string[];
    /** Whether to run the program locally first. Only `job run` does. */
    readonly preview?: boolean;
  };

/** Where the request is published. */
export function parseVia({ via }: Pick<RequestOptions, "via">): "relays" | "chain" | "both" | undefined {
  if (via === undefined || via === "relays" || via === "chain" || via === "both") return via;
  throw new FatalError("USAGE_VIA", `--via ${via} isn't valid. Use relays, chain or both.`);
}

/** The flags for a job's panel, price and deadlines, as members of a request. */
export function parseTerms(
  options: RequestOptions,
  token: Token,
  pkg: Package,
): Omit<WithFrontEnd<BatchRequest>, "program" | "tasks"> {
  const parsed = parseJobOptions(options, token, pkg.manifest.limits.wallTimeMs);
  const { token: _token, carrierFee, commitWindow, revealWindow, ...terms } = parsed;
  const maxPrice = options.price === undefined ? undefined : token.parse(options.price, "--price");

  // The SDK fits the windows that no flag sets.
  return {
    ...terms,
    ...(options.commitWindow !== undefined && { commitWindow }),
    ...(options.revealWindow !== undefined && { revealWindow }),
    maxPrice,
    settlementFee: carrierFee,
    public: options.public,
    label: options.label || undefined,
  };
}

/** Refuses the flags that can be checked without a network or a program. */
export function checkFlags(options: RequestOptions): void {
  parseVia(options);
  parseCallback(options);
  if (options.label !== undefined && options.label.length > MAX_LABEL)
    throw new FatalError("USAGE_LABEL", `--label has ${options.label.length} characters. Write at most ${MAX_LABEL}.`);
}

/**
 * Parses the flags other than `--price` into the SDK's job options.
 *
 * @param wallTimeMs - The program's time limit, which determines the default commit window.
 */
function parseJobOptions(
  options: RequestOptions,
  token: Token,
  wallTimeMs = 0,
): Omit<JobOptions, "priceCeiling"> & Record<"commitWindow" | "revealWindow", number> {
  const count = (name: "seats" | "quorum" | "spares" | "shadows", text: string): number =>
    parseInteger(text, `--${name}`, JOB_LIMITS[name].min, JOB_LIMITS[name].max);
  return {
    token: token.address,
    ...(options.bond === undefined ? {} : { bond: token.parse(options.bond, "--bond") }),
    ...(options.carrierFee === undefined ? {} : { carrierFee: token.parse(options.carrierFee, "--settlement-fee") }),
    seats: count("seats", options.seats),
    ...(options.quorum === undefined ? {} : { quorum: count("quorum", options.quorum) }),
    spares: count("spares", options.spares),
    shadows: count("shadows", options.shadows),
    ...(options.callout !== undefined && {
      calloutBps: parsePercent(options.callout, "--no-result-fee", JOB_LIMITS.calloutBps.max / 100),
    }),
    standbyBps: parsePercent(options.standby, "--standby", JOB_LIMITS.standbyBps.max / 100),
    commitWindow: parseCommitWindow(options, wallTimeMs),
    revealWindow:
      options.revealWindow === undefined
        ? JOB_DEFAULTS.revealWindow
        : parseDuration(options.revealWindow, "--reveal-window"),
    offerWindow: parseDuration(options.offerWindow, "--offer-window"),
    acceptProbation: options.acceptProbation === true,
    ...(options.welcomeNewcomers === true && { welcomeNewcomers: true }),
    ...(options.setVotes === undefined ? {} : { setVotes: options.setVotes }),
    ...parseCallback(options),
  };
}

/** The commit window in seconds: `--commit-window`, or else the SDK's default for this time limit. */
export function parseCommitWindow({ commitWindow }: Pick<RequestOptions, "commitWindow">, wallTimeMs = 0): number {
  if (commitWindow === undefined) return getDefaultWindows(wallTimeMs).commitWindow;
  return parseDuration(commitWindow, "--commit-window");
}

/** What the user can pay with: the balance in the market and the wallet. */
export async function readFunds(context: Context, token: Token): Promise<bigint> {
  const { free, wallet } = await getFunds(await context.reader(), {
    token: token.address,
    account: context.address(),
  });
  return free + wallet;
}

function parseCallback({ callback, callbackGas }: RequestOptions): Pick<JobOptions, "callback" | "callbackGas"> {
  if (callback === undefined) {
    if (callbackGas === undefined) return {};
    throw new FatalError(
      "USAGE_CALLBACK",
      "--callback-gas is given without a contract to call. Name it with --callback, or leave both out.",
    );
  }
  return {
    callback: parseAddress(callback, "--callback"),
    ...(callbackGas === undefined
      ? {}
      : {
          callbackGas: parseInteger(
            callbackGas,
            "--callback-gas",
            JOB_LIMITS.callbackGas.min,
            JOB_LIMITS.callbackGas.max,
          ),
        }),
  };
}
