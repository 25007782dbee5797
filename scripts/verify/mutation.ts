// Mutation testing for the contracts. The results are in docs/security/mutation.md.
import { createHash } from "node:crypto";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { prettyJson } from "../lib/check.ts";
import { root } from "../lib/workspace.ts";
import { findMutants, type Mutant, plant } from "./mutants.ts";
import {
  findChangedTests,
  findUnlistedSurvivors,
  findValidKills,
  hashCode,
  type MutationRecord,
} from "./mutation-record.ts";
import { type Figures, runPart } from "./part.ts";
import * as solidity from "./solidity.ts";

const PAGE = "docs/security/mutation.md";
const RECORD = "test/vectors/mutants.json";
/** Size of the deterministic sample. */
const SAMPLE = 600;
/** Mutants per compilation. Many more would overflow the compiler's stack. */
const BATCH = 300;
const MARKETS = [solidity.JOB_MARKET, solidity.QUERY_MARKET];

/** Surviving mutants that are equivalent to the original, with the reason. */
const EQUIVALENT: Readonly<Record<string, readonly string[]>> = {
  "The statement is a no-op that names a parameter for the ABI.": ["JobMarket.announce: (request) → nothing"],
  "The extra memory is overwritten before it is read, or never read.": [
    "JobMarket._delegateToRequests: 0x00 → 0x1 in delegatecall(gas(), code, free, calldatasize(), 0x00, 0x00)",
    "QueryMarket._requireValidProof: 0x20 → 0x21 in staticcall(gas(), verifier, add(data, 0x20), mload(data), 0x00, 0x20)",
    "Panels.termsHash: 0xe0 → 0xe1 in mcopy(add(free, 0x100), add(request, 0x1a0), 0xe0)",
    "Panels.create: 0x20 → 0x21 in add(0x20, shl(6, places))",
  ],
  "The variable already holds this value, the enum's default.": [
    "JobMarket._revealAll: fault = OpeningFault.NoSuchPlace → nothing",
  ],
  "A report's result hash is 0, and a malformed reveal's is never read.": [
    "JobMarket._revealAll: TallyLib.isComputed(class) → true",
  ],
  "The cause is only read if there is a fault.": ["SignedOffers._validateOfferSignature: !isValid → true"],
  "Without bad offers, it writes zero to the zero slot.": [
    "JobRequests._findBadOffers: found → 1 in if found { mstore(bad, found) }",
  ],
  "The revert data is empty, so its offset doesn't matter.": [
    "SignedOffers._decodeRequest: 0x00 → 0x1 in revert(0x00, 0x00)",
  ],
  "That field is only set for answered questions.": [
    "QueryMarket.questionOf: status == QuestionStatus.Answered → true",
  ],
};

/** A mutant and the test that killed it, if any, as `file:contract test`. */
export type Judged = Mutant & { readonly killer?: string | undefined };

const getName = ({ scope, change }: Mutant): string => `${scope}: ${change}`;
const getHash = (text: string): string => createHash("sha256").update(text).digest("hex");

/**
 * Runs tests against each mutant of a batch until one fails, starting with those that killed it before or killed a
 * neighbor. `mayNotice` says whether a test contract can be affected by a file.
 */
export async function judge<M extends Judged>(
  artifacts: solidity.Artifacts,
  mutants: readonly M[],
  mayNotice: (suite: string, file: string) => boolean = () => true,
): Promise<readonly (M & Judged)[]> {
  const fails = async (on: number, pattern: string, isWanted: (suite: string) => boolean) => {
    const blockCoinbase = new Uint8Array(20);
    new DataView(blockCoinbase.buffer).setUint32(16, on);
    // Enough gas for the largest job and every handler, but an infinite loop soon runs out.
    const config = { blockCoinbase, gasLimit: 120_000_000n, fuzz: { runs: 64 } };
    const outcomes = await solidity.runTests(artifacts, isWanted, pattern, config);
    return outcomes.flatMap(({ suite, test, failure }) => (failure === undefined ? [] : [`${suite} ${test}`]))[0];
  };
  // Invariants are skipped: they take a minute, and a specific test should catch the mutant.
  const patterns = ["^test_", "^testFuzz_"];
  for (const pattern of patterns) {
    const failed = await fails(0, pattern, () => true);
    if (failed !== undefined) throw new Error(`without any mutant ${failed} fails`);
  }

  // The test contracts that killed most recently come first.
  let suites = new Set([...artifacts.keys()].filter((name) => name.includes(".t.sol:")));
  const killers = new Map<string, string>();
  const judged: (M & Judged)[] = [];
  for (const [index, mutant] of mutants.entries()) {
    const { scope, file, line } = mutant;
    let killer: string | undefined;
    for (const hint of new Set([mutant.killer, killers.get(scope), killers.get(file)])) {
      const [suite, test] = hint?.split(" ") ?? [];
      if (suite !== undefined) killer ??= await fails(index + 1, `^${test}\\(`, (name) => name === suite);
    }
    const candidates = [...suites].filter((suite) => mayNotice(suite, file));
    for (const pattern of patterns) {
      for (const suite of candidates) killer ??= await fails(index + 1, pattern, (name) => name === suite);
    }

    if (killer !== undefined) suites = new Set([killer.replace(/ .*/, ""), ...suites]);
    if (killer !== undefined && !killer.endsWith(" setUp")) for (const at of [scope, file]) killers.set(at, killer);
    console.error(`${file}:${line} ${getName(mutant)}: ${killer ?? "SURVIVES"}`);
    judged.push({ ...mutant, killer });
  }
  return judged;
}

/** Compiles mutants together, splitting the batch on stack overflow. Throws if one doesn't compile even by itself. */
function build<M extends Mutant>(
  contracts: readonly string[],
  plantThem: (mutants: readonly Mutant[]) => solidity.Sources,
  mutants: readonly M[],
): readonly [readonly M[], solidity.Artifacts][] {
  try {
    return [[mutants, solidity.compile(contracts, plantThem(mutants), { enabled: true, runs: 200 })]];
  } catch (error) {
    if (mutants.length === 1) throw new Error(`the mutant ${mutants.map(getName)} doesn't compile: ${error}`);

    const half = mutants.length >> 1;
    return [mutants.slice(0, half), mutants.slice(half)].flatMap((part) => build(contracts, plantThem, part));
  }
}

/** Plants mutants in batches and judges each. `drawn` is the part of `found` to plant. */
export async function plantAndJudge<M extends Judged>(plan: {
  readonly contracts: readonly string[];
  readonly sources: solidity.Sources;
  readonly files: readonly string[];
  readonly found: readonly M[];
  readonly drawn: readonly M[];
  readonly artifacts: solidity.Artifacts;
  readonly mayNotice?: (suite: string, file: string) => boolean;
}): Promise<readonly (M & Judged)[]> {
  const { contracts, sources, files, found, drawn, artifacts, mayNotice } = plan;
  const judged: (M & Judged)[] = [];
  for (let at = 0; at < drawn.length; at += BATCH) {
    // In source order, so that outer switches wrap inner ones.
    const batch = new Set(drawn.slice(at, at + BATCH));
    const inOrder = found.filter((mutant) => batch.has(mutant));
    for (const [part, planted] of build(contracts, (some) => plant(sources, files, some), inOrder)) {
      judged.push(...(await judge(new Map([...artifacts, ...planted]), part, mayNotice)));
    }
  }
  return judged;
}

/**
 * Counts the mutants that a test noticed. A survivor fails unless `equivalent` names it, and so do too many survivors.
 */
export function countKills(
  judged: readonly Judged[],
  equivalent: Readonly<Record<string, readonly string[]>>,
): Figures {
  const known = new Set(Object.values(equivalent).flat());
  const survivors = judged.filter(({ killer }) => killer === undefined);
  const unknown = survivors.filter((mutant) => !known.has(getName(mutant)));
  for (const mutant of unknown)
    console.error(`${mutant.file}:${mutant.line} survives without a reason: ${getName(mutant)}`);
  const killed = judged.length - survivors.length;
  return { mutants: judged.length, killed, failed: unknown.length + (killed < 0.95 * judged.length ? 1 : 0) };
}

/** The markets' files. `contract.ts` plants every mutant of the draw registry and of orders. */
const mutatedFiles = (): readonly string[] =>
  globSync("contracts/{,base/,types/}*.sol", {
    cwd: root,
    exclude: ["**/{DrawRegistry,MarketDirectory}.sol", "**/*Order*.sol"],
  }).sort();
const read = (file: string): string => readFileSync(join(root, file), "utf8");

const readRecord = (): MutationRecord => JSON.parse(read(RECORD));
const hashMarkets = (): string => hashCode(MARKETS.map(solidity.getFile));

/** Gives each mutant an ID that doesn't depend on its line, and its killer on record. */
function identify(mutants: readonly Mutant[], record: MutationRecord): readonly (Judged & { readonly id: string })[] {
  const counts = new Map<string, number>();
  return mutants.map((mutant) => {
    const name = getName(mutant);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);

    const id = count === 1 ? name : `${name} (${count})`;
    return { ...mutant, id, killer: record.killers[id] ?? undefined };
  });
}

function renderPage(found: number, judged: readonly Judged[]): string {
  const survivors = judged.filter(({ killer }) => killer === undefined);
  const reasons = Object.entries(EQUIVALENT).flatMap(([reason, names]) => {
    const equivalent = survivors.filter((mutant) => names.includes(getName(mutant)));
    return equivalent.map(
      (mutant, index) => `${index === 0 ? `- ${reason}\n` : ""}  - \`${mutant.file}\`, \`${getName(mutant)}\``,
    );
  });
  return `<!-- Written by node scripts/verify/mutation.ts. Do not edit. -->
# Mutation testing

A mutant is a contract with one injected bug, which a failing test kills.
\`scripts/verify/mutants.ts\` generates ${found} mutants of the two markets: \`JobMarket\`, \`JobRequests\`,
\`QueryMarket\`, and what they import from \`contracts/base\` and \`contracts/types\`. ${judged.length} of them, a fixed
random sample, ran against the Solidity unit, attack and fuzz tests.

**${judged.length - survivors.length} of ${judged.length} are killed.
${survivors.length} survive, all equivalent to the original.**

[The record](../../${RECORD}) names the test that killed each mutant. \`npm run test:full\` fails once the
markets or one of those tests change, including whatever the test imports or deploys. \`node scripts/verify/mutation.ts\`
then reruns the affected mutants and the survivors.

These figures don't cover the other contracts. \`scripts/verify/contract.ts\` is a separate run, of every mutant of one
contract. \`npm run verify:contracts\` includes it for \`JobOrders\`, \`OrderConsumer\` and \`MarketDirectory\`. For \`DrawRegistry\`,
\`BatchAuction\`, \`ResultPayout\` or \`RewardDistributor\`, add \`-- --contract NAME\`. The remaining examples and the
generated verifiers aren't mutated.

## Survivors

${reasons.join("\n")}
`;
}

async function run(isRepeat: boolean): Promise<Figures> {
  // Hash the sources before the run, not after.
  const code = hashMarkets();
  const testFiles = globSync("test/contracts/**/*.t.sol", { cwd: root }).sort();
  const testHashes = testFiles.map((file) => [file, hashCode([file])] as const);
  const record = readRecord();
  const kept = isRepeat ? new Map() : findValidKills(record, code);

  const files = mutatedFiles();
  const [jobs, queries] = MARKETS.map((market) => solidity.readSources([solidity.getFile(market)]));
  const sources = new Map([...(jobs ?? []), ...(queries ?? [])]);
  const found = identify(findMutants(sources, files), record);
  const sample = found.toSorted((a, b) => (getHash(getName(a)) < getHash(getName(b)) ? -1 : 1)).slice(0, SAMPLE);
  const drawn = sample.filter(({ id }) => !kept.has(id));

  // Query tests can't catch job mutants, and vice versa.
  const mayNotice = (suite: string, file: string): boolean =>
    (/Query|MortgageDesk/.test(suite) ? queries : jobs)?.has(file) === true;
  const artifacts = solidity.loadArtifacts();
  const fresh = await plantAndJudge({ contracts: MARKETS, sources, files, found, drawn, artifacts, mayNotice });
  const judged = [...sample.filter(({ id }) => kept.has(id)), ...fresh].sort((a, b) => (a.id < b.id ? -1 : 1));

  // Record the kills even if a new mutant survives, so that the next run only repeats the survivors.
  const killers = Object.fromEntries(judged.map(({ id, killer }) => [id, killer ?? null]));
  const tests = testHashes.filter(([file]) => judged.some(({ killer }) => killer?.startsWith(`${file}:`)));
  writeFileSync(join(root, RECORD), prettyJson({ code, tests: Object.fromEntries(tests), killers }));

  const figures = countKills(judged, EQUIVALENT);
  if (figures.failed === 0) writeFileSync(join(root, PAGE), renderPage(found.length, judged));
  return figures;
}

function check(): readonly string[] {
  const record = readRecord();
  const changed = record.code === hashMarkets() ? findChangedTests(record) : ["the markets' code"];
  const remedy = "Run: npx hardhat build && node scripts/verify/mutation.ts";
  return [
    ...changed.map((what) => `${what} or a dependency changed since ${PAGE} was written. ${remedy}`),
    ...findUnlistedSurvivors(record, read(PAGE)).map((name) => `${name} survives, but isn't in ${PAGE}. ${remedy}`),
  ];
}

await runPart(import.meta.url, {
  about: `Injects ${SAMPLE} bugs into the markets, one at a time, and runs the Solidity tests against each. A survivor fails the
run, unless EQUIVALENT explains it. Writes ${PAGE}; --check runs nothing and tells whether that is current.
Kills on record are kept while their tests are unchanged, except with --again. Needs a current build.`,
  least: { mutants: SAMPLE },
  pieces: (isRepeat) => [
    { name: "mutants", sources: ["test/contracts", "scripts/verify/mutants.ts"], run: () => run(isRepeat) },
  ],
  check,
});
