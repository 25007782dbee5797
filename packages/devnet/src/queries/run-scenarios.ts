import { queryMarketAbi } from "@quorate/abi";
import { FatalError, type Hex, QuestionStatus } from "@quorate/core";
import { attributeOf, describeStatement, encodeStatement, personOf, type Statement, schemaOf } from "@quorate/proofs";
import { readQuestion } from "@quorate/sdk";
import type { PublicClient } from "viem";
import { unaccountedMoney } from "../balances.ts";
import type { Narrator } from "../narrator.ts";
import type { ApplicantEventQueue, QueryActors } from "./actors.ts";
import { guess, type Knowledge } from "./guesser.ts";
import { getIdentityDocument } from "./people.ts";
import { type Canary, findLeaks, readChainBytes, readFolderBytes, splitIntoWords } from "./public-bytes.ts";
import { datasets, getStatement, type QueryOutcome, type QueryScenario, queryScenarios } from "./scenarios.ts";
import type { DataProvider, QueryServices } from "./services.ts";

/** One query in the summary. */
export type QuerySummary = {
  readonly name: string;
  readonly statement: string;
  /** Null if there must be no answer. */
  readonly expected: boolean | null;
  readonly answer: boolean | null;
  readonly status: QueryOutcome;
  readonly askGas: number | null;
  readonly answerGas: number | null;
  /** The provider's proving time. */
  readonly proveMs: number | null;
};

/** The outcome of the query scenarios. */
export type QueriesSummary = {
  readonly queries: readonly QuerySummary[];
  /** Secrets found in public data, successful guesses, and differences between twin queries. */
  readonly leaks: number;
};

/** What an observer of the chain sees of a query. */
type Observed = {
  readonly story: QueryScenario;
  readonly statement: Statement;
  readonly queryId: Hex;
  /** The answer key, for the leak search. */
  readonly secret: bigint;
  readonly outcome: QueryOutcome;
  readonly answer: boolean | null;
  readonly ask?: Sent;
  readonly settled?: Sent;
  readonly proveMs?: number;
  readonly desk?: readonly Hex[];
};

/** A mined transaction as everyone sees it. */
type Sent = {
  readonly hash: Hex;
  readonly gas: number;
  readonly input: Hex;
  /** Each log's topics and data length. */
  readonly shape: string;
};

/** The environment that the query scenarios run in. */
type ScenarioEnvironment = QueryServices & QueryActors;

const STEP_TIMEOUT_MS = 120_000;

/**
 * Runs every query scenario and checks the chain against the expected outcome. Then searches all public data for leaks.
 *
 * @throws FatalError `EXPECTATION_FAILED`, naming the scenario and the difference; `STORY_TIMEOUT`; `ACTOR_ENDED`
 */
export async function runQueryScenarios(
  services: ScenarioEnvironment,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<QueriesSummary> {
  const { client, site } = services;
  const observed: Observed[] = [];
  for (const [index, scenario] of queryScenarios.entries()) {
    narrator.chapter(`Question ${index + 1} of ${queryScenarios.length}: ${scenario.title}`, scenario.explanation);
    const result = await runScenario(services, scenario, narrator, signal);
    const { outcome, answer } = result;
    expect(outcome === scenario.outcome, scenario.name, `it ended as ${outcome}, expected ${scenario.outcome}`);
    expect(answer === scenario.expected, scenario.name, `the answer is ${answer}, expected ${scenario.expected}`);
    observed.push(result);
  }
  const unaccounted = await unaccountedMoney(client, site.token, site.fromBlock);
  expect(unaccounted === 0n, "conservation", `all balances together are ${unaccounted} more than was minted`);
  const leaks = await searchLeaks(services, observed, narrator);
  return {
    queries: observed.map(({ story: scenario, statement, answer, outcome, ask, settled, proveMs }) => ({
      name: scenario.name,
      statement: describeStatement(statement),
      expected: scenario.expected,
      answer,
      status: outcome,
      askGas: ask?.gas ?? null,
      answerGas: outcome === "Answered" ? (settled?.gas ?? null) : null,
      proveMs: proveMs ?? null,
    })),
    leaks,
  };
}

async function runScenario(
  services: ScenarioEnvironment,
  scenario: QueryScenario,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<Observed> {
  const { lender, client, site } = services;
  const provider = services.providers[scenario.at];
  const ownerSlug = scenario.lentBy ?? scenario.applicant;
  const owner = getApplicant(services, ownerSlug);
  const { papers } = services.cast[scenario.applicant]?.shown ?? fail(scenario.name, "nobody plays this applicant");
  const { timestamp } = await client.getBlock();
  const statement = getStatement(scenario.at, Number(timestamp));
  narrator.item("statement", `${describeStatement(statement)}?`);

  const at = { provider: provider.address, url: provider.url };
  const [subjectKey] = services.cast[ownerSlug]?.subjectKeys ?? [];
  if (subjectKey === undefined) fail(scenario.name, `${ownerSlug} hasn't enrolled anywhere`);
  lender.send({
    type: "prepare",
    providerUrl: provider.url,
    statement,
    papers,
    subjectKey,
    label: scenario.title,
  });
  const { queryId, request, secret } = await lender.until("prepared", STEP_TIMEOUT_MS, signal);
  const begun = { story: scenario, statement, queryId, secret };
  narrator.item("question", `${short(queryId)}, about ${papers.name}. The lender asks for consent`);

  owner.send({ type: "consent", at, request, manner: scenario.manner });
  const said = await owner.until(["consented", "refused"], STEP_TIMEOUT_MS, signal);
  if (said.words !== undefined) {
    const { record, learns, together, forever } = said.words;
    for (const text of [record, learns, together, forever]) narrator.item("reads", text);
  }
  if (said.type === "refused") {
    narrator.item("refused", `${papers.name} says no`);
    await expectUntouched(services, provider, queryId, scenario);
    return { ...begun, outcome: "RefusedBySubject", answer: null };
  }
  narrator.item("consent", "signed, and encrypted for the provider. The lender passes it on but can't read it");

  lender.send({ type: "run", queryId, consent: said.sealed });
  try {
    const { price, bond } = await lender.until("quoted", STEP_TIMEOUT_MS, signal);
    narrator.item("quote", `price ${money(price)}, bond ${money(bond)}`);
  } catch (error) {
    if (!(error instanceof FatalError && error.code === "CANNOT_ANSWER")) throw error;
    narrator.item("no quote", "the provider only says that it can't answer");
    await expectUntouched(services, provider, queryId, scenario);
    return { ...begun, outcome: "RefusedByProvider", answer: null };
  }

  const proofs = new Map<bigint, number>();
  const stopListening = provider.onProved((query, ms) => proofs.set(query, ms));
  try {
    if (scenario.goesSilent) await provider.kill();
    const { transaction } = await lender.until("asked", STEP_TIMEOUT_MS, signal);
    if (scenario.goesSilent) narrator.mishap(`${provider.name} is shut down`);
    const ask = await readSent(client, transaction);
    narrator.item("asked", `the contract holds the payment and the provider's bond, ${gas(ask.gas)}`);
    const end = await lender.until(["answered", "refunded"], STEP_TIMEOUT_MS, signal);
    const settled = await readSent(client, end.transaction);
    const { status } = await readQuestion(
      { public: client, chainId: site.chainId, market: site.market },
      { provider: provider.address, query: BigInt(queryId) },
    );
    if (end.type === "refunded") {
      expect(status === QuestionStatus.Expired, scenario.name, "the question is not expired on chain");
      narrator.item("refunded", `the lender got its money back and the provider lost its bond, ${gas(settled.gas)}`);
      return { ...begun, outcome: "Refunded", answer: null, ask, settled };
    }
    expect(status === QuestionStatus.Answered, scenario.name, "the question is not answered on chain");
    const proveMs = proofs.get(BigInt(queryId)) ?? fail(scenario.name, "the provider didn't report a proof");
    narrator.item(
      "answered",
      `${end.answer}, proved in ${proveMs} ms, answered and paid in one transaction, ${gas(settled.gas)}`,
    );
    const answered = { ...begun, outcome: "Answered", answer: end.answer, ask, settled, proveMs } as const;
    return scenario.actsOnChain
      ? { ...answered, desk: await actOnChain(services, scenario, queryId, narrator, signal) }
      : answered;
  } finally {
    stopListening();
    if (scenario.goesSilent && !signal.aborted) {
      await provider.restart();
      narrator.mishap(`${provider.name} is back, with the data it had`);
    }
  }
}

async function actOnChain(
  { lender, desk, cast }: ScenarioEnvironment,
  scenario: QueryScenario,
  queryId: Hex,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<readonly Hex[]> {
  const applicant = cast[scenario.applicant]?.wallet ?? fail(scenario.name, "the applicant has no wallet");
  lender.send({ type: "act", queryId, desk, applicant });
  const { transactions, approved } = await lender.until("acted", STEP_TIMEOUT_MS, signal);
  expect(approved, scenario.name, "the contract did not approve the loan");
  narrator.item(
    "contract",
    "rebuilt the question, checked the asker and the verifier, decrypted the answer and approved the loan",
  );
  return transactions;
}

/** A query that was never asked leaves no trace on chain. */
async function expectUntouched(
  { client, site }: ScenarioEnvironment,
  provider: DataProvider,
  queryId: Hex,
  scenario: QueryScenario,
): Promise<void> {
  const { status } = await client
    .readContract({
      address: site.market,
      abi: queryMarketAbi,
      functionName: "questionOf",
      args: [provider.address, BigInt(queryId)],
    })
    .then(([found]) => ({ status: found }));
  expect(status === QuestionStatus.None, scenario.name, "the chain knows of a question that nobody asked");
}

async function readSent(client: PublicClient, hash: Hex): Promise<Sent> {
  const [{ input }, { gasUsed, logs }] = await Promise.all([
    client.getTransaction({ hash }),
    client.getTransactionReceipt({ hash }),
  ]);
  const shape = logs.map(({ topics, data }) => `${topics[0]}/${topics.length}/${data.length}`).join(" ");
  return { hash, gas: Number(gasUsed), input, shape };
}

async function searchLeaks(
  services: ScenarioEnvironment,
  observed: readonly Observed[],
  narrator: Narrator,
): Promise<number> {
  const { client, site, desk } = services;
  narrator.chapter(
    "What the chain saw, and what it didn't",
    "We search every byte of every transaction and log, and everything the relays store, for leaked secrets. " +
      "We skip what the contract was told in the last question, because that's public on purpose.",
  );
  const toDesk = new Set(observed.flatMap((item) => item.desk ?? []).concat(services.deskDeployment));
  const all = await readChainBytes(client, site.fromBlock);
  const isOnPurpose = ({ where }: { readonly where: string }): boolean =>
    [...toDesk].some((hash) => where.endsWith(hash));
  const onChain = all.filter((item) => !isOnPurpose(item));
  const relayed = services.relayFolders.flatMap((folder) => readFolderBytes(folder));

  const canaries = listCanaries(services, observed);
  // Positive control: the threshold and the person were sent to the contract, so the search must find them.
  const told = findLeaks(all.filter(isOnPurpose), canaries);
  expect(told.length > 0, "leaks", `the search does not find what ${desk} was told`);
  const found = findLeaks([...onChain, ...relayed], canaries);
  for (const { canary, form, where } of found) narrator.item("LEAK", `${canary} as ${form} in ${where}`);

  const questions = await publicQuestions(client, site.market, site.fromBlock);
  const hits = guess(collectKnowledge(services, observed), splitIntoWords(onChain), questions);
  for (const { what, word } of hits) narrator.item("LEAK", `${what} is guessed: ${word}`);

  const differences = compareTwins(observed);
  for (const text of differences) narrator.item("LEAK", text);

  const bytes = (items: readonly { readonly bytes: Uint8Array }[]): string =>
    items.reduce((sum, item) => sum + item.bytes.length, 0).toLocaleString("en");
  const sample = questions[0];
  narrator.item("saw", `that the lender asked a provider ${questions.length} times, the prices, and when`);
  if (sample !== undefined) {
    narrator.item("saw", `query  ${toHexWord(sample.query)}`);
    narrator.item("saw", `cipher ${toHexWord(sample.cipher)}`);
  }
  narrator.item("didn't see", "who was asked about, what was asked, what the record says, what the answer is");
  narrator.item(
    "searched",
    `${bytes(onChain)} bytes on chain and ${bytes(relayed)} at the relays for ${canaries.length} secrets: ` +
      `${found.length} found`,
  );
  narrator.item(
    "guessed",
    `with all ${services.people.length.toLocaleString("en")} people, thresholds and dates known: ${hits.length} hits`,
  );
  narrator.item(
    "twins",
    `the answers true and false: ${differences.length === 0 ? "same length, shape and gas" : "differ"}`,
  );
  return found.length + hits.length + differences.length;
}

function listCanaries(services: ScenarioEnvironment, observed: readonly Observed[]): readonly Canary[] {
  const canaries: Canary[] = [];
  for (const [slug, { person, shown, subjectKeys }] of Object.entries(services.cast)) {
    canaries.push(
      { name: `income of ${slug}`, value: BigInt(person.income) },
      { name: `debt service of ${slug}`, value: BigInt(person.debtService) },
      { name: `name of ${slug}`, value: person.name },
      { name: `document of ${slug}`, value: person.documentNumber },
      { name: `person of ${slug}`, value: personOf(shown.papers) },
      ...subjectKeys.flatMap(([x, y]) => [
        { name: `subject key of ${slug}`, value: x },
        { name: `subject key of ${slug}`, value: y },
      ]),
    );
  }
  for (const { story: scenario, statement, secret } of observed) {
    const { topic, params, nullifierTopic } = encodeStatement(statement);
    if (scenario.actsOnChain !== true) canaries.push({ name: `answer key of ${scenario.name}`, value: secret });
    canaries.push(
      { name: `topic of ${scenario.name}`, value: topic },
      { name: `attribute or schema of ${scenario.name}`, value: nullifierTopic },
      { name: `parameters of ${scenario.name}`, value: params },
    );
    if (statement.kind === "attribute" && "value" in statement) {
      canaries.push({ name: "threshold", value: BigInt(statement.value) });
    }
    canaries.push({ name: `answer of ${scenario.name}`, value: `"answer":${scenario.expected}` });
  }
  return canaries;
}

function collectKnowledge({ cast, people }: ScenarioEnvironment, observed: readonly Observed[]): Knowledge {
  const encoded = observed.map(({ statement }) => encodeStatement(statement));
  const dates = observed.map(({ statement }) => statement.asOf);
  const day = 86_400;
  const around = dates.flatMap((date) => [date, date - (date % day)]);
  const thresholds = Array.from({ length: 100 }, (_, step) => step * 2_000).concat(
    observed.flatMap(({ statement }) =>
      statement.kind === "attribute" && "value" in statement ? [Number(statement.value)] : [],
    ),
  );
  const params = [...new Set(around)].flatMap((asOf) =>
    [...new Set(thresholds)].map(
      (value) => encodeStatement({ ...getStatement("payroll", asOf), value: String(value) } as Statement).params,
    ),
  );
  return {
    persons: people.map((person) => personOf(getIdentityDocument(person))),
    subjects: Object.values(cast).flatMap(({ shown, subjectKeys }) =>
      subjectKeys.map((key) => ({ key, person: personOf(shown.papers) })),
    ),
    topics: [
      ...datasets.payroll.attributes.map(attributeOf),
      ...datasets.credit.scorecards.map(schemaOf),
      ...encoded.map(({ topic }) => topic),
    ],
    params: [...encoded.map(({ params: asked }) => asked), ...params],
    values: Object.values(cast).map(({ person }) => BigInt(person.income)),
    metas: [0n],
  };
}

async function publicQuestions(
  client: PublicClient,
  market: Hex,
  fromBlock: number,
): Promise<readonly { readonly query: bigint; readonly cipher: bigint }[]> {
  const events = await client.getContractEvents({
    address: market,
    abi: queryMarketAbi,
    eventName: "QuestionAnswered",
    fromBlock: BigInt(fromBlock),
    toBlock: "latest",
    strict: true,
  });
  return events.map(({ args }) => ({ query: args.query, cipher: args.cipher }));
}

/**
 * Returns on-chain differences between two queries with the same statement but different answers. There must be none.
 */
function compareTwins(observed: readonly Observed[]): readonly string[] {
  const named = (name: string): Observed | undefined => observed.find(({ story: scenario }) => scenario.name === name);
  // The very first query writes to fresh storage, so it has no twin.
  const [no, yes] = [named("income-false"), named("contract")];
  const differences: string[] = [];
  for (const [what, left, right] of [
    ["ask", no?.ask, yes?.ask],
    ["answer", no?.settled, yes?.settled],
  ] as const) {
    if (left === undefined || right === undefined) return [`there are no twins to compare by ${what}`];
    if (left.input.length !== right.input.length) differences.push(`${what}: inputs differ in length`);
    if (left.shape !== right.shape) differences.push(`${what}: logs differ in shape`);
    const [leftGas, rightGas] = [left, right].map((sent) => sent.gas - calldataGas(sent.input));
    if (leftGas !== rightGas) differences.push(`${what}: ${leftGas} gas against ${rightGas} without calldata`);
  }
  return differences;
}

/** Calldata costs 4 gas per zero byte and 16 for others (EIP-2028). The number of zeros is random. */
function calldataGas(input: Hex): number {
  const bytes = input.slice(2).match(/../g) ?? [];
  return bytes.reduce((sum, byte) => sum + (byte === "00" ? 4 : 16), 0);
}

function getApplicant(services: ScenarioEnvironment, slug: string): ApplicantEventQueue {
  return services.applicants[slug] ?? fail("queries", `no applicant ${slug} runs`);
}

function money(amount: bigint): string {
  return `$${(Number(amount) / 1e6).toFixed(2)}`;
}

function gas(used: number): string {
  return `${used.toLocaleString("en")} gas`;
}

function toHexWord(number: bigint): string {
  return `0x${number.toString(16).padStart(64, "0")}`;
}

function short(id: Hex): string {
  return `${id.slice(0, 10)}…${id.slice(-6)}`;
}

function fail(scenario: string, message: string): never {
  throw new FatalError(
    "EXPECTATION_FAILED",
    `${scenario}: ${message}. See the logs of the processes in the market's folder.`,
  );
}

function expect(condition: boolean, scenario: string, message: string): void {
  if (!condition) fail(scenario, message);
}
