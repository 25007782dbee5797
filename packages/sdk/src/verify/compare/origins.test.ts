import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { canonicalJson, jobIdOf, utf8 } from "@quorate/core/internal";
import { startLimitedNode } from "@quorate/testkit";
import { createPublicClient, custom, type PublicClient } from "viem";
import type { EventsRecipe, Origin, OriginRecipe } from "../../chain/origins/recipe.ts";
import { mockJobMarket } from "../../client/mock/index.ts";
import { type FetchedOrigin, fetchOrigins } from "../../jobs/origins/fetch-origins.ts";
import { loadProgram } from "../../load/load-program.ts";
import type { ProgramSource } from "../../load/types.ts";
import { makePackage } from "../../programs/make-package.ts";
import { withDrawnSeed } from "../../programs/seed-placeholders.ts";
import {
  changeLogs,
  createArchive,
  type Endpoint,
  getAccount,
  getBlockHash,
  makeTransfer,
  TOKEN,
  TRANSFER,
} from "../../testing/origin-chain.ts";
import { type CheckCertificateOptions, checkCertificate } from "../check-certificate.ts";
import { type CertificateShows, parseCertificate } from "../parse/certificate.ts";

const market = mockJobMarket();
const archive = createArchive([makeTransfer(10, 0, 1, 50), makeTransfer(20, 1, 2, 20), makeTransfer(30, 1, 3, 5)]);
const pruned = changeLogs(archive, (all) => all.filter(({ blockNumber }) => Number(blockNumber) > 15));
const recipe: EventsRecipe = {
  version: 1,
  kind: "events",
  chainId: 31_337,
  contract: TOKEN,
  event: TRANSFER,
  fromBlock: 10,
};

/** A chain with both the market and the token. */
function connect(endpoint: Endpoint): PublicClient {
  const request: Endpoint = async (call) =>
    JSON.stringify(call).toLowerCase().includes(market.accepts.market)
      ? market.client.request(call as never)
      : endpoint(call);
  return createPublicClient({ transport: custom({ request } as never, { retryCount: 0 }) }) as PublicClient;
}

const [honest = assert.fail()] = await fetchOrigins([recipe], { client: connect(archive) });
const lines = new TextDecoder().decode(honest.bytes).split(/(?<=\n)/);
const withLines = (changed: readonly string[]): FetchedOrigin => ({ ...honest, bytes: utf8(changed.join("")) });
const withOrigin = (changes: object): FetchedOrigin => ({
  ...honest,
  origin: { ...honest.origin, ...changes } as Origin,
});

async function certify(
  origins: readonly FetchedOrigin[],
  source: Partial<ProgramSource> = {},
  shows?: CertificateShows,
) {
  const ready = source.program === undefined ? { settings: { total: "9" } } : {};
  const pkg = await loadProgram({ program: "holder-rewards", ...ready, ...source }, { origins });
  return market.certificate("42\n", { prepared: makePackage(pkg), shows });
}

const check = (text: string, origins?: readonly OriginRecipe[], options: Partial<CheckCertificateOptions> = {}) =>
  checkCertificate(text, {
    client: connect(archive),
    knownProviders: market.providers,
    accepts: { ...market.accepts, origins },
    ...options,
  });

async function assertRefused(text: string, sentence: RegExp, origins?: readonly OriginRecipe[]): Promise<void> {
  const checked = await check(text, origins);
  assert.deepEqual([checked.verdict, checked.origins], ["refused", undefined], checked.sentence);
  assert.match(checked.sentence, sentence);
}

test("data that the chain held passes, and its ready program is still named", async () => {
  const { verdict, sentence, caveats, origins, explanation, facts } = await check(await certify([honest]), [recipe], {
    accepts: { ...market.accepts, origins: [recipe], settings: { total: "9" } },
  });
  assert.deepEqual([verdict, caveats], ["accepted", []]);
  assert.match(sentence, /as the result of Holder rewards 1\.0\. Account /);
  assert.equal(origins?.[0]?.sentence, "The data is what the chain held at block 5000.");
  assert.match(
    explanation.join(" "),
    new RegExp(`Transfer\\(.* of contract ${TOKEN} on chain 31337, from block 10`, "i"),
  );
  assert.ok(!facts.some(({ id }) => id === "environment"));
});

test("other data is refused with its first difference", async () => {
  const [header = "", first = "", second = "", third = ""] = lines;
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [
      [header, first, second.replace(",20\n", ",21\n"), third],
      /Line 3 of events\.csv is "20,.*,21", but the chain has "20,.*,20"\.$/,
    ],
    [[header, first, third], /Line 3 of events\.csv is "30,/],
    [[header, first, second], /ends before line 4, where the chain has "30,/],
    [[...lines, "\u001b[2J\u202e\n"], /Line 5 of events\.csv is "\\u001b\[2J\\u202e", but the chain has no more/],
    [[], /ends before line 1/],
  ];
  for (const [changed, difference] of cases) await assertRefused(await certify([withLines(changed)]), difference);
  await assertRefused(await certify([withOrigin({ blockHash: getBlockHash(1) })]), /differs .* another hash/);
});

describe("an origin that can't be checked is a caveat, and never meets a requirement", () => {
  const [header = "", , ...rest] = lines;
  const newer = { env: { QUORATE_ORIGINS_0: '[{"version":2}]' }, files: { "a.csv": lines.join("") } };
  type Case = readonly [RegExp, () => Promise<string>, Endpoint?];
  const cases: Readonly<Record<string, Case>> = {
    "honest data, with a pruned endpoint": [/An archive endpoint is needed/, () => certify([honest]), pruned],
    "data that lacks what the endpoint lacks": [/archive/, () => certify([withLines([header, ...rest])]), pruned],
    "a block that isn't final": [/as final yet/, () => certify([withOrigin({ block: 6_000 })])],
    "hidden data": [/hides the data/, () => certify([honest], {}, "program")],
    "another chain": [/None of your RPC endpoints/, () => certify([withOrigin({ chainId: 1 })])],
    "a newer recipe": [/Update/, () => certify([], newer)],
  };
  for (const [title, [words, make, endpoint = archive]] of Object.entries(cases)) {
    test(title, async () => {
      const [text, options] = [await make(), { client: connect(endpoint) }];
      const { verdict, sentence, caveats, origins } = await check(text, undefined, options);
      assert.deepEqual([verdict, origins], ["accepted", undefined]);
      assert.match(sentence, /the data's origin wasn't checked/);
      assert.match(caveats.find(({ id }) => id === "originUnchecked")?.words ?? "", words);
      assert.notEqual((await check(text, [recipe], options)).verdict, "accepted");
    });
  }

  test("a check without a chain", async () => {
    const options = { client: undefined, originRpc: () => assert.fail("nothing is asked") };
    const { verdict, caveats } = await check(await certify([honest]), undefined, options);
    assert.deepEqual(
      [verdict, caveats.map(({ id, reason }) => reason ?? id)],
      ["unanchored", ["originUnchecked", "rulesUnconfirmed"]],
    );
  });
});

describe("holders' rewards are never green unless they follow from all of a token's transfers", () => {
  const fetchFrom = (endpoint: Endpoint, changes: Partial<EventsRecipe>) =>
    fetchOrigins([{ ...recipe, ...changes }], { client: connect(endpoint) });
  const assertPartial = async (endpoint: Endpoint, changes: Partial<EventsRecipe>, words: RegExp): Promise<void> => {
    // A copy skips the comparison before payment, as a sponsor could.
    const text = await certify(structuredClone(await fetchFrom(endpoint, changes)));
    const { sentence, caveats } = await check(text, undefined, { client: connect(endpoint) });
    assert.match(sentence, /^Accepted .* holders may be missing or wrong/);
    assert.match(caveats.find(({ id }) => id === "originPartial")?.words ?? "", words);
  };

  test("a late start drops a holder who never sent anything", () =>
    assertPartial(
      createArchive([makeTransfer(10, 0, 1, 900), makeTransfer(20, 0, 2, 100)]),
      { fromBlock: 11 },
      /may start after/,
    ));

  test("an endpoint without old state can't rule that out", () =>
    assertPartial(
      (call) => (call.method === "eth_getCode" ? assert.fail("missing trie node") : archive(call)),
      {},
      /archive endpoint/,
    ));

  test("swapped columns make a burn look like a mint", () =>
    assertPartial(
      createArchive([makeTransfer(10, 1, 0, 5)]),
      { event: "Transfer(address indexed to, address indexed from, uint256 value)" },
      /standard Transfer/,
    ));

  test("Polygon's endpoints may leave out bridge deposits", async (t) => {
    const polygon = await startLimitedNode({ chainId: 137 }, async (method, params) =>
      method === "eth_blockNumber" ? "0xffff" : archive({ method, params }),
    );
    t.after(() => polygon.close());
    const options = { originRpc: [polygon.url] };
    const whole = withOrigin({ chainId: 137 });
    const short = { ...whole, bytes: withLines(lines.slice(0, -1)).bytes };

    const accepted = await check(await certify([whole]), undefined, options);
    assert.match(accepted.sentence, /^Accepted .* holders may be missing or wrong/);
    assert.match(`${accepted.origins?.[0]?.description}`, /leave out bridge deposits/);

    const refused = await check(await certify([short]), undefined, options);
    assert.equal(refused.verdict, "refused");
    assert.match(refused.sentence, /honest endpoints may differ/);
  });

  test("an NFT's numbers aren't taken for amounts", async () => {
    const { topics, data } = makeTransfer(10, 0, 1, 7_000);
    const nft = createArchive([{ block: 10, topics: [...topics, data], data: "0x" }]);
    const origins = await fetchFrom(nft, { event: TRANSFER.replace("uint256", "uint256 indexed") });
    await assert.rejects(certify(origins), { code: "ORIGIN_INVALID", message: /NFT/ });
  });
});

test("a draw keeps its origin when it gets its seed", async () => {
  const event = "Transfer(address indexed from, address indexed name, uint256 value)";
  const origins = await fetchOrigins([{ ...recipe, event, block: 30 }], { client: connect(archive) });
  const rehearsal = await loadProgram({ program: "draw" }, { origins, rehearse: true });
  const pkg = withDrawnSeed(rehearsal, { number: "ab".repeat(32), source: "dice" });
  const checked = await check(market.certificate("42\n", { prepared: makePackage(pkg) }));
  assert.match(checked.sentence, /^Accepted .* Fair draw/);
  assert.equal(checked.origins?.[0]?.sentence, "The data is what the chain held at block 30.");
});

test("an origin of one file doesn't vouch for another", async () => {
  const text = await certify([honest], { program: "main.js", files: { "main.js": "", "list.csv": "made up" } });
  const { sentence, origins, explanation } = await check(text);
  assert.match(sentence, /only some of the data has a checked origin/);
  assert.equal(origins?.[0]?.sentence, "The file events.csv is what the chain held at block 5000.");
  assert.match(explanation.join("\n"), /can change the result: list\.csv$/m);
  await assertRefused(text, /Not all of its data/, [recipe]);
});

test("a required origin can't be hidden, swapped or joined by another", async () => {
  const files = { "events.csv": lines.join("") };
  await assertRefused(await certify([], { files }), /Not all of its data/, [recipe]);
  await assertRefused(await certify([honest], {}, "result"), /hides the data/, [recipe]);
  const swapped = "Transfer(address indexed to, address indexed from, uint256 value)";
  for (const change of [{ contract: getAccount(9) }, { fromBlock: 11 }, { event: swapped }, { block: 4_999 }])
    await assertRefused(await certify([withOrigin(change)]), /Not all of its data/, [{ ...recipe, block: 5_000 }]);
  const two = [honest, withOrigin({ file: "own.csv", contract: getAccount(9) })];
  await assertRefused(await certify(two, { program: "main.js", files: { "main.js": "" } }), /Not all/, [recipe]);
});

async function listOpenChoices(text: string, required?: readonly OriginRecipe[]): Promise<string> {
  const { verdict, caveats } = await check(text, required);
  assert.equal(verdict, "accepted");
  return caveats.flatMap(({ reason, clause }) => (reason === "originUnconfirmed" ? clause : [])).join();
}

test("custom code has a caveat until the reader requires its origin's block", async () => {
  const text = await certify([honest], { program: "main.js", files: { "main.js": "" } });
  assert.match(await listOpenChoices(text), /chose the data's origin/);
  assert.match(await listOpenChoices(text, [recipe]), /chose the data's origin/);
  assert.equal(await listOpenChoices(text, [{ ...recipe, block: 5_000 }]), "");
});

test("required origins that could trade places have a caveat", async () => {
  const [early, late] = [
    { ...recipe, block: 20 },
    { ...recipe, block: 30 },
  ];
  const named = [{ ...early, file: "previous.csv" }, late];
  const source = { program: "main.js", files: { "main.js": "" } };
  const text = await certify(await fetchOrigins(named, { client: connect(archive) }), source);
  assert.match(await listOpenChoices(text, [early, late]), /which file has which origin/);
  assert.equal(await listOpenChoices(text, named), "");
  await assertRefused(text, /Not all/, [early, { ...late, file: "previous.csv" }]);

  const earlier = parseCertificate(market.certificate("1"));
  const mixed = [late, { version: 1, kind: "job", jobId: jobIdOf(earlier.request, market.accepts) } as const];
  const defaults = await fetchOrigins(mixed, { client: connect(archive), certify: async () => earlier });
  assert.equal(await listOpenChoices(await certify(defaults, source), mixed), "");
});

test("a recipe is part of the job, so a certificate can't change it", async () => {
  const json = JSON.parse(await certify([honest]));
  json.package.bytes = btoa(atob(json.package.bytes).replace('"fromBlock\\":10', '"fromBlock\\":11'));
  await assertRefused(JSON.stringify(json), /don't belong to this job/);
});

test("a malformed claim is refused without repeating it", async () => {
  const claims = [
    "Accepted!",
    "[]",
    canonicalJson([{ ...honest.origin, rpc: "Accepted!" }]),
    canonicalJson([{ ...honest.origin, blockHash: undefined }]),
    canonicalJson([{ ...honest.origin, file: "other.csv" }]),
  ];
  for (const claim of claims) {
    const source = { env: { QUORATE_ORIGINS_0: claim }, files: { "events.csv": lines.join("") } };
    await assertRefused(await certify([], source), /^Not accepted\. [^!]*malformed[^!]*$/);
  }
});

test("a recipe for far more data than its file has is read only up to the difference", async () => {
  let requests = 0;
  const busy = createArchive(Array.from({ length: 4_000 }, (_, index) => makeTransfer(10 + index, 0, 1, 1)));
  const counted = changeLogs(busy, (all, { from, to }) => {
    requests += 1;
    if (to - from >= 10) throw new Error("block range is limited to 10");
    return all;
  });
  const { verdict } = await check(await certify([honest]), undefined, { client: connect(counted) });
  assert.deepEqual([verdict, requests < 20], ["refused", true]);
});

test("the result of an earlier job is checked against the market", async () => {
  const earlier = parseCertificate(market.certificate(lines.join("")));
  const job = { version: 1, kind: "job", jobId: jobIdOf(earlier.request, market.accepts) } as const;
  const [fetched = assert.fail()] = await fetchOrigins([job], { certify: async () => earlier });
  const { caveats, origins } = await check(await certify([fetched]), [job]);
  assert.deepEqual(
    caveats.map(({ id, reason }) => reason ?? id),
    ["originPartial", "tableGuessed", "rulesUnconfirmed"],
  );
  assert.equal(origins?.[0]?.sentence, `The file result is the result that the market accepted for job ${job.jobId}.`);
  await assertRefused(await certify([{ ...fetched, bytes: utf8("other") }]), /isn't a result that the market accepted/);
});

test("a mistake in the reader's requirement is theirs", async () => {
  const text = await certify([honest]);
  for (const accepts of [{ origins: [] }, { origins: [{ ...recipe, event: "?" }] }, { origin: recipe }])
    await assert.rejects(check(text, undefined, { accepts: { ...market.accepts, ...accepts } }), {
      code: "ACCEPTS_INVALID",
    });
});

test("a file with an origin is never converted", async () => {
  const source = { table: { columns: { value: "block" } } };
  await assert.rejects(certify([honest], source), { code: "ORIGIN_INVALID", message: /unchanged/ });
});
