import { quorumRead } from "@quorate/chain/internal";
import { type Address, FatalError, type Hex, RetryableError } from "@quorate/core/internal";
import type { Receipt, Statement } from "@quorate/proofs/internal";
import { numberToHex } from "viem";
import { openPublicClient } from "../chain/rpc-clients.ts";
import { openMarket } from "../directory/market.ts";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { requireGreen } from "../framework/require-green.ts";
import { readJsonFile } from "../input/json-file.ts";
import { parseAddress, parseDuration } from "../input/units.ts";
import { isLocal, type Network } from "../state/config.ts";
import { describePerson } from "./describe-person.ts";
import { loadQueries } from "./queries.ts";
import { type IdentityOptions, parseIdentityDocument } from "./statement-options.ts";

/** The parts of a network that verifying a receipt needs. */
type TrustedMarket = Pick<Network, "chainId" | "rpc" | "agreement" | "verifiers" | "verificationKeys">;

type VerifyOptions = IdentityOptions & {
  readonly as?: string;
  readonly provider: readonly string[];
  readonly expect?: string;
  readonly maxAge: string;
  readonly challenge?: string;
  readonly signature?: string;
  readonly market?: string;
  readonly rpc?: readonly string[];
  readonly offline?: boolean;
  readonly acceptTestKeys?: boolean;
};

/** Verifies someone else's receipt against the market that the user trusts. */
export async function verify(context: Context, file: string, options: VerifyOptions): Promise<void> {
  const { output } = context;
  const { proofs, sdk } = await loadQueries();
  const receipt = readJsonFile(file, "receipt", proofs.parseReceipt);
  const identity = parseIdentityDocument(options);
  requireSignedChallenge(options);
  const chinese = receipt.spelling && (await import("@quorate/proofs/internal/chinese"));

  const { network, market } = await resolveTrustedMarket(context, receipt, options);
  // Without a network file, only the built-in verifiers are known.
  const { verifiers = proofs.developmentVerifiers } = network;
  const accepted = {
    market,
    chainId: network.chainId,
    providers: options.provider.map((text) => parseAddress(text, "--provider")),
    ...sdk.getTrustedProofs({ ...network, verifiers }),
    testKeys: options.acceptTestKeys,
    statement:
      options.expect === undefined
        ? undefined
        : await expectedStatement(options.expect, receipt, options.provider, proofs),
    person:
      identity === undefined ? undefined : proofs.personLike(identity, receipt, { romanize: chinese?.romanizeChinese }),
    maxAge: parseDuration(options.maxAge, "--max-age"),
    challenge:
      options.challenge === undefined
        ? undefined
        : { text: options.challenge, signature: options.signature as Hex, party: options.as },
    now: Math.floor(Date.now() / 1_000),
  };

  const { agreement = isLocal(network) ? 1 : 2 } = network;
  const chain = options.offline === true ? undefined : await openPublicClient(network, context);
  const { value: verified, sure } =
    chain === undefined
      ? { value: await proofs.verifyReceipt(receipt, accepted), sure: false }
      : await quorumRead(chain, (client) => proofs.verifyReceipt(receipt, { ...accepted, client }), { agreement });

  // An attacker who controls one endpoint may also be able to block the others.
  const couldBeConfirmed = new Set(network.rpc).size >= agreement;
  if (verified.anchored && !sure && couldBeConfirmed) {
    throw new RetryableError(
      "NODES_SILENT",
      `${proofs.judgeReceipt({ chain: "unknown" }).sentence} Too few of your RPC endpoints answered. ` +
        "Try again, or add another one.",
    );
  }

  const { ok, answer, anchored, askerPresent, root } = verified;
  const { checkTransaction } = await import("@quorate/receipt-check/internal");
  const transaction =
    chain === undefined
      ? verified.facts.transaction
      : await checkTransaction(chain, receipt, sure ? agreement : 1, context.signal);
  const facts = { ...verified.facts, transaction, ...(anchored && !sure && { chain: "one-endpoint" as const }) };
  const { verdict, isYes, sentence } = proofs.judgeReceipt(facts);
  const words = proofs.describeReceipt(receipt, facts, askerPresent);
  const challenge =
    options.as === undefined || options.signature !== undefined
      ? undefined
      : proofs.drawChallenge(options.as, accepted.now);

  const lines = [words];
  if (verdict === "accepted") lines.unshift(isYes ? "True" : "False");
  if (identity !== undefined && anchored) lines.push(`It's about ${describePerson(identity)}.`);
  if (challenge !== undefined)
    lines.push(`Have the asker sign this, then add --challenge and --signature: ${challenge}`);
  else if (!askerPresent) lines.push("To check that they asked it themselves, add --as YOUR_NAME.");

  output.result(
    {
      ok,
      verdict,
      isYes,
      sentence,
      answer,
      anchored,
      confirmed: sure,
      transaction,
      keyRisk: facts.keyRisk,
      askerPresent,
      words,
      query: numberToHex(verified.query, { size: 32 }),
      root,
      challenge,
    },
    lines,
  );
  requireGreen(verdict, proofs.hasCaveats(facts));
}

function requireSignedChallenge(options: VerifyOptions): void {
  if ((options.challenge === undefined) !== (options.signature === undefined)) {
    throw new FatalError("USAGE_CHALLENGE", "--challenge and --signature go together. Give both or neither.");
  }
  if (options.signature !== undefined && !/^0x([0-9a-fA-F]{2})+$/.test(options.signature)) {
    throw new FatalError(
      "USAGE_CHALLENGE",
      "--signature is not hex. Copy what quorate query receipt --challenge printed.",
    );
  }
}

/** The trusted market and its RPC endpoints, from the network or, if none is configured, from the options. */
async function resolveTrustedMarket(
  context: Context,
  { chainId, market: named }: Receipt,
  { market, rpc = [], offline }: VerifyOptions,
): Promise<{ readonly network: TrustedMarket; readonly market: Address }> {
  const isConfigured = Object.keys(context.config.networks).length > 0;
  if (market === undefined && rpc.length === 0 && (isConfigured || context.options.network !== undefined))
    return { network: (await openMarket(context)).network, market: requireQueryMarket(context) };
  const trusted = market === undefined ? undefined : parseAddress(market, "--market");
  // Offline, only the proof is checked, whichever market it was for.
  if (offline === true) return { network: { chainId, rpc }, market: trusted ?? named };
  if (trusted !== undefined && rpc.length > 0) return { network: { chainId, rpc }, market: trusted };
  throw new FatalError(
    "CONFIG_NO_NETWORK",
    `The receipt is from chain ${chainId}. Name the query market that you trust, and two RPC endpoints of the chain: ` +
      "--market 0x… --rpc URL URL. Or check the proof alone: --offline",
  );
}

/** Reads a statement, or a request or receipt that contains one. Its date is ignored, so the file doesn't need one. */
async function expectedStatement(
  file: string,
  shown: Receipt,
  providers: readonly string[],
  proofs: typeof import("@quorate/proofs/internal"),
): Promise<Statement> {
  const { isByName, resolveExpected } = await import("@quorate/receipt-check/internal/questions");
  return readJsonFile(file, "statement", (json) => {
    if (typeof json !== "object" || json === null) return proofs.parseStatement(json);
    if ("proof" in json && proofs.parseReceipt(json).nullifier === shown.nullifier) {
      throw new FatalError(
        "USAGE_EXPECT",
        "--expect is the receipt you're checking, so it would match whatever it says. " +
          "Name your own request, or write the statement you expect.",
      );
    }
    const { statement = json } = json as { readonly statement?: object };
    const isComparison = isByName(statement) && !("kind" in statement);
    if (isComparison) return resolveExpected(statement, shown.statement, providers);

    const expected: Readonly<Record<string, unknown>> = { ...statement, asOf: 0 };
    if (typeof (expected.attribute ?? expected.scorecard) !== "string") return proofs.parseStatement(expected);
    throw new FatalError(
      "STATEMENT_INVALID",
      "A name alone doesn't say the unit, so a receipt can't be held against it. " +
        "Give the whole definition, or a request or receipt of the same query.",
    );
  });
}
