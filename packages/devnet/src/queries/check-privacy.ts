import { queryMarketAbi } from "@quorate/abi";
import type { Hex } from "@quorate/core/internal";
import { attributeOf, encodeStatement, personOf, type Statement, schemaOf } from "@quorate/proofs/internal";
import type { DemoNarrator } from "../demo/brief-narrator.ts";
import { expect } from "../demo/expect.ts";
import { formatGas } from "../demo/narrator.ts";
import { guess, type Knowledge } from "./guesser.ts";
import type { MinedTransaction, ObservedQuery, ScenarioEnvironment } from "./observed.ts";
import { getIdentityDocument } from "./people.ts";
import { type Canary, findLeaks, readChainBytes, readFolderBytes, splitIntoWords } from "./public-bytes.ts";
import { datasets, getStatement } from "./scenarios.ts";

/** Searches public data for the queries' secrets, tries to guess them, and compares a yes with a no. Counts the leaks. */
export async function checkPrivacy(
  services: ScenarioEnvironment,
  observed: readonly ObservedQuery[],
  narrator: DemoNarrator,
): Promise<number> {
  const { client, site, desk } = services;
  narrator.chapter(
    "Privacy checks",
    "The chain shows who asked which data provider, when, and at what price. It must not show the person, the " +
      "statement, the record or the answer. What the last query told a contract is public on purpose.",
  );

  const { asked, answers } = await readPublicQueries(services, observed);
  narrator.item("on chain", `${asked.length} paid queries, and ${answers.length} encrypted answers`);
  const [sample] = answers;
  if (sample !== undefined) {
    narrator.detail("query hash", toHexWord(sample.query));
    narrator.detail("ciphertext", toHexWord(sample.cipher));
  }

  const deskTransactions = [...observed.flatMap((query) => query.desk ?? []), ...services.deskDeployment];
  const isOnPurpose = ({ where }: { readonly where: string }): boolean =>
    deskTransactions.some((hash) => where.endsWith(hash));
  const all = await readChainBytes(client, site.fromBlock);
  const onChain = all.filter((item) => !isOnPurpose(item));
  const relayed = services.relayFolders.flatMap((folder) => readFolderBytes(folder));

  // Positive control: the threshold and the person were sent to the contract, so the search must find them.
  const canaries = listCanaries(services, observed);
  const disclosed = await findLeaks(all.filter(isOnPurpose), canaries);
  expect(disclosed.length > 0, "leaks", `the search does not find what ${desk} was told`);

  const found = await findLeaks([...onChain, ...relayed], canaries);
  for (const { canary, form, where } of found) narrator.item("LEAK", `${canary} as ${form} in ${where}`);
  narrator.item(
    "searched",
    `${countBytes(onChain)} bytes on chain and ${countBytes(relayed)} at the relays for ${canaries.length} secrets: ` +
      `${found.length} found`,
  );

  const hits = await guess(collectKnowledge(services, observed), splitIntoWords(onChain), answers);
  for (const { what, word } of hits) narrator.item("LEAK", `${what} is guessed: ${word}`);
  narrator.item(
    "guessed",
    `with all ${services.people.length.toLocaleString("en")} people, thresholds and dates known: ${hits.length} hits`,
  );

  const differences = compareYesAndNo(observed, narrator);
  for (const text of differences) narrator.item("LEAK", text);

  return found.length + hits.length + differences.length;
}

function listCanaries(services: ScenarioEnvironment, observed: readonly ObservedQuery[]): readonly Canary[] {
  const canaries: Canary[] = [];
  for (const [slug, { person, identity, subjectKeys }] of Object.entries(services.cast)) {
    canaries.push(
      { name: `income of ${slug}`, value: BigInt(person.income) },
      { name: `debt service of ${slug}`, value: BigInt(person.debtService) },
      { name: `name of ${slug}`, value: person.name },
      { name: `document of ${slug}`, value: person.documentNumber },
      { name: `person of ${slug}`, value: personOf(identity) },
      ...subjectKeys.flatMap(([x, y]) => [
        { name: `subject key of ${slug}`, value: x },
        { name: `subject key of ${slug}`, value: y },
      ]),
    );
  }
  for (const { scenario, statement, secret } of observed) {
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

function collectKnowledge({ cast, people }: ScenarioEnvironment, observed: readonly ObservedQuery[]): Knowledge {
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
    subjects: Object.values(cast).flatMap(({ identity, subjectKeys }) =>
      subjectKeys.map((key) => ({ key, person: personOf(identity) })),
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

/** The chain's events about the scenarios' queries. Users of the web app may have added their own. */
async function readPublicQueries({ client, site }: ScenarioEnvironment, observed: readonly ObservedQuery[]) {
  const filter = {
    address: site.market,
    abi: queryMarketAbi,
    fromBlock: BigInt(site.fromBlock),
    strict: true,
  } as const;
  const asked = await client.getContractEvents({ ...filter, eventName: "QuestionAsked" });
  const answered = await client.getContractEvents({ ...filter, eventName: "QuestionAnswered" });

  const queries = new Set(observed.map(({ queryId }) => BigInt(queryId)));
  return {
    asked: asked.filter(({ args }) => queries.has(args.quote.query)),
    answers: answered.map(({ args }) => args).filter(({ query }) => queries.has(query)),
  };
}

/** Returns on-chain differences between two queries with the same statement but different answers. There must be none. */
function compareYesAndNo(observed: readonly ObservedQuery[], narrator: DemoNarrator): readonly string[] {
  // The very first query writes to fresh storage, which costs more, so a later yes is compared.
  const noIndex = observed.findIndex(({ scenario }) => scenario.name === "income-false");
  const yesIndex = observed.findIndex(({ scenario }) => scenario.name === "contract");
  const [no, yes] = [observed[noIndex], observed[yesIndex]];
  if (!no?.ask || !no.settled || !yes?.ask || !yes.settled) return ["there is no yes and no to compare"];

  const differences = [
    ...compareTransactions("ask", no.ask, yes.ask),
    ...compareTransactions("answer", no.settled, yes.settled),
  ];

  const verdict = differences.length === 0 ? "have the same length, logs and gas" : "differ";
  narrator.item("compared", `the no of query ${noIndex + 1} and the yes of query ${yesIndex + 1} ${verdict}:`);
  narrator.item(
    "",
    `${formatGas(getGasWithoutCalldata(no.settled))} and ${formatGas(getGasWithoutCalldata(yes.settled))} ` +
      "to answer, not counting calldata, whose cost varies at random",
  );
  return differences;
}

function compareTransactions(step: string, left: MinedTransaction, right: MinedTransaction): readonly string[] {
  const differences: string[] = [];
  if (left.input.length !== right.input.length) differences.push(`${step}: inputs differ in length`);
  if (left.shape !== right.shape) differences.push(`${step}: logs differ in shape`);

  const [leftGas, rightGas] = [left, right].map(getGasWithoutCalldata);
  if (leftGas !== rightGas) differences.push(`${step}: ${leftGas} gas against ${rightGas} without calldata`);
  return differences;
}

function getGasWithoutCalldata({ gas, input }: MinedTransaction): number {
  return gas - calldataGas(input);
}

/** Calldata costs 4 gas per zero byte and 16 for others (EIP-2028). The number of zeros is random. */
function calldataGas(input: Hex): number {
  const bytes = input.slice(2).match(/../g) ?? [];
  return bytes.reduce((sum, byte) => sum + (byte === "00" ? 4 : 16), 0);
}

function countBytes(items: readonly { readonly bytes: Uint8Array }[]): string {
  return items.reduce((sum, item) => sum + item.bytes.length, 0).toLocaleString("en");
}

function toHexWord(number: bigint): string {
  return `0x${number.toString(16).padStart(64, "0")}`;
}
