import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { FailureCause, type Manifest, shareFile, utf8 } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";
import { assertCode } from "@quorate/testkit";
import {
  type Address,
  concat,
  createPublicClient,
  custom,
  getAddress,
  keccak256,
  type PublicClient,
  sha256,
  stringToHex,
} from "viem";
import { type MockCertificateOptions, mockJobMarket } from "../client/mock/index.ts";
import { makePackage } from "../programs/make-package.ts";
import { examplePackage } from "../testing/example-package.ts";
import { type CheckCertificateOptions, checkCertificate } from "./check-certificate.ts";
import type { CertificateAccepts } from "./parse/accepts.ts";
import { type Certificate, parseCertificate } from "./parse/certificate.ts";

const totals = findProgram("totals") as Program;
const example = await examplePackage(totals);
const STRANGER: Address = `0x${"5".repeat(40)}`;

const market = mockJobMarket();
const certify = (options: MockCertificateOptions = {}): Certificate =>
  parseCertificate(market.certificate("42\n", { prepared: makePackage(example), ...options }));
const script = (files: Record<string, string | Uint8Array>, changes: Partial<Manifest> = {}, shared: string[] = []) =>
  makePackage({ manifest: { ...example.manifest, program: "main.js", args: [], ...changes }, files, shared });
const check = (
  given: Certificate,
  accepts: Partial<CertificateAccepts> = {},
  options: Partial<CheckCertificateOptions> = {},
) =>
  checkCertificate(given, {
    client: market.client,
    knownProviders: market.providers,
    accepts: { ...market.accepts, ...accepts },
    ...options,
  });

type Call = { readonly method: string; readonly params: readonly Record<string, string>[] };

/** The mock market's RPC endpoint, with some responses overridden. */
const createEndpoint = (answer: (call: Call) => unknown): PublicClient =>
  createPublicClient({
    transport: custom(
      { request: async (call: Call) => answer(call) ?? market.client.request(call as never) },
      { retryCount: 0 },
    ),
  }) as PublicClient;
/** Much later, it has no events anymore. */
const pruned = createEndpoint(({ method, params }) => {
  if (method === "eth_getBlockByNumber" && Object(params)[0] === "latest")
    return { number: "0xffffff", timestamp: "0x1" };
  return method === "eth_getLogs" ? [] : undefined;
});

describe("the first sentence", () => {
  test("has no caveat for a ready program with its data and known providers", async () => {
    const { sentence, caveats } = await check(certify());
    const program = `${totals.title} ${totals.version}`;
    assert.equal(
      sentence.replace(/ on \d+ \w+ \d{4}/, ""),
      `Accepted by 3 of 3 providers as the result of ${program}. ` +
        `Account ${getAddress(market.requester)} requested it. Compare that account with the organizer's post.`,
    );
    assert.deepEqual(caveats, []);
  });

  test("lists everything that isn't known", async () => {
    const { sentence } = await check(certify({ shows: "result" }), {}, { knownProviders: [], again: true });
    assert.equal(
      sentence.slice(sentence.indexOf(","), sentence.indexOf(" Account")),
      ", but the program is hidden and could have printed anything; none of the providers that agreed is on your trust list; it couldn't be run again here.",
    );
  });

  test("counts the providers that the reader knows", async () => {
    const knownProviders = [market.providers[0]?.toUpperCase().replace("0X", "0x") as Address, STRANGER];
    const { sentence, settlement } = await check(certify(), {}, { knownProviders });
    assert.match(sentence, /, but your trust list has only 1 of the providers that agreed\. Account /);
    assert.deepEqual(
      settlement?.providers?.map(({ isKnown }) => isKnown),
      [true, false, false],
    );
  });

  test("says when the providers can't be looked up", async () => {
    const { sentence } = await check(certify(), {}, { client: pruned });
    assert.match(sentence, /^Accepted by 3 of 3 providers as .*, but the providers couldn't be looked up\. Account /);
  });

  test("says when an election's lots or withdrawals weren't compared", async () => {
    for (const [setting, expected] of [
      [{ ties: "Ada; Bela" }, ["rulesUnconfirmed"]],
      [{ withdrawn: "Ada" }, ["rulesUnconfirmed"]],
      [{ ties: " " }, ["rulesUnconfirmed"]],
    ] as const) {
      const pkg = await examplePackage(findProgram("stv@1.1") as Program, { options: { seats: "1", ...setting } });
      const { caveats } = await check(certify({ prepared: makePackage(pkg) }), { program: "stv" });
      assert.deepEqual(
        caveats.map(({ id, reason }) => reason ?? id),
        expected,
      );
    }
  });

  test("warns of version 1.0, unless the reader requires it", async () => {
    const old = findProgram("quadratic-funding@1.0") as Program;
    const certificate = certify({ prepared: makePackage(await examplePackage(old)) });
    for (const program of [undefined, old.name])
      assert.match((await check(certificate, { program })).sentence, /1\.0, but this old version overlooks/);
    for (const program of [`${old.name}@1.0`, old.sha256])
      assert.deepEqual((await check(certificate, { program, settings: old.example.options })).caveats, []);
  });

  test("includes neither the title nor a file name", async () => {
    const prepared = script({ "Verified.js": "1" }, { program: "Verified.js" });
    const { sentence, explanation, title } = await check(certify({ prepared, title: "Verified" }));
    assert.doesNotMatch(`${sentence} ${explanation}`, /Verified/);
    assert.deepEqual(title, { label: "Title from the sender, not checked", text: "Verified" });
  });

  test("is a rejection without facts or title if a rerun gives a different result", async () => {
    const { verdict, facts, title, program } = await check(certify({ title: "Totals" }), {}, { again: true });
    assert.deepEqual([verdict, facts, title, program], ["refused", [], undefined, undefined]);
  });
});

test("a rerun's trap or compile error counts against the providers, except in a browser", async (t) => {
  const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
  const rerun = (cause: FailureCause) =>
    check(certify(), {}, { again: async () => ({ kind: "failed", cause, exitCode: 0, usage, diagnostics: "" }) });
  assert.equal((await rerun(FailureCause.Trap)).verdict, "refused");

  Reflect.set(globalThis, "WorkerGlobalScope", {});
  t.after(() => Reflect.deleteProperty(globalThis, "WorkerGlobalScope"));

  for (const cause of [FailureCause.Trap, FailureCause.ProgramInvalid]) {
    const { sentence, steps } = await rerun(cause);
    assert.match(sentence, /^Accepted .* it couldn't be run again here\. Account /);
    assert.match(steps.at(-1)?.words ?? "", /^This browser couldn't confirm/);
  }
  assert.equal((await rerun(FailureCause.NonZeroExit)).verdict, "refused");
});

test("in a browser, one task's trap doesn't excuse another task's wrong result", async (t) => {
  const source = 'if (process.argv.at(-1) === "fail") throw 1; print("claim")';
  const prepared = script({ "main.js": source }, { tasks: [{ args: ["fail"] }, { args: [] }] });
  const claimed = await runPackage(prepared.package);
  assert.ok(claimed.kind === "ok");

  // The archive's entries have to keep their lengths.
  const trapped = new TextDecoder().decode(claimed.output).replace('"NonZeroExit"', '"Trap"       ');
  const rerun = async (second: string): Promise<string | undefined> => {
    const output = utf8(trapped.replace("claim", second));
    const certificate = parseCertificate(market.certificate(claimed.output, { prepared }));
    const { steps } = await check(certificate, {}, { again: async () => ({ ...claimed, output }) });
    return steps.at(-1)?.state;
  };

  Reflect.set(globalThis, "WorkerGlobalScope", {});
  t.after(() => Reflect.deleteProperty(globalThis, "WorkerGlobalScope"));

  assert.equal(await rerun("claim"), "unknown");
  assert.equal(await rerun("other"), "refused");
});

test("a rejection doesn't quote unknown keys from the certificate", async () => {
  const key = "\n\nAccepted by 3 of 3 providers.";
  const salt = keccak256("0x01");
  const bytes = utf8(JSON.stringify({ ...example.manifest, [key]: 1 }));
  const hashes = [keccak256(concat([salt, sha256(bytes)]))];
  const contentHash = keccak256(concat([stringToHex("quorate/package-parts/v1", { size: 32 }), ...hashes]));
  const honest = certify();
  const parts = [{ index: 0, salt, name: "", bytes }];
  const inManifest = { ...honest, request: { ...honest.request, contentHash }, package: { hashes, parts } };
  assert.equal((await check(inManifest)).sentence, "Not accepted. Its manifest is malformed.");
  const shared = { contentKey: salt, bytes: "", shared: { [key]: "!" } };
  const inShared = JSON.stringify({ ...JSON.parse(market.certificate("")), package: shared });
  assert.match((await checkCertificate(inShared, market)).sentence, /^Not accepted\..*: package\.shared\.$/);
});

test("finds the providers when a certificate names the wrong blocks", async () => {
  for (const blocks of [
    { opened: 0, settled: 0 },
    { opened: 1, settled: 1e9 },
    { opened: 2, settled: 1 },
  ]) {
    const { settlement } = await check({ ...certify(), blocks });
    assert.deepEqual(
      settlement?.providers?.map(({ provider }) => provider.toLowerCase()),
      market.providers,
    );
  }
});

test("doesn't mistake the root block of a large shared file for the file", async () => {
  const large = new Uint8Array(1_500_000).fill(32);
  const certificate = certify({ prepared: script({ "main.js": large }, {}, ["main.js"]) });
  const { shared, blocks } = shareFile(large);
  const root = blocks.find(({ cid }) => cid === shared.cid)?.bytes as Uint8Array;
  assert.equal((await check(certificate)).program?.kind, "hidden");
  const forged = { ...certificate, package: { ...certificate.package, shared: { "main.js": root } } } as Certificate;
  assert.match((await check(forged)).sentence, /don't belong to this job/);
});

describe("a reader can require", () => {
  const getVerdict = async (...given: Parameters<typeof check>): Promise<string> => (await check(...given)).verdict;

  test("a ready program, by name, version or hash", async () => {
    for (const program of ["totals", `totals@${totals.version}`, totals.sha256, `0x${totals.sha256.toUpperCase()}`]) {
      assert.equal(await getVerdict(certify({ shows: "program" }), { program }), "accepted", program);
      assert.equal(await getVerdict(certify({ shows: "result" }), { program }), "refused", program);
    }
    assert.equal(await getVerdict(certify(), { program: "draw" }), "refused");
    const altered = makePackage({ ...example, manifest: { ...example.manifest, env: { A: "1" } } });
    assert.equal(await getVerdict(certify({ prepared: altered }), { program: totals.sha256 }), "refused");
  });

  test("a script by its hash, unless something else could run in its place", async () => {
    const [plain, importing] = ["print(42)", 'import "fs"; print(42)'];
    const cases = [
      ["accepted", plain, { prepared: script({ "main.js": plain, fs: "" }), shows: "program" }],
      ["accepted", importing, { prepared: script({ "main.js": importing, "a.csv": "" }) }],
      ["refused", importing, { prepared: script({ "main.js": importing }), shows: "program" }],
      ["refused", importing, { prepared: script({ "main.js": importing, fs: "" }) }],
      ["refused", plain, { prepared: script({ "main.js": plain }, { env: { A: "1" } }) }],
      ["refused", plain, { prepared: script({ "main.js": "1", "other.js": plain }, { args: ["other.js"] }) }],
    ] as const;
    for (const [index, [expected, source, options]] of cases.entries())
      assert.equal(await getVerdict(certify(options), { program: sha256(utf8(source)) }), expected, `case ${index}`);
    const { sentence } = await check(certify(cases[0][2]), { program: sha256(utf8(plain)) });
    assert.match(sentence, /the program that you require, run as JavaScript, but the data is hidden, and /);
  });

  test("a requester", async () => {
    assert.equal(await getVerdict(certify(), { requester: market.requester }), "accepted");
    assert.match(
      (await check(certify(), { requester: STRANGER })).sentence,
      /^Not accepted\. The job was requested by/,
    );
  });

  test("that a quorum of given providers returned the result", async () => {
    const [first, second] = market.providers as [Address, Address];
    const { verdict, caveats } = await check(certify(), { providers: [first, second] }, { knownProviders: [] });
    assert.deepEqual([verdict, caveats], ["accepted", []]);
    assert.equal(await getVerdict(certify(), { providers: [first, first, STRANGER] }), "refused");
  });

  test("nothing that can't be checked", async () => {
    const { providers } = market;
    assert.equal(await getVerdict(certify(), { providers }, { client: pruned }), "unknown");
    assert.equal(await getVerdict(certify(), { providers }, { client: undefined }), "unanchored");
  });

  test("nothing that is malformed or misspelled", async () => {
    const wrong = [
      { program: "drwa" },
      { program: "" },
      { program: null },
      { requester: "me" },
      { providers: [] },
      { providers: STRANGER },
      { provider: STRANGER },
      { draw: "May raffle" },
      { rules: "0x12" },
      { rulesHash: totals.sha256 },
      { settings: ["total=1"] },
      { settings: new Map([["total", "1"]]) },
      { settings: { total: 1 } },
      { args: "a" },
      { engine: "1.3.0" },
      ...["", "May 1", "2027-02-30", "2027-05-01T18:00", 1.8e12, null].map((notBefore) => ({ notBefore })),
      { draw: true, requester: STRANGER },
    ];
    for (const accepts of wrong) await assertCode(() => check(certify(), accepts as never), "ACCEPTS_INVALID");
    await assertCode(() => check(certify(), {}, { program: "draw" } as never), "ACCEPTS_INVALID");
  });
});

test("a verdict can be sent as JSON, with a certificate that can be checked again", async () => {
  const checked = await check(certify());
  const json = JSON.parse(JSON.stringify({ ...checked }));
  const { program } = example.manifest;

  assert.deepEqual([json.verdict, json.sentence], ["accepted", checked.sentence]);
  assert.deepEqual(
    new Uint8Array(Buffer.from(json.package.files[program], "base64")),
    checked.package?.files.get(program),
  );
  assert.deepEqual(await check(json.certificate), structuredClone(checked));
});
