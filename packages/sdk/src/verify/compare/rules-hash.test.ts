import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core/internal";
import { engines, newestEngine } from "@quorate/sandbox/internal";
import { sha256 } from "viem";
import { mockJobMarket } from "../../client/mock/index.ts";
import { loadProgram } from "../../load/load-program.ts";
import { makePackage } from "../../programs/make-package.ts";
import { isCurrentEngine, isReadyEngine } from "../../programs/rules/engines.ts";
import { hashRules } from "../../programs/rules/hash-rules.ts";
import { checkCertificate } from "../check-certificate.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { CertificateShows } from "../parse/certificate.ts";

const market = mockJobMarket();
const program = sha256(utf8("print(1)"));

/** The caveats of an accepted job, or else the verdict's sentence. */
async function check(pkg: Package, accepts: Partial<CertificateAccepts>, shows?: CertificateShows): Promise<string> {
  const { verdict, sentence, caveats } = await checkCertificate(
    market.certificate("1\n", { prepared: makePackage(pkg), shows }),
    {
      client: market.client,
      accepts: { ...market.accepts, providers: market.providers, requester: market.requester, ...accepts },
    },
  );
  return verdict === "accepted" ? caveats.map(({ clause }) => clause).join("; ") : sentence;
}

const loadElection = (settings: Record<string, string>) => loadProgram({ program: "stv@1.1", settings });
const loadScript = (name: string, files = {}) =>
  loadProgram({ program: name, files: { [name]: "print(1)", ...files }, args: ["a"] });
const withEngine = ({ manifest, files }: Package, version: string): Package => ({
  manifest: { ...manifest, engine: { ...manifest.engine, version } },
  files,
});

test("a checker knows the sandbox's current engines", () => {
  const defaults = [newestEngine("wasi-p1"), newestEngine("quickjs")];
  assert.deepEqual(engines.filter(isCurrentEngine), [...defaults, ...engines.slice(-2)]);
  assert.ok(isReadyEngine(newestEngine("quickjs")));
});

test("published hashes never change", async () => {
  const script = withEngine(await loadScript("main.lua", { "votes.csv": "", "lib.lua": "" }), "1.3.0");
  assert.deepEqual(hashRules(script), {
    hash: "0xd75941fd6b884bfc1274dc7ba200efff94240e5832291b73baae7d75eb427065",
    dataFiles: ["votes.csv"],
    runnableData: [],
  });
  assert.equal(
    hashRules(await loadElection({ winners: "2" })).hash,
    "0x955fa0902d7c8b56467c77bc9253c7a25bb2204e77b4493457ccbd2a3707367a",
  );
});

test("a hash of an earlier version is met by one that only takes more data", async () => {
  const announce = async (program: string) => ({ rules: hashRules(await loadProgram({ program })).hash });
  const load = (program: string, settings = {}) =>
    loadProgram({ program, settings, files: { "t.csv": "group,amount\nAda,2\n" } });
  const pkg = await load("totals");

  assert.equal(await check(pkg, await announce("totals@1.2")), "");
  assert.equal(
    await check(pkg, await announce("totals@1.2"), "program"),
    await check(pkg, await announce("totals"), "program"),
  );
  assert.match(await check(pkg, await announce("totals@1.1")), /^Not accepted/);
  assert.match(await check(await load("totals@1.2"), await announce("totals")), /^Not accepted/);
});

test("a draw that adds up a buyer's rows doesn't meet a hash without that", async () => {
  const load = (settings: Record<string, string>) =>
    loadProgram({
      program: "draw",
      settings: { seed: "ab".repeat(32), from: "dice", ...settings },
      files: { "t.csv": "name\nAda\nBo\n" },
    });
  const rules = hashRules(await loadProgram({ program: "draw@1.2" }, { rehearse: true })).hash;

  assert.doesNotMatch(await check(await load({}), { rules }), /^Not accepted/);
  assert.match(await check(await load({ twice: "add" }), { rules }), /^Not accepted/);
});

test("names the settings that the reader didn't require, and quotes only numbers", async () => {
  const pkg = await loadElection({ seats: "2", method: "scottish", "total-line": "data" });
  assert.equal(
    await check(pkg, { program: "stv" }),
    "you haven't compared the settings (winners=2, method) with an announcement",
  );
});

test("required settings match under either name, and allow no others", async () => {
  const pkg = await loadElection({ seats: "2", withdrawn: "Ada" });
  assert.equal(await check(pkg, { settings: { withdrawn: "Ada", winners: "2", method: "meek" } }), "");
  assert.equal(await check(pkg, { settings: { seats: " 2", withdrawn: "Ada" } }), "");
  for (const [settings, names] of [
    [{ seats: "2" }, "withdrawn"],
    [{}, "winners, withdrawn"],
    [{ seats: "2", winners: "3", withdrawn: "" }, "winners, withdrawn"],
    [{ seats: "2", withdrawn: "Ada", method: "scottish", metod: "meek" }, "method, metod"],
  ] as const)
    assert.equal(
      await check(pkg, { settings }),
      `Not accepted. These settings differ from what you require: ${names}.`,
    );
});

test("letter case only matters where the program reads it", async () => {
  const pkg = await loadElection({ method: "Scottish", "total-line": "Data" });
  assert.equal(await check(pkg, { settings: { method: "scottish", "total-line": "DATA" } }), "");
  assert.equal(await check(pkg, { rules: hashRules(await loadElection({ method: "scottish" })).hash }), "");
  assert.equal(await check(await loadElection({ method: "Meek" }), {}), "");
});

test("requiring the program too doesn't refuse what the rules hash covers", async () => {
  const files = { "main.lua": "print(1)", "lib.lua": "" };
  const load = (zone: string) => loadProgram({ program: "main.lua", files, env: { TZ: zone } });
  const pkg = await load("UTC");
  const rules = hashRules(pkg).hash;
  assert.equal(await check(pkg, { rules, program }), "");
  assert.match(await check(pkg, { program }), /^Not accepted/);
  assert.match(await check(pkg, { rules, program: "stv" }), /^Not accepted/);
  assert.match(await check(await load("CET"), { rules, program }), /^Not accepted/);
});

test("custom code on a superseded engine has a caveat, unless the reader requires that engine", async () => {
  // As earlier releases made it, without a launcher.
  const { manifest, files } = await loadScript("main.js");
  const { shared: _, args, ...bare } = manifest;
  const own = new Map([...files].filter(([name]) => name !== manifest.program));
  const pkg = withEngine({ manifest: { ...bare, program: "main.js", args: args.slice(1) }, files: own }, "0.32.0+7");
  assert.match(await check(pkg, {}), /outdated or unknown engine/);
  assert.match(await check(pkg, { program }), /outdated or unknown engine; you haven't compared .*the settings/);
  assert.equal(
    await check(pkg, { program, engine: "quickjs@0.32.0+7", args: ["a"] }),
    "you haven't compared the file names and the limits with an announcement",
  );
  assert.match(await check(pkg, { engine: "quickjs@0.32.0+8" }), /^Not accepted/);
  assert.equal(await check(pkg, { rules: hashRules(pkg).hash }), "");
});

test("a ready program keeps its hash on a release's engine, but not on an unknown one", async () => {
  const pkg = await loadElection({});
  assert.equal(await check(withEngine(pkg, "0.32.0+6"), { rules: hashRules(pkg).hash }), "");
  assert.equal(await check(withEngine(pkg, "0.32.0+99"), {}), "it ran on an outdated or unknown engine");
});

test("a script isn't identified where its engine would open another file", async () => {
  const pkg = await loadScript("data/main.lua");
  assert.equal(await check(pkg, { rules: hashRules(pkg).hash }), "");
  for (const version of ["1.0.0", "1.1.0", "1.2.0"]) {
    const old = withEngine(pkg, version);
    assert.match(await check(old, { program, engine: `wasi-p1@${version}` }), /^Not accepted.*can't be identified/);
    assert.throws(() => hashRules(old), { code: "USAGE_PROGRAM" });
  }
});

test("what a certificate hides meets no requirement", async () => {
  const [script, election] = [await loadScript("main.js"), await loadElection({})];
  const rules = hashRules(election).hash;
  assert.equal(await check(election, { rules }, "program"), "the data is hidden");
  assert.match(await check(script, { rules: hashRules(script).hash }, "program"), /^Can't compare/);
  for (const accepts of [{ rules }, { settings: {} }, { args: [] }, { engine: "quickjs@0.32.0+8" }, { notBefore: 0 }])
    assert.match(await check(election, accepts, "result"), /^Can't compare/);
});
