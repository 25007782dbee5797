import { queryMarketAbi } from "@quorate/abi";
import { FatalError, type Hex, QuestionStatus } from "@quorate/core/internal";
import { describeStatement } from "@quorate/proofs/internal";
import { readQuestion } from "@quorate/sdk/internal/actions";
import type { PublicClient } from "viem";
import type { DemoNarrator } from "../demo/brief-narrator.ts";
import { expect, fail } from "../demo/expect.ts";
import { formatGas, formatMoney, shorten } from "../demo/narrator.ts";
import { reconcileMarket } from "../reconcile.ts";
import type { ApplicantEventQueue } from "./actors.ts";
import { checkPrivacy } from "./check-privacy.ts";
import type { MinedTransaction, ObservedQuery, ScenarioEnvironment } from "./observed.ts";
import { getStatement, type QueryOutcome, type QueryScenario, queryScenarios } from "./scenarios.ts";
import type { DataProvider } from "./services.ts";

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
  /** Secrets found in public data, successful guesses, and differences between a yes and a no. */
  readonly leaks: number;
};

const STEP_TIMEOUT_MS = 120_000;

/**
 * Runs every query scenario and checks the chain against the expected outcome. Then searches all public data for leaks.
 *
 * @throws FatalError `EXPECTATION_FAILED`, naming the scenario and the difference; `STORY_TIMEOUT`; `ACTOR_ENDED`
 */
export async function runQueryScenarios(
  services: ScenarioEnvironment,
  narrator: DemoNarrator,
  signal: AbortSignal,
  onFirstEnded: () => void,
): Promise<QueriesSummary> {
  const { client, site } = services;
  const observed: ObservedQuery[] = [];
  for (const [index, scenario] of queryScenarios.entries()) {
    narrator.chapter(`Query ${index + 1} of ${queryScenarios.length}: ${scenario.title}`, scenario.explanation);
    const narrateStep = index === 0 ? narrator.item : narrator.detail;
    const result = await runScenario({ services, scenario, narrator, narrateStep, signal });
    const { outcome, answer } = result;
    expect(outcome === scenario.outcome, scenario.name, `it ended as ${outcome}, expected ${scenario.outcome}`);
    expect(answer === scenario.expected, scenario.name, `the answer is ${answer}, expected ${scenario.expected}`);
    observed.push(result);

    if (index === 0) {
      onFirstEnded();
      await services.enrollOthers();
    }
    await services.clock.allowSkip();
  }

  const unaccounted = await reconcileMarket(client, site);
  expect(unaccounted === 0n, "conservation", `the market's token balance differs from its ledger by ${unaccounted}`);
  const leaks = await checkPrivacy(services, observed, narrator);

  return {
    queries: observed.map(({ scenario, statement, answer, outcome, ask, settled, proveMs }) => ({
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

/** A scenario that is being run. */
type Run = {
  readonly services: ScenarioEnvironment;
  readonly scenario: QueryScenario;
  readonly narrator: DemoNarrator;
  /** Prints a step that every query has. Without `--verbose`, only the first query shows it. */
  readonly narrateStep: DemoNarrator["item"];
  readonly signal: AbortSignal;
};

/** How a query ended. */
type Ending = Omit<ObservedQuery, "scenario" | "statement" | "queryId" | "secret">;

async function runScenario(run: Run): Promise<ObservedQuery> {
  const { services, scenario, narrator, signal } = run;
  const { lender, client } = services;
  const provider = services.providers[scenario.at];
  const ownerSlug = scenario.lentBy ?? scenario.applicant;
  const owner = getApplicant(services, ownerSlug);
  const identity = services.cast[scenario.applicant]?.identity ?? fail(scenario.name, "nobody plays this applicant");
  const [subjectKey] = services.cast[ownerSlug]?.subjectKeys ?? [];
  if (subjectKey === undefined) fail(scenario.name, `${ownerSlug} hasn't enrolled anywhere`);

  const { timestamp } = await client.getBlock();
  const statement = getStatement(scenario.at, Number(timestamp));
  narrator.detail("statement", `${describeStatement(statement)}?`);
  lender.send({ type: "prepare", providerUrl: provider.url, statement, identity, subjectKey, label: scenario.title });
  const { queryId, request, secret } = await lender.until("prepared", STEP_TIMEOUT_MS, signal);
  const prepared = { scenario, statement, queryId, secret };
  narrator.detail("query", `${shorten(queryId)}, about ${identity.name}. The lender asks for consent`);

  const at = { provider: provider.address, url: provider.url };
  owner.send({ type: "consent", at, request, manner: scenario.manner });
  const reply = await owner.until(["consented", "refused"], STEP_TIMEOUT_MS, signal);
  if (reply.words !== undefined) {
    const { record, learns, together, forever } = reply.words;
    for (const text of [record, learns, together, forever]) narrator.detail("review", text);
  }
  if (reply.type === "refused") {
    narrator.item("refused", `${identity.name} declines`);
    await expectUntouched(services, provider, queryId, scenario);
    return { ...prepared, outcome: "RefusedBySubject", answer: null };
  }
  run.narrateStep("consent", "the applicant reviews what the lender would learn, and signs");

  lender.send({ type: "run", queryId, consent: reply.sealed });
  if (!(await waitForQuote(run))) {
    await expectUntouched(services, provider, queryId, scenario);
    return { ...prepared, outcome: "RefusedByProvider", answer: null };
  }

  return { ...prepared, ...(await followPaidQuery(run, provider, queryId)) };
}

/** Returns whether the data provider gives a quote. */
async function waitForQuote({ services, narrator, narrateStep, signal }: Run): Promise<boolean> {
  try {
    const { price, bond } = await services.lender.until("quoted", STEP_TIMEOUT_MS, signal);
    narrateStep("quote", `the data provider asks ${formatMoney(price)}, and offers a bond of ${formatMoney(bond)}`);
    return true;
  } catch (error) {
    if (!(error instanceof FatalError && error.code === "CANNOT_ANSWER")) throw error;
    narrator.item("no quote", "the data provider can't prove an answer, and doesn't say why");
    return false;
  }
}

/** Follows a query from the lender's payment to its answer or refund. */
async function followPaidQuery(run: Run, provider: DataProvider, queryId: Hex): Promise<Ending> {
  const { services, scenario, narrator, signal } = run;
  const { lender, client, clock, site } = services;
  const reader = { public: client, chainId: site.chainId, market: site.market };
  const query = { provider: provider.address, query: BigInt(queryId) };
  const provingTimes = new Map<bigint, number>();
  const stopListening = provider.onProved((id, ms) => provingTimes.set(id, ms));

  try {
    if (scenario.goesSilent) await provider.kill();
    const { transaction } = await lender.until("asked", STEP_TIMEOUT_MS, signal);
    if (scenario.goesSilent) narrator.mishap(`${provider.name} is killed after it quotes`);
    const ask = await readTransaction(client, transaction);
    run.narrateStep("escrow", "the contract holds the lender's payment and the data provider's bond");

    if (scenario.goesSilent) {
      const { deadline } = await readQuestion(reader, query);
      await clock.passDeadline(deadline, signal);
    }

    const end = await lender.until(["answered", "refunded"], STEP_TIMEOUT_MS, signal);
    const settled = await readTransaction(client, end.transaction);
    const { status } = await readQuestion(reader, query);

    if (end.type === "refunded") {
      expect(status === QuestionStatus.Expired, scenario.name, "the query is not expired on chain");
      narrator.item("refunded", "the lender gets its payment back, and the data provider's bond is burned");
      narrator.detail("gas", `${formatGas(ask.gas)} to ask, ${formatGas(settled.gas)} to refund`);
      return { outcome: "Refunded", answer: null, ask, settled };
    }

    expect(status === QuestionStatus.Answered, scenario.name, "the query is not answered on chain");
    const proveMs = provingTimes.get(BigInt(queryId)) ?? fail(scenario.name, "the data provider didn't report a proof");
    const seconds = (proveMs / 1_000).toFixed(1);
    run.narrateStep("proof", "the contract verifies the proof and pays, in one transaction. The answer is encrypted");
    narrator.item("answer", `${end.answer ? "yes" : "no"}, proved in ${seconds} s`);
    const remark = scenario === queryScenarios[0] ? ". The first answer costs more: it fills a new storage slot" : "";
    narrator.detail("gas", `${formatGas(ask.gas)} to ask, ${formatGas(settled.gas)} to answer${remark}`);

    const desk = scenario.actsOnChain ? await actOnChain(run, queryId) : undefined;
    return { outcome: "Answered", answer: end.answer, ask, settled, proveMs, desk };
  } finally {
    stopListening();
    if (scenario.goesSilent && !signal.aborted) {
      await provider.restart();
      narrator.detail("restarted", `${provider.name} is back, with the data it had`);
    }
  }
}

async function actOnChain({ services, scenario, narrator, signal }: Run, queryId: Hex): Promise<readonly Hex[]> {
  const { lender, desk, cast } = services;
  const applicant = cast[scenario.applicant]?.wallet ?? fail(scenario.name, "the applicant has no wallet");
  lender.send({ type: "act", queryId, desk, applicant });
  const { transactions, approved } = await lender.until("acted", STEP_TIMEOUT_MS, signal);
  expect(approved, scenario.name, "the contract did not approve the loan");
  narrator.item("contract", "checks that the answer fits its own query, decrypts it and approves the loan");
  return transactions;
}

/** A query that was never asked leaves no trace on chain. */
async function expectUntouched(
  { client, site }: ScenarioEnvironment,
  provider: DataProvider,
  queryId: Hex,
  scenario: QueryScenario,
): Promise<void> {
  const [status] = await client.readContract({
    address: site.market,
    abi: queryMarketAbi,
    functionName: "questionOf",
    args: [provider.address, BigInt(queryId)],
  });
  expect(status === QuestionStatus.None, scenario.name, "the chain knows of a query that nobody asked");
}

async function readTransaction(client: PublicClient, hash: Hex): Promise<MinedTransaction> {
  const [{ input }, { gasUsed, logs }] = await Promise.all([
    client.getTransaction({ hash }),
    client.getTransactionReceipt({ hash }),
  ]);
  const shape = logs.map(({ topics, data }) => `${topics[0]}/${topics.length}/${data.length}`).join(" ");
  return { hash, gas: Number(gasUsed), input, shape };
}

function getApplicant(services: ScenarioEnvironment, slug: string): ApplicantEventQueue {
  return services.applicants[slug] ?? fail("queries", `no applicant ${slug} runs`);
}
