import { findQuorateError, lightRpcTransport, quorumReadWith, withTimeout } from "@quorate/chain/internal";
import { checkArguments, FatalError, isQuorateError, type OptionNames, withJson } from "@quorate/core/internal";
import { type Address, type Client, createClient, isAddressEqual } from "viem";
import type { StatementInput } from "./build-statement.ts";
import { checkTransaction } from "./check-transaction.ts";
import { describeStatement } from "./describe.ts";
import { verifierAbi } from "./internal/abi.ts";
import {
  checkAccepts,
  type ExpectedStatement,
  type SignedChallenge,
  type VerifyReceiptParameters,
} from "./internal/accepts.ts";
import { toJson } from "./internal/json.ts";
import { readContract } from "./internal/read-contract.ts";
import { isByName, resolveExpected } from "./internal/resolve-expected.ts";
import { type IdentityDocument, personOf } from "./person.ts";
import { personLike } from "./person-like.ts";
import {
  challengeMessage,
  parseReceipt,
  queryOfReceipt,
  type Receipt,
  receiptToJson,
  verifyReceipt,
} from "./receipt.ts";
import {
  type CheckVerdict,
  judgeReceipt,
  type ReceiptFacts,
  type ReceiptJudgment,
  type TransactionState,
  type ValidFacts,
} from "./verdict.ts";
import { type KnownVerifiers, parseVerificationKey, type VerificationKeys } from "./verifiers.ts";
import { refusalWords, signalWords } from "./words.ts";

/** A relying party's acceptance criteria. */
export type AcceptedReceipts = {
  readonly chainId: number;
  /** The trusted query market. */
  readonly market: Address;
  /** The trusted data providers. */
  readonly providers: readonly Address[];
  /** Code hashes of the trusted verifiers, by circuit. */
  readonly verifiers: KnownVerifiers;
  /**
   * The required statement, for any date. If omitted, no receipt is accepted. Pass `"anything"` if you'll read it
   * yourself.
   */
  readonly statement?: ExpectedStatement | "anything" | undefined;
  /**
   * `personOf` of the identity document that you saw. If omitted, no receipt is accepted. Pass `"anybody"` if it
   * doesn't matter.
   */
  readonly person?: bigint | "anybody" | undefined;
  /** Maximum age of the statement's date, in seconds. Default: 30 days. */
  readonly maxAgeS?: number | undefined;
  /** The phrase from `drawChallenge`, with the asker's signature of `challengeMessage`. */
  readonly challenge?: SignedChallenge | undefined;
  /**
   * A trusted setup's verification keys, as published or from `parseVerificationKey`. The development keys are built
   * in.
   */
  readonly verificationKeys?: VerificationKeys | Readonly<Record<string, object>> | undefined;
  /** Accepts test keys beyond a local chain, although anyone can forge their proofs. Default: false. */
  readonly testKeys?: boolean | undefined;
};

/** Options of {@link checkReceipt}. */
export type CheckReceiptOptions = {
  readonly accepts: AcceptedReceipts;
  /**
   * RPC endpoints in order of preference. If there are several, two must agree. Without an endpoint or a client, the
   * chain isn't read and nothing is accepted.
   */
  readonly rpc?: readonly string[] | undefined;
  /** A chain client to use instead of `rpc`. It can't be passed to a worker. */
  readonly client?: Client | undefined;
  /** Called as each step finishes. */
  readonly onStep?: ((step: CheckStep) => void) | undefined;
  /** The current time in Unix seconds. Default: the system clock. */
  readonly now?: number | undefined;
  /** Cancels the check. */
  readonly signal?: AbortSignal | undefined;
};

/** {@link CheckReceiptOptions}, which may also have the question as it was asked, and the person's ID details. */
export type CheckReceiptInput = Omit<CheckReceiptOptions, "accepts"> & {
  readonly accepts: Omit<AcceptedReceipts, "statement" | "person"> & {
    /** Such as `{ attribute: "annual income", atLeast: "100000 USD" }`. A value needs its unit. */
    readonly statement?: AcceptedReceipts["statement"] | StatementInput;
    /** ID details also match in other spellings, as with `personLike`. */
    readonly person?: AcceptedReceipts["person"] | `${bigint}` | IdentityDocument;
  };
};

/**
 * A step of a check: `here` runs offline, `chain` reads the chain, `verifier` calls the verifier contract, and
 * `provider` checks trust. `expected` comes last if no statement or person was specified.
 */
export type CheckStepId = "here" | "chain" | "verifier" | "provider" | "expected";

/** A finished step of a check. */
export type CheckStep = {
  readonly id: CheckStepId;
  /** `unknown`: the chain didn't respond. `skipped`: an earlier step failed, or there is no chain. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** A stable error code. */
  readonly code?: string | undefined;
  readonly title: string;
  /** A plain-language explanation. */
  readonly words: string;
};

/** A public signal of the proof, explained. */
export type ExplainedSignal = {
  readonly name: "cipher" | "nullifier" | "root" | "query";
  readonly value: bigint;
  readonly title: string;
  readonly meaning: string;
};

/** The result of checking a receipt. */
export type CheckedReceipt = {
  readonly verdict: CheckVerdict;
  /** Accepted, and the answer is yes: the one thing to act on. */
  readonly isYes: boolean;
  /** Undefined if the input isn't a receipt. */
  readonly receipt?: Receipt | undefined;
  /** The question in words, if it can be described. */
  readonly statement?: string | undefined;
  /** The claimed answer. Rely on it only if the verdict is `accepted`. Undefined for `refused` and `unknown`. */
  readonly answer?: boolean | undefined;
  /** Whether the asker signed the challenge. */
  readonly askerPresent: boolean;
  /** When the data was published and superseded (0 if current), in Unix seconds. Only set if the chain was read. */
  readonly root?: { readonly publishedAt: number; readonly supersededAt: number } | undefined;
  /**
   * False if only one RPC endpoint was given, since it alone could deceive you. Undefined without a chain, or with
   * `client`.
   */
  readonly confirmed?: boolean | undefined;
  /**
   * Whether the chain confirmed the receipt's `transaction`. It's `unchecked` if the hash is wrong, or the endpoints
   * have pruned it. Undefined if the receipt has none, or is refused offline.
   */
  readonly transaction?: TransactionState | undefined;
  readonly steps: readonly CheckStep[];
  readonly signals: readonly ExplainedSignal[];
};

/** What {@link checkReceipt} returns. */
export type JudgedReceipt = CheckedReceipt & {
  /** The first thing to show. It names everything that isn't known. */
  readonly sentence: string;
  /** The answer in words: "Yes" or "No" only when accepted, otherwise as a claim. Undefined when `answer` is. */
  readonly answerSentence: string | undefined;
  /** For `judgeReceipt`, if you compare the ID details later. */
  readonly facts: ReceiptFacts;
};

/** The timeout per RPC request, and for all of them together. */
const TIMEOUT_MS = 15_000;
const TOTAL_TIMEOUT_MS = 60_000;

/**
 * Checks a receipt for a relying party: first offline, then against the chain, then with the verifier contract.
 * Problems with the receipt are reported in the steps, never thrown. Invalid options are thrown.
 *
 * @param given - The receipt: JSON text, or parsed.
 * @param options - What is accepted, and where the chain is read.
 * @example
 * ```ts
 * const accepts = { chainId, market, providers, verifiers, statement, person };
 * const checked = await checkReceipt(await file.text(), { accepts, rpc: ["https://…"] });
 * if (checked.isYes) openTheDoor();
 * ```
 * @throws FatalError `ACCEPTS_INVALID`, which names the invalid option; the signal's reason.
 */
export async function checkReceipt(given: unknown, options: CheckReceiptInput): Promise<JudgedReceipt> {
  const { accepts, rpc, now } = checkSettings(options);
  const steps: CheckStep[] = [];
  const add = (step: CheckStep): void => {
    steps.push(step);
    options.onStep?.(step);
  };
  const skip = (id: CheckStepId, words: string): void => add({ id, state: "skipped", title: titles[id], words });

  let receipt: Receipt;
  try {
    receipt = parseReceipt(given);
  } catch (error) {
    add(refusal("here", error));
    for (const id of ["chain", "verifier", "provider"] as const) skip(id, "Not checked, because there's no receipt.");
    return { ...judge({ refusal: "RECEIPT_INVALID" }), askerPresent: false, steps, signals: [] };
  }
  const signals = explainSignals(receipt);
  const common = {
    receipt: withJson(receipt, receiptToJson),
    statement: attempt(() => describeStatement(receipt.statement)),
    signals,
  };

  const { signal = new AbortController().signal } = options;
  const client =
    options.client ??
    (rpc === undefined || rpc.length === 0
      ? undefined
      : createClient({ transport: lightRpcTransport(rpc, { getSignal: () => options.signal }) }));
  const isTrusted = accepts.providers.some((provider) => isAddressEqual(provider, receipt.provider));
  // Trust is a separate step, since a proof's validity doesn't depend on whom you trust.
  const { maxAgeS, challenge, ...accepted } = accepts;
  const { person } = options.accepts;
  let parameters: VerifyReceiptParameters = {
    ...accepted,
    providers: [receipt.provider],
    person: isDocument(person) ? personLike(person, receipt) : accepts.person,
    maxAge: maxAgeS,
    now,
  };

  let askerPresent = false;
  let facts: ValidFacts;
  try {
    const question = options.accepts.statement;
    if (isByName(question)) {
      parameters = { ...parameters, statement: resolveExpected(question, receipt.statement, accepts.providers) };
    }

    // A smart account's signature can only be verified on chain.
    const shown = await verifyReceipt(receipt, client === undefined ? { ...parameters, challenge } : parameters);
    facts = shown.facts;
    askerPresent = client === undefined && challenge !== undefined;
    add(passed("here", "The proof is valid, the key decrypts the answer, and both belong to exactly this question."));
  } catch (error) {
    const step = refusal("here", error);
    add(step);
    for (const id of ["chain", "verifier", "provider"] as const)
      skip(id, "Not checked, because the receipt was already refused.");
    return { ...common, ...judge({ refusal: step.code ?? "" }), askerPresent, steps };
  }

  let root: CheckedReceipt["root"];
  let confirmed: boolean | undefined;
  let { transaction } = facts;
  if (client === undefined) {
    skip("chain", "The chain was not asked whether the provider published this data and gave this answer.");
    skip("verifier", "The chain was not asked.");
  } else {
    try {
      const anchor = (reader: Client): ReturnType<typeof verifyReceipt> =>
        verifyReceipt(receipt, { ...parameters, client: reader, challenge });
      if (options.client !== undefined) {
        ({ root, askerPresent } = await withTimeout(TOTAL_TIMEOUT_MS, signal, () => anchor(client)));
      } else {
        const { value, sure } = await withTimeout(TOTAL_TIMEOUT_MS, signal, () =>
          quorumReadWith(client, createClient, anchor),
        );
        ({ root, askerPresent } = value);
        confirmed = sure;
      }
      add(describeChainStep(confirmed, rpc));
    } catch (error) {
      signal.throwIfAborted();
      add(refusal("chain", error));
    }

    if (steps.at(-1)?.state === "passed") {
      const agreement = confirmed ? 2 : 1;
      add(await callVerifier(client, receipt, agreement, signal));
      transaction = await checkTransaction(client, receipt, agreement, signal);
    } else skip("verifier", "Not checked, because the chain hasn't confirmed the rest.");
  }

  if (isTrusted) add(passed("provider", "You trust the data provider that it names."));
  else add(refusal("provider", new FatalError("RECEIPT_PROVIDER", "This isn't a provider you accept.")));

  const missing = (["statement", "person"] as const).filter((name) => accepts[name] === undefined);
  if (missing.length > 0) {
    const names = missing.join(" and ");
    skip(
      "expected",
      `You didn't say which ${names} you expect, so any other receipt would do as well. Name it in "accepts".`,
    );
  }

  const found = addChainFacts(
    { ...facts, isProviderTrusted: isTrusted, ...(transaction && { transaction }) },
    steps,
    confirmed,
  );
  return { ...common, ...judge(found, common.statement), askerPresent, root, confirmed, transaction, steps };
}

/** The step for a chain that agrees with the receipt. Of several endpoints, one isn't enough. */
function describeChainStep(confirmed: boolean | undefined, rpc: readonly string[] | undefined): CheckStep {
  if (confirmed === false && new Set(rpc).size > 1) return oneEndpointAnswered;

  const caveat = confirmed === false ? " Only one RPC endpoint says so. Ask a second one if a lot depends on it." : "";
  return passed(
    "chain",
    "The chain has this answer to this question, paid for and from data that the provider has " +
      `published and not revoked.${caveat}`,
  );
}

function judge(facts: ReceiptFacts, statement?: string): ReceiptJudgment & { readonly facts: ReceiptFacts } {
  return { ...judgeReceipt(facts, statement), facts };
}

function addChainFacts(facts: ValidFacts, steps: readonly CheckStep[], confirmed: boolean | undefined): ReceiptFacts {
  const problem = steps.find(({ id, state }) => (id === "chain" || id === "verifier") && state !== "passed");
  if (problem === undefined) return { ...facts, chain: confirmed === false ? "one-endpoint" : "confirmed" };
  if (problem.state === "refused") return { refusal: problem.code ?? "" };
  return problem.state === "unknown" ? { chain: "unknown" } : { ...facts, chain: "not-asked" };
}

const OPTIONS: OptionNames<CheckReceiptOptions> = {
  accepts: true,
  rpc: true,
  client: true,
  onStep: true,
  now: true,
  signal: true,
};

const ACCEPTS: OptionNames<AcceptedReceipts> = {
  chainId: true,
  market: true,
  providers: true,
  verifiers: true,
  statement: true,
  person: true,
  maxAgeS: true,
  challenge: true,
  verificationKeys: true,
  testKeys: "boolean",
};

const CHALLENGE: OptionNames<SignedChallenge> = { text: true, signature: true, party: true, back: true };

/** Validates the options first, so that a mistake in them isn't blamed on the receipt. */
function checkSettings(options: CheckReceiptInput): Pick<CheckReceiptOptions, "rpc"> & {
  readonly accepts: AcceptedReceipts & { readonly verificationKeys: VerificationKeys | undefined };
  readonly now: number;
} {
  const { rpc, now = Math.floor(Date.now() / 1_000) } = options ?? {};
  const given = (options?.accepts ?? {}) as AcceptedReceipts;
  const places = {
    options: [options, OPTIONS],
    accepts: [given, ACCEPTS],
    challenge: [given.challenge, CHALLENGE],
  } as const;
  checkArguments("checkReceipt", places, "ACCEPTS_INVALID");

  const accepts = {
    ...given,
    person: readPerson(given.person),
    verificationKeys: readKeys(given.verificationKeys),
  };

  // A question by name is checked once the receipt has supplied its definition.
  const statement = isByName(given.statement) ? undefined : given.statement;
  checkAccepts({ ...accepts, statement, maxAge: given.maxAgeS, now });

  const { location } = globalThis as { readonly location?: { readonly href: string } };
  const isUrl = (text: unknown): boolean => {
    try {
      return /^https?:$/.test(new URL(text as string, location?.href).protocol);
    } catch {
      return false;
    }
  };
  if (rpc !== undefined && !(Array.isArray(rpc) && rpc.every(isUrl))) {
    throw new FatalError("ACCEPTS_INVALID", "What you accept is malformed: rpc isn't a list of URLs.");
  }
  return { accepts, rpc, now };
}

function isDocument(person: unknown): person is IdentityDocument {
  return typeof person === "object" && person !== null && "name" in person;
}

function readPerson(person: AcceptedReceipts["person"] | IdentityDocument): AcceptedReceipts["person"] {
  try {
    return isDocument(person) ? personOf(person) : person;
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed: person: ${cause.message}`, { cause });
  }
}

function readKeys(keys: AcceptedReceipts["verificationKeys"]): VerificationKeys | undefined {
  if (typeof keys !== "object" || keys === null) return keys;
  const isPublished = (key: unknown): boolean => typeof key === "object" && key !== null && "vk_alpha_1" in key;
  try {
    const read = Object.entries(keys).map(([name, key]) => [name, isPublished(key) ? parseVerificationKey(key) : key]);
    return Object.fromEntries(read) as VerificationKeys;
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed: verificationKeys: ${cause.message}`, {
      cause,
    });
  }
}

const titles: Readonly<Record<CheckStepId, string>> = {
  here: "Computed here",
  chain: "Compared with the chain",
  verifier: "Checked by the verifier on chain",
  provider: "Who vouches for it",
  expected: "What you expect",
};

function passed(id: CheckStepId, words: string): CheckStep {
  return { id, state: "passed", title: titles[id], words };
}

/** Error codes about the receipt itself. Any other error means that the chain didn't respond. */
const OWN_CODES = /^(RECEIPT_|STATEMENT_|VALUE_|FIELD_|RANDOM_|SUBJECT_KEY_|DATASET_INVALID|ANSWER_UNREADABLE)/;

function refusal(id: CheckStepId, error: unknown): CheckStep {
  if (isQuorateError(error) && OWN_CODES.test(error.code)) {
    const { title, meaning } = refusalWords(error.code);
    return { id, state: "refused", code: error.code, title, words: `${meaning} ${error.message}` };
  }
  if (findQuorateError(error)?.code === "NODE_OF_OTHER_CHAIN") {
    return {
      id,
      state: "unknown",
      code: "NODE_OF_OTHER_CHAIN",
      title: "The RPC endpoint is on another chain",
      words: (error as Error).message,
    };
  }
  return unanswered(id, error);
}

const oneEndpointAnswered: CheckStep = {
  id: "chain",
  state: "unknown",
  code: "NODES_SILENT",
  title: "Only one RPC endpoint answered",
  words: "You named several, so that none of them can deceive you alone. Try again, or add another one.",
};

function unanswered(id: CheckStepId, error?: unknown): CheckStep {
  if (findQuorateError(error)?.code === "NODES_DISAGREE") {
    return {
      id,
      state: "unknown",
      code: "NODES_DISAGREE",
      title: "The RPC endpoints contradict each other",
      words: "One of them is wrong, so nothing can be said about this part. Compare with another one.",
    };
  }
  return {
    id,
    state: "unknown",
    code: "CHAIN_UNREACHABLE",
    title: "The chain did not answer",
    words: "Nothing can be said about this part now. Try again, or use another RPC endpoint.",
  };
}

async function callVerifier(
  client: Client,
  receipt: Receipt,
  agreement: number,
  signal: AbortSignal,
): Promise<CheckStep> {
  const [a0, a1, b00, b01, b10, b11, c0, c1] = receipt.proof;
  const { cipher, nullifier, root, verifier } = receipt;
  try {
    const question = {
      address: verifier,
      abi: verifierAbi,
      functionName: "verifyProof",
      args: [
        [a0, a1],
        [
          [b00, b01],
          [b10, b11],
        ],
        [c0, c1],
        [cipher, nullifier, root, queryOfReceipt(receipt)],
      ],
    } as const;
    // Asked in turn, an endpoint that hangs would use up the time of the others.
    const { value: holds } = await withTimeout(TIMEOUT_MS, signal, () =>
      quorumReadWith(client, createClient, (reader) => readContract(reader, question), { agreement }),
    );
    if (holds) return passed("verifier", "The contract that checked the provider's answer accepts this exact proof.");
    const { title, meaning } = refusalWords("VERIFIER_SAYS_NO");
    return { id: "verifier", state: "refused", code: "VERIFIER_SAYS_NO", title, words: meaning };
  } catch {
    signal.throwIfAborted();
    return unanswered("verifier");
  }
}

function explainSignals(receipt: Receipt): readonly ExplainedSignal[] {
  const { cipher, nullifier, root } = receipt;
  const query = attempt(() => queryOfReceipt(receipt));
  return [
    { name: "cipher" as const, value: cipher },
    { name: "nullifier" as const, value: nullifier },
    { name: "root" as const, value: root },
    ...(query === undefined ? [] : [{ name: "query" as const, value: query }]),
  ].map((signal) => withJson({ ...signal, ...signalWords[signal.name] }, toJson));
}

function attempt<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}

/**
 * Returns the EIP-191 message that an asker signs to show that a receipt is their own.
 *
 * @param receipt From {@link checkReceipt}.
 * @param text The relying party's fresh challenge.
 */
export function challengeFor(receipt: unknown, text: string): string {
  return challengeMessage(receipt, text);
}
