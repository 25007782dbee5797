import assert from "node:assert/strict";
import { after, before, describe, type TestContext, test } from "node:test";
import {
  deriveResultKey,
  type Hex,
  hex,
  openingOf,
  type Terms,
  termsOf,
  utf8,
  Verdict,
  type Vote,
} from "@quorate/core/internal";
import {
  type Certificate,
  type CheckCertificateOptions,
  checkCertificate,
  encodeCertificate,
  parseCertificate,
} from "@quorate/sdk";
import { waitForEvidence } from "@quorate/sdk/internal";
import { revealJob } from "@quorate/sdk/internal/actions";
import { certificateLinkPart } from "@quorate/sdk/internal/certificates";
import { memoryRunStore } from "@quorate/sdk/internal/jobs";
import { type JobRecord, makePackage, memoryKeyStore, type Requester } from "@quorate/sdk/internal/steps";
import { assertCode, type NodeRules, startLimitedNode } from "@quorate/testkit";
import { createPublicClient, custom, hexToBytes, http, type PublicClient, toHex } from "viem";
import { buildForgeries } from "../../../packages/sdk/src/testing/forgeries.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { openResultPage } from "../../../packages/sdk/src/testing/result-page.ts";
import { launchChromium } from "../../../scripts/lib/chromium.ts";
import { type Chain, collect, jobOptions, requesterOf, smallPackage, startChain } from "./fixture.ts";
import { getPlace, placed, RESULT, type ScriptedProvider, scriptedProviders } from "./scripted-provider.ts";

const SECRET = "Ada,104250";

type JobOptions = { readonly public?: boolean };

type OpenedJob = { readonly jobId: Hex; readonly record: JobRecord; readonly terms: Terms };

type Call = { readonly method: string; readonly params?: unknown };

describe("a result that others can check", { timeout: 120_000 }, () => {
  let chain: Chain;
  let relays: ReturnType<typeof memoryRelays>;
  let providers: readonly ScriptedProvider[];
  let requester: Requester;
  let everything: Certificate;
  let program: Certificate;
  let another: Certificate;
  let publicJob: Hex;
  const keyStore = memoryKeyStore();

  before(async () => {
    chain = await startChain();
    relays = memoryRelays(chain.domain);
    providers = await scriptedProviders(chain, relays, [2, 3, 4]);
    await chain.mint(chain.account(1).address, 1_000_000_000n);
    const trusted = providers.map(({ address }) => address);
    requester = requesterOf(chain, relays, trusted);
    const jobId = await settledJob([RESULT, RESULT, utf8("43\n")]);
    everything = await requester.certify(jobId, { shows: "everything" });
    program = await requester.certify(jobId, { shows: "program" });
    // The one at fault has no seat any more.
    providers = [...providers.slice(0, 2), ...(await scriptedProviders(chain, relays, [5]))];
    requester = requesterOf(chain, relays, [...trusted, (providers[2] as ScriptedProvider).address], { keyStore });
    publicJob = await settledJob([RESULT, RESULT, RESULT], { public: true });
    another = await requester.certify(publicJob, { shows: "everything" });
  });
  after(() => chain?.stop());

  /** A job that all providers have a seat in. */
  async function openJob(options: JobOptions): Promise<OpenedJob> {
    const { manifest, files } = smallPackage(undefined, { "people.csv": SECRET }).package;
    const { jobId, request } = await requester.requestJob({
      // What anybody may read is shared, too.
      prepared: makePackage({ manifest, files, shared: options.public === true ? ["main.js"] : [] }),
      wishes: jobOptions(chain),
      ...options,
    });
    for (const provider of providers) await provider.offer({ jobId, request });
    await requester.openJob(jobId, await requester.selectOffers(jobId, await collect(requester, jobId, 3)));
    const { record } = await requester.resume(jobId);
    assert.ok(record.selection);
    return { jobId, record, terms: termsOf(request, record.selection.spares, record.selection.offers) };
  }

  /** A job that was settled with these results, and delivered by the first provider. */
  async function settledJob(results: readonly Uint8Array[], options: JobOptions = {}): Promise<Hex> {
    return await settle(await openJob(options), results);
  }

  async function settle({ jobId, record, terms }: OpenedJob, results: readonly Uint8Array[]): Promise<Hex> {
    const votes: [number, Vote][] = [];
    for (const [index, provider] of providers.entries()) {
      const place = getPlace(record, provider.address);
      const vote = provider.vote(jobId, hexToBytes(record.packageKey), results[index] as Uint8Array);
      await provider.commit(terms, place, vote);
      votes.push([place, vote]);
    }
    const openings = votes.map(([place, vote]) => openingOf(place, vote));
    await revealJob(chain.client(6), { jobId, terms, commitments: placed(votes, chain), openings });
    const [first] = providers as [ScriptedProvider];
    await first.deliver({ jobId, request: record.request }, getPlace(record, first.address), RESULT);
    return jobId;
  }

  const check = (given: string | Certificate, options: Partial<CheckCertificateOptions> = {}) =>
    checkCertificate(given, { accepts: chain.domain, rpc: [chain.rpcUrl], ...options });

  test("a third party with an RPC endpoint learns what was accepted, by whom and when, and reproduces the result", async () => {
    const checked = await check(encodeCertificate(everything), { again: true });
    assert.equal(checked.verdict, "accepted");
    assert.match(checked.sentence, /^Accepted by 2 of 3 providers on \d+ \w+ \d{4}, but the program is custom code/);
    assert.deepEqual(
      checked.steps.map(({ id, state }) => [id, state]),
      [
        ["here", "passed"],
        ["chain", "passed"],
        ["again", "passed"],
      ],
    );
    assert.deepEqual(checked.settlement?.providers?.map(({ verdict }) => verdict).sort(), [
      Verdict.Aligned,
      Verdict.Aligned,
      Verdict.Fault,
    ]);
    assert.equal(checked.package?.manifest.program, "main.js");
    assert.deepEqual(checked.certificate?.result, RESULT);
  });

  test("a third party can certify a fully public job without the requester's key", async () => {
    const stranger = requesterOf(chain, relays, [], { client: chain.client(11) });
    const certificate = await stranger.certify(publicJob, { shows: "everything" });
    assert.deepEqual(certificate, another);
    const checked = await check(encodeCertificate(certificate), { again: true });
    assert.deepEqual(
      checked.steps.map(({ state }) => state),
      ["passed", "passed", "passed"],
    );
    assert.deepEqual([...(checked.package?.files.keys() ?? [])].sort(), ["main.js", "people.csv"]);
    assert.deepEqual(await stranger.listJobs(), [], "it is read, not kept");
    const { package: shown } = certificate;
    assert.ok(shown);
    const forged = await check({ ...certificate, package: { ...shown, shared: { "main.js": utf8("print(43)") } } });
    assert.match(forged.sentence, /program or data shown don't belong to this job/);
  });

  test("the result can be disclosed without the program or data", async () => {
    const { package: shown, ...resultOnly } = everything;
    assert.ok(shown);
    const checked = await check(resultOnly, { again: true });
    assert.deepEqual([checked.verdict, checked.package], ["accepted", undefined]);
    assert.equal(checked.steps.at(-1)?.state, "skipped");
  });

  test("a link holds the certificate, short enough for a QR code", async () => {
    const { package: _, evidence, ...resultOnly } = everything;
    const link = `https://app.example/#/certificate/${certificateLinkPart(resultOnly)}`;
    assert.ok(link.length < 1_000, `${link.length}`);
    assert.deepEqual(parseCertificate(link), resultOnly);
    assert.equal((await check(link)).verdict, "accepted");
    assert.match((await check(link.slice(0, -40))).sentence, /isn't a certificate file or a link/);
  });

  test("the program can be disclosed without leaking the data", async () => {
    const text = encodeCertificate(program);
    for (const secret of ["people", SECRET, btoa(SECRET)]) assert.ok(!text.includes(secret), secret);
    const checked = await check(text, { again: true });
    assert.deepEqual([checked.verdict, checked.shows], ["accepted", "program"]);
    assert.deepEqual([...(checked.package?.files.keys() ?? [])], ["main.js"]);
    assert.equal(checked.steps.at(-1)?.state, "skipped");
  });

  test("a missing, silent or wrong chain neither accepts nor refutes a certificate", async () => {
    assert.equal((await check(everything, { rpc: [] })).verdict, "unanchored");
    const elsewhere = clientWithProxy((args, send) =>
      args.method === "eth_chainId" ? Promise.resolve("0x1") : send(args),
    );
    const other = await check(everything, { client: elsewhere });
    assert.deepEqual(
      [other.verdict, other.sentence],
      ["unknown", "Not known yet. The RPC endpoint serves chain 1, not 31337. Use one on that chain."],
    );
    assert.equal((await check(everything, { rpc: ["http://127.0.0.1:9"] })).verdict, "unknown");
  });

  test("forgeries are refused, each with its reason", async () => {
    const { package: pkg } = await check(everything);
    assert.ok(pkg !== undefined);
    const forgeries = buildForgeries({ everything, program, another, pkg });
    assert.ok(forgeries.length >= 30, `${forgeries.length}`);
    for (const { name, certificate, reason } of forgeries) {
      const { verdict, sentence, settlement } = await check(certificate);
      assert.deepEqual([verdict, settlement], ["refused", undefined], name);
      assert.match(sentence, reason, name);
    }
  });

  test("a job that is open, and one without a quorum, have no result to show", async (t) => {
    const snapshot = await chain.test.snapshot();
    t.after(() => chain.test.revert({ id: snapshot }));
    const { jobId: open } = await openJob({});
    const undecided = await settledJob([RESULT, utf8("43\n"), utf8("44\n")]);
    for (const jobId of [open, undecided]) {
      const { record } = await requester.resume(jobId);
      const { package: _, ...resultOnly } = everything;
      const resultKey = hex(deriveResultKey(hexToBytes(record.packageKey), jobId));
      const checked = await check({ ...resultOnly, request: record.request, resultKey });
      assert.equal(checked.sentence, "Not accepted. The market hasn't accepted a result for this job.");
    }
  });

  test("an owner can't hide participants by naming other blocks, even on an endpoint without range queries", async () => {
    const { blocks, evidence, ...rest } = everything;
    const honest = await check(everything);
    const narrow = clientWithProxy((args, send) => {
      const [{ fromBlock, toBlock } = {}] = (args.params ?? []) as { fromBlock?: Hex; toBlock?: Hex }[];
      return fromBlock === toBlock ? send(args) : Promise.reject(Object.assign(new Error("rate limit"), { code: 429 }));
    }, 0);
    for (const wrong of [{ opened: 1 }, { settled: 1 }, { settled: 1e9 }, another.blocks]) {
      for (const options of [{}, { client: narrow }]) {
        const { sentence, settlement } = await check({ ...rest, blocks: { ...blocks, ...wrong } }, options);
        assert.deepEqual([sentence, settlement?.providers], [honest.sentence, honest.settlement?.providers]);
      }
    }
  });

  test("a dissenting provider doesn't count as agreeing, and is reported", async () => {
    const panel = (await check(everything)).settlement?.providers ?? [];
    const having = (wanted: Verdict) =>
      panel.filter(({ verdict }) => verdict === wanted).map(({ provider }) => provider);
    const [agreed, outvoted] = [having(Verdict.Aligned), having(Verdict.Fault)];
    const { sentence } = await check(everything, { knownProviders: outvoted });
    assert.match(
      sentence,
      /none of the providers that agreed is on your trust list; a provider on your trust list gave a different answer\. Account /,
    );
    const requiring = async (providers: readonly Hex[]) =>
      (await check(everything, { accepts: { ...chain.domain, providers } })).verdict;
    assert.equal(await requiring(agreed), "accepted");
    assert.equal(await requiring([...agreed.slice(1), ...outvoted]), "refused");
  });

  test("warns while the settlement could still be reorged", async () => {
    const young = clientWithProxy((args, send) =>
      JSON.stringify(args).includes("finalized")
        ? send({ ...args, params: [(args.params as unknown[])[0], toHex(everything.blocks.opened)] })
        : send(args),
    );
    const { settlement, steps } = await check(everything, { client: young });
    assert.equal(settlement?.isFinal, false);
    assert.match(steps[1]?.words ?? "", /could still undo it/);
  });

  test("a check against an unresponsive endpoint can be aborted", async () => {
    const silent = clientWithProxy(() => new Promise(() => {}));
    await assert.rejects(
      check(everything, { client: silent, signal: AbortSignal.timeout(50) }),
      (error: Error) => error.name === "TimeoutError",
    );
  });

  /** A client whose RPC calls go through an interceptor. */
  function clientWithProxy(
    request: (args: Call, send: (args: Call) => Promise<unknown>) => Promise<unknown>,
    retryCount = 3,
  ): PublicClient {
    const inner = http(chain.rpcUrl)({});
    const send = (args: Call): Promise<unknown> => inner.request(args as never);
    return createPublicClient({
      transport: custom({ request: (args: Call) => request(args, send) }, { retryCount }),
    }) as PublicClient;
  }

  test("a third-party page shows it from a file with <quorate-result>", async (t) => {
    const browser = await launchChromium();
    t.after(() => browser.close());
    const options = { accepts: chain.domain, rpc: [chain.rpcUrl] };
    const page = await openResultPage(browser, encodeCertificate(everything), options);
    await page.getByRole("heading", { name: /^Accepted by 2 of 3 providers on / }).waitFor();
    await page.getByText("forty-two").waitFor();
    assert.equal(await page.getByLabel("Certificate to check").isVisible(), false);
  });

  test("rejects a settlement that was reorged away", async (t) => {
    const snapshot = await chain.test.snapshot();
    t.after(() => chain.test.revert({ id: snapshot }));
    const undone = await requester.certify(await settledJob([RESULT, RESULT, RESULT]));
    assert.equal((await check(undone)).verdict, "accepted");
    await chain.test.revert({ id: snapshot });
    assert.match((await check(undone)).sentence, /The market has no such job/);
  });

  /** An endpoint that prunes the chain, and a requester with the same keys that reads and saves through it. */
  async function startPruning(t: TestContext) {
    const node = await startLimitedNode({}, (method, params) => chain.public.request({ method, params } as never));
    t.after(() => node.close());

    const client = { ...chain.client(1), public: createPublicClient({ transport: http(node.url, { retryCount: 0 }) }) };
    const open = (runStore = memoryRunStore()): Requester => {
      const options = { client, keyStore, runStore };
      return requesterOf(chain, relays, [], options);
    };
    return { node, open };
  }

  test("evidence that was saved with the result names the providers after endpoints have dropped the logs", async (t) => {
    const snapshot = await chain.test.snapshot();
    t.after(() => chain.test.revert({ id: snapshot }));
    const { node, open } = await startPruning(t);
    const { settlement } = await check(another);
    const accepts = { ...chain.domain, providers: providers.map(({ address }) => address) };

    node.change({ missing: ["eth_getBlockReceipts", "eth_getTransactionReceipt"] });
    const { evidence, ...withoutEvidence } = another;
    assert.deepEqual(await open().certify(publicJob, { shows: "everything" }), withoutEvidence);
    node.change({});

    const saver = open();
    await saver.fetchResult(publicJob);
    await waitForEvidence(undefined);
    node.change({ missing: ["eth_getBlockReceipts"] });
    const late = await open().certify(publicJob);
    await chain.test.mine({ blocks: 100, interval: 3_600 });

    const pruned: readonly NodeRules[] = [{ keepsLogs: 10 }, { keepsLogs: 10, prunesSilently: true }];
    for (const rules of pruned) {
      node.change({ ...rules, keepsIndex: 10, keepsState: 10 });
      assert.deepEqual(await saver.certify(publicJob, { evidence: true }), late);
      assert.deepEqual(await saver.certify(publicJob, { shows: "everything" }), another);
      await assertCode(() => open().certify(publicJob, { evidence: true }), "EVIDENCE_UNAVAILABLE");

      const lasting = await check(`#/certificate/${certificateLinkPart(late)}`, { accepts, rpc: [node.url] });
      assert.deepEqual([lasting.verdict, lasting.settlement?.providers?.length], ["accepted", 3]);
      assert.equal(lasting.settlement?.settledAt, settlement?.settledAt);

      const bare = await open().certify(publicJob);
      assert.equal(bare.evidence, undefined);
      assert.equal((await check(bare, { accepts, rpc: [node.url] })).verdict, "unknown");
    }

    // Without evidence or logs, a certificate can still be made for readers who have the logs.
    node.change({ keepsLogs: 10 });
    const hinted = await open().certify(publicJob);
    node.change({ logRange: 3, keepsState: 10 });
    assert.equal((await check(hinted, { accepts, rpc: [node.url] })).verdict, "accepted");
  });

  test("evidence that a reorg has outdated is refused, and replaced by the next certificate", async (t) => {
    const snapshot = await chain.test.snapshot();
    t.after(() => chain.test.revert({ id: snapshot }));
    const saver = (await startPruning(t)).open();

    const job = await openJob({});
    const beforeVotes = await chain.test.snapshot();
    await settle(job, [RESULT, RESULT, RESULT]);
    const outdated = await saver.certify(job.jobId, { evidence: true });

    await chain.test.revert({ id: beforeVotes });
    await settle(job, [RESULT, RESULT, utf8("43\n")]);
    assert.match((await check(outdated)).sentence, /^Not accepted\. Its evidence doesn't match the chain/);
    assert.match(
      (await check(await saver.certify(job.jobId, { evidence: true }))).sentence,
      /^Accepted by 2 of 3 .* on /,
    );
  });

  test("reports invalid settings without blaming the certificate", async () => {
    const wrong = [
      undefined,
      {},
      { accepts: { ...chain.domain, chainId: "31337" } },
      { accepts: { ...chain.domain, market: "0x…" } },
      { accepts: chain.domain, rpc: chain.rpcUrl },
    ];
    for (const options of wrong)
      await assertCode(() => checkCertificate(everything, options as CheckCertificateOptions), "ACCEPTS_INVALID");
    const read = JSON.parse(`${encodeCertificate(everything)}`);
    assert.equal((await check(read)).verdict, "accepted");
    assert.equal((await check(`\ufeff${encodeCertificate(everything)}`)).verdict, "accepted");
  });

  test("rejects a malformed certificate with the reason", async () => {
    const text = encodeCertificate(everything);
    assert.deepEqual(parseCertificate(text), everything);
    const json = JSON.parse(text) as Record<string, unknown>;
    const bad: readonly (readonly [string, RegExp])[] = [
      ["", /isn't a certificate file or a link/],
      ["null", /something else/],
      [JSON.stringify({ ...json, type: "receipt" }), /something else/],
      [JSON.stringify({ ...json, version: 4 }), /Update/],
      [JSON.stringify({ ...json, result: "§" }), /result/],
      [JSON.stringify({ ...json, request: {} }), /request/],
      [JSON.stringify({ ...json, "more\nAccepted": 1 }), /^[^\n]*an unknown field\.$/],
    ];
    for (const [given, words] of bad) {
      const checked = await check(given);
      assert.deepEqual([checked.verdict, checked.certificate], ["refused", undefined]);
      assert.match(checked.sentence, words);
    }
    await assertCode(async () => parseCertificate("{}"), "CERTIFICATE_INVALID");
  });
});
