// Whatever a release certified or announced keeps its verdict. Change a line of released-verdicts.jsonl only for a
// correction that docs/upgrading.md lists.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { drawRegistryAbi } from "@quorate/abi";
import { encodePackage, withDataNote } from "@quorate/core/internal";
import { findRuntime, type Runtime } from "@quorate/runtimes/internal";
import { encodeCertificate, parseCertificate } from "@quorate/sdk";
import { hashRules } from "@quorate/sdk/certificates";
import { readAnnouncement } from "@quorate/sdk/internal";
import {
  checkLink,
  findReward,
  openLink,
  openRewardLink,
  parseLinkFile,
  RESULT_REGISTRY,
} from "@quorate/sdk/internal/links";
import { loadProgram, type ProgramSource } from "@quorate/sdk/node";
import { testAddress } from "@quorate/testkit";
import { concat, getAbiItem, pad, sha256, toFunctionSelector } from "viem";
import { fetchAnnouncement } from "../../../packages/sdk/src/verify/read/read-link.ts";
import { packagePlainScript } from "../../support/plain-script.ts";
import { unpackForTest } from "../../support/released.ts";
import { checkSample, createLinkClient } from "./check-sample.ts";
import { released } from "./samples.ts";

/**
 * `verdicts` has what the reader requires, from least to most, and then a word for each of the sample's views. For a
 * table those are the data, the original table too, and hidden data. For others, the certificate shows everything, the
 * program, and the result.
 */
type Expected = [release: string, organizer: "honest" | "dishonest", name: string, verdicts: Record<string, string>];

const expected: readonly Expected[] = readFileSync(
  new URL("../../vectors/released-verdicts.jsonl", import.meta.url),
  "utf8",
)
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line));

test("every sample has its verdicts", () => {
  assert.deepEqual(
    expected.map(([release, , name]) => [release, name]),
    released.samples.map(({ release, name }) => [release, name]),
  );
});

for (const [index, [release, organizer, name, verdicts]] of expected.entries())
  test(`${release}, ${organizer}: ${name}`, async () => {
    const sample = released.samples[index] ?? assert.fail();
    const found = await checkSample(sample);
    assert.deepEqual(found, verdicts);
    if (organizer === "honest") return;

    // No correction excuses this: the reader who requires the most, and has the original table if there is one.
    const withTable = sample.views.findIndex(({ table }) => table !== undefined);
    const strictest = Object.values(found).at(-1)?.split(" ");
    assert.match(strictest?.[Math.max(withTable, 0)] ?? "", /^(missing\+)?(amber|refused|incomparable)$/);
  });

test("a certificate's link holds the same certificate as its file", () => {
  for (const { release, file, link } of released.certificateLinks)
    assert.deepEqual(JSON.parse(encodeCertificate(parseCertificate(link))), JSON.parse(file), release);
});

test("a published announcement still gives its rules hash", () => {
  for (const { text, rules } of released.announcements)
    assert.partialDeepStrictEqual(readAnnouncement(text), { rules }, text);
});

test("the link's file that b11844bdd saved on a real market has its rules and its result", async (t) => {
  const file = "requester/work/election.link.json";
  const source = parseLinkFile(readFileSync(join(unpackForTest(t, "b11844bdd", file), file), "utf8"));

  // That chain is gone, so its record of the result is put back.
  const record = [sha256(source.blocks?.[1] ?? assert.fail()), pad("0x01"), pad("0x01"), pad("0x01")];
  const commitments = toFunctionSelector(getAbiItem({ abi: drawRegistryAbi, name: "commitments" }));
  const calls = { [RESULT_REGISTRY.toLowerCase()]: { [commitments]: concat(record) } };
  const { relays, client } = createLinkClient({ calls, logs: [] });
  const { announcement } = await fetchAnnouncement(relays, source);
  const { chainId, market, requester } = announcement;
  assert.partialDeepStrictEqual(announcement, { name: "Sample board 2027", program: { name: "stv", version: "1.2" } });

  const opened = await openLink({ relays, client: { ...client, chainId, market } }, source);
  const { results } = await checkLink(opened, { accepts: { chainId, market }, again: true });
  assert.partialDeepStrictEqual(results[0], {
    verdict: "unanchored",
    certificate: { request: { requester } },
    steps: [{ id: "again", state: "passed" }],
  });
});

test("a rewards link shows its list only if that gives the contract's root", async () => {
  const [honest, swapped] = await Promise.all(
    released.rewardLinks.map(({ linkFile, chain }) => openRewardLink(createLinkClient(chain), parseLinkFile(linkFile))),
  );
  assert.equal(swapped?.active?.state, "missing");

  assert.ok(honest?.active?.state === "found");
  assert.partialDeepStrictEqual(await findReward(honest.active.list, testAddress(0x11)), {
    amount: 60_000_000n,
    root: honest.contract.root,
  });
});

const getRuntime = (name: string): Runtime => findRuntime(name) ?? assert.fail(name);
const sqlite = getRuntime("sqlite");

/** The scripts that get another package today, with the interpreters that 0.6.0 gave them. */
const EARLIER_SCRIPTS: Readonly<Record<string, Runtime | undefined>> = {
  "a script": undefined,
  "a script with arguments": undefined,
  "a script that opens a name with spaces": undefined,
  "a Python script": getRuntime("python"),
  "a Python 3.13 script": getRuntime("python-3.13"),
  "a pandas script": getRuntime("python-pandas"),
  "an SQL script": { ...sqlite, ...sqlite.earlier?.[0], program: "sqlite-3.40.1.wasm" },
};

const EARLIER_VERSIONS: Readonly<Record<string, string>> = { totals: "totals@1.2", stv: "stv@1.1" };

/** Says what 0.6.0 implied: a program's version, and which filters are public. It took these samples' for private. */
function toToday(source: ProgramSource): ProgramSource {
  const program = EARLIER_VERSIONS[source.program] ?? source.program;
  const { mapping, columns = {}, where = {}, ...options } = source.table ?? {};
  const typed = Object.entries(where).map(([column, values]) => [column, { keep: [values].flat() }] as const);
  const filters = typeof mapping === "object" ? Object.entries(mapping.where ?? {}) : typed;
  if (filters.length === 0) return { ...source, program };

  const isPublic = Object.keys(source.files ?? {}).length === 0;
  const stated = Object.fromEntries(filters.map(([column, filter]) => [column, { public: isPublic, ...filter }]));
  const rest = typeof mapping === "object" ? mapping : ({ version: 1, columns, ignore: [] } as const);
  return { ...source, program, table: { ...options, mapping: { ...rest, where: stated } } };
}

// Readers require the rules hash, and orders and distributors pin the package. Of those scripts, the package that a
// certificate holds has to give the announced hash.
for (const { name, source, rules, packageHash } of released.calls)
  test(`keeps the hashes of 0.6.0: ${name}`, async () => {
    const pkg = Object.hasOwn(EARLIER_SCRIPTS, name)
      ? await packagePlainScript(source, EARLIER_SCRIPTS[name])
      : await loadProgram(toToday(source), { rehearse: true });
    assert.equal(hashRules(pkg).hash, rules);
    if (packageHash !== undefined) assert.equal(sha256(encodePackage(withDataNote(pkg, undefined))), packageHash);
  });
