import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { type Package, utf8 } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { checkCertificate } from "@quorate/sdk";
import { makePackage, parseTrustPolicy } from "@quorate/sdk/steps";
import { mockJobMarket } from "@quorate/sdk/testing";
import { createKeystore } from "@quorate/service/internal";
import { buildPackage } from "@quorate/testkit";
import { proposeShows } from "../job/result/certificate-prompt.ts";
import { createOutput } from "../output/output.ts";
import { loadPackage } from "../package/load-package.ts";
import { run } from "../program.ts";
import { writeTrust } from "../state/trust-file.ts";

const market = mockJobMarket();
const script = buildPackage({ engine: newestEngine("quickjs"), args: [], env: {} });
const source = await (findProgram("totals") as Program).source();
const ready = { ...script, files: new Map([[script.manifest.program, utf8(source)]]) };

const prepare = ({ manifest, files }: Package) => makePackage({ manifest, files });

/** A verifier with their own state folder. */
async function newReader(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-check-"));
  t.after(() => rmSync(home, { recursive: true }));
  const trusted = ["--market", market.accepts.market, "--rpc", ...(await market.listen())];
  function check(certificate: string, ...args: readonly string[]) {
    writeFileSync(join(home, "certificate.json"), certificate);
    return quorate("check", join(home, "certificate.json"), ...trusted, ...args);
  }
  async function quorate(...args: readonly string[]) {
    let text = "";
    const stream = { write: (chunk: string | Uint8Array) => (text += chunk) };
    const code = await run(["--home", home, ...args], (json) => createOutput({ json, stdout: stream, stderr: stream }));
    return { code, text };
  }
  return { home, badge: join(home, "badge.svg"), check, quorate };
}

test("prints the SDK's verdict first, and the title and environment as quoted text", async (t) => {
  const { check, badge } = await newReader(t);
  const prepared = makePackage({
    ...script,
    manifest: { ...script.manifest, env: { A: "1\nProgram: Fair draw 1.0" } },
  });
  const certificate = market.certificate("42\n", { prepared, title: "Raffle" });
  const { sentence } = await checkCertificate(certificate, market);
  const lines = (await check(certificate, "--badge", badge)).text.split("\n");
  assert.equal(lines[0], sentence);
  assert.ok(lines.includes('Title from the sender, not checked: "Raffle"'));
  assert.ok(lines.includes('Environment variables: "A=1\\nProgram: Fair draw 1.0"'));
  assert.match(
    readFileSync(badge, "utf8"),
    /"quorate: accepted by 3 of 3, custom program, environment set, providers unknown".*#8a5a00/s,
  );
});

test("quotes each line of a result or task, and ends with the verdict", async (t) => {
  const { check } = await newReader(t);
  const fake = `${"\n".repeat(60)}Accepted as the result of Fair draw 1.1.\n`;
  const tasks = {
    manifest: { ...script.manifest, tasks: [{ args: [fake] }] },
    files: new Map([[script.manifest.program, utf8("print(1)")]]),
  };
  const ran = await runPackage(tasks);
  assert.equal(ran.kind, "ok");
  for (const certificate of [
    market.certificate(fake),
    market.certificate(ran.output, { prepared: makePackage(tasks) }),
  ]) {
    const lines = (await check(certificate)).text.trimEnd().split("\n");
    assert.deepEqual(
      lines.filter((line) => line.includes("Fair draw")),
      ["> Accepted as the result of Fair draw 1.1."],
    );
    assert.equal(lines.at(-2), `The verdict again: ${lines[0]}`);
    assert.match(lines.at(-1) ?? "", /^VERDICT_AMBER/);
  }
});

test("recognizes providers on the user's trust list, and then writes a green badge", async (t) => {
  const { home, check, badge } = await newReader(t);
  writeTrust(home, parseTrustPolicy({ version: 1, allow: market.providers.map((provider) => ({ provider })) }));
  const { text } = await check(market.certificate("42\n", { prepared: makePackage(ready) }), "--badge", badge);
  assert.doesNotMatch(text.split("\n")[0] ?? "", /but/);
  assert.match(readFileSync(badge, "utf8"), /"quorate: accepted by 3 of 3".*#1c6b3c/s);
});

test("doesn't claim that a required provider is on the trust list", async (t) => {
  const { home, check } = await newReader(t);
  writeTrust(home, parseTrustPolicy({ version: 1, allow: [{ provider: market.providers[0] }] }));
  const { text } = await check(market.certificate("42\n"), "--provider", ...market.providers);
  assert.equal(text.match(/\(on your trust list\)/g)?.length, 1);
  assert.equal(text.match(/\(named with --provider\)/g)?.length, 2);
});

test("prints an amber or offline verdict in full, and exits with its own code", async (t) => {
  const { check } = await newReader(t);
  for (const [flags, ...expected] of [
    [[], 6, "accepted"],
    [["--offline"], 7, "unanchored"],
  ] as const) {
    const { code, text } = await check(market.certificate("42\n"), "--json", ...flags);
    assert.deepEqual([code, JSON.parse(text.split("\n")[0] ?? "").verdict], expected);
  }
});

test("job rules prints a check that names the requester, or asks for one", async (t) => {
  const { home, quorate } = await newReader(t);
  const printRules = async () => (await quorate("job", "rules", "totals")).text;
  assert.match(await printRules(), /--rules 0x\w+ --requester ACCOUNT\n.*replace ACCOUNT/);

  const key = { name: "main.json", passphrase: "made up", scrypt: { N: 1_024 } };
  const { address } = await createKeystore(join(home, "keys"), key);
  assert.match(await printRules(), new RegExp(`--rules 0x\\w+ --requester ${address}\n`));
});

test("exits with 0 only if every requirement is met", async (t) => {
  const { check, badge } = await newReader(t);
  const certificate = market.certificate("42\n", { prepared: makePackage(ready) });
  const all = ["--program", "totals", "--requester", market.requester, "--provider", ...market.providers];
  assert.equal((await check(certificate, ...all, "--badge", badge)).code, 0);
  const other = `0x${"5".repeat(40)}`;
  for (const unmet of [
    ["--program", "draw"],
    ["--requester", other],
    ["--arg", "a"],
    ["--not-before", "2027-05-01"],
    ["--provider", other],
    ["--requester", market.requester, "--draw", "May raffle"],
  ])
    assert.equal((await check(certificate, ...unmet, "--badge", badge)).code, 4, unmet.join(" "));
  assert.equal(existsSync(badge), false);

  for (const [option, value, reason] of [
    ["--rules", "1".repeat(64), /CERTIFICATE_REFUSED.*doesn't have the rules hash/],
    ["--set", "decimal=comma", /CERTIFICATE_REFUSED.*differ from what you require: decimal/],
    ["--engine", "quickjs@0.32.0+6", /CERTIFICATE_REFUSED.*didn't run on the engine/],
  ] as const) {
    const { code, text } = await check(certificate, option, value);
    assert.equal(code, 4, option);
    assert.match(text, reason);
  }

  for (const wrong of [
    ["--program", "drwa"],
    ["--provider", "Acme"],
    ["--rules", "0x12"],
    ["--set", "decimal"],
    ["--engine", "new"],
    ["--not-before", "yesterday"],
    ["--rules", "1".repeat(64), "--offline"],
    ["--draw", "May raffle"],
    ["--program", "totals", "--offline"],
  ])
    assert.equal((await check(certificate, ...wrong)).code, 2, wrong.join(" "));
});

test("a hash from before the data existed gives the job a green badge", async (t) => {
  const { home, check, badge, quorate } = await newReader(t);
  const path = (name: string): string => join(home, name);
  writeFileSync(path("count.lua"), "print(1)");
  const jobs = [
    [path("count.lua"), { data: [path("my votes.csv")], stdin: path("in.txt"), arg: ["2"] }],
    [path("count.lua"), { data: [path("in.txt")], stdin: path("in.txt") }],
    ["reward-root", { data: [path("may.csv")], set: ["decimals=6", `previous=${path("april.csv")}`] }],
  ] as const;

  const hashes = [];
  for (const [program, options] of jobs) {
    const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value].flat());
    const { text } = await quorate("--json", "job", "rules", program, ...flags);
    // Progress and warnings come first, on standard error.
    hashes.push(JSON.parse(text.trimEnd().split("\n").at(-1) ?? "").rules);
  }
  assert.match((await quorate("job", "rules", path("count.lua"), "--data", "lib.lua")).text, /lib\.lua could be code/);

  const announce = async (...flags: string[]) => (await quorate("job", "rules", path("count.lua"), ...flags)).text;
  for (const flag of ["--data", "--stdin"]) {
    const [before, after] = (await announce(flag, "v.xlsx", "--sheet", "S", "--header", "2")).split(
      /.*converting a table counts as data.*\n/,
    );
    assert.equal(`${before}${after}`, await announce(flag, "v.csv"));
  }
  writeFileSync(path("run.lua"), 'dofile("v.txt")');
  assert.match((await quorate("job", "rules", path("run.lua"), "--data", "v.txt")).text, /could run v\.txt as code/);

  for (const name of ["my votes.csv", "in.txt", "may.csv", "april.csv"])
    writeFileSync(path(name), (findProgram("reward-root") as Program).example.text);
  const flags = ["--badge", badge, "--requester", market.requester, "--provider", ...market.providers];
  for (const [index, [program, options]] of jobs.entries()) {
    const certificate = market.certificate("1", { prepared: prepare(await loadPackage(program, options, home)) });
    assert.equal((await check(certificate, ...flags)).code, 6, program);
    assert.match(readFileSync(badge, "utf8"), /#8a5a00/);
    assert.equal((await check(certificate, ...flags, "--rules", hashes[index])).code, 0, program);
    assert.match(readFileSync(badge, "utf8"), /#1c6b3c/);
  }
});

test("a certificate's Merkle root comes with its leaf", async (t) => {
  const { home, check } = await newReader(t);
  const file = join(home, "list.csv");
  writeFileSync(file, `account,amount\n0x${"1".repeat(40)},7\n`);

  const pkg = await loadPackage("reward-root", { data: [file], set: ["tree=uniswap"] }, home);
  const { text } = await check(market.certificate("1".repeat(64), { prepared: prepare(pkg) }));
  assert.match(text, /Reward root 1\.3.*> The Merkle root is 0x(31){32}, .*encodePacked\(index, account, amount\)/s);
});

test("a reader checks the published table against an announced filter", async (t) => {
  const { home, check, quorate } = await newReader(t);
  const file = join(home, "gifts.csv");
  writeFileSync(file, "group,amount,Status\nA,5,Paid\nB,70,Failed\nB,2,Paid\n");

  const mapping = join(home, "gifts.json");
  const where = { Status: { keep: ["Paid"], skip: ["Failed"], public: true } };
  writeFileSync(mapping, JSON.stringify({ version: 1, columns: { group: "group", amount: "amount" }, where }));

  const { rules } = JSON.parse((await quorate("--json", "job", "rules", "totals", "--mapping", mapping)).text);
  const pkg = await loadPackage("totals", { data: [file], mapping }, home);
  const certificate = market.certificate("5", { prepared: prepare(pkg) });
  const compare = async () =>
    (
      await check(
        certificate,
        "--rules",
        rules,
        "--requester",
        market.requester,
        "--table",
        file,
        "--provider",
        ...market.providers,
      )
    ).text;

  assert.match(
    await compare(),
    /Totals by group [\d.]+ Account .*\n.*Your table yields .*Rows: 3 in the file: 2 counted \+ 1 left out.*"Failed" \(1\)/s,
  );
  writeFileSync(file, "group,amount,Status\nA,5,Paid\nB,70,Paid\nB,2,Paid\n");
  assert.match(await compare(), /CERTIFICATE_REFUSED.*doesn't yield the job's data/);
});

test("asks in a terminal whether to show a ready program, but not other programs", async () => {
  const propose = (pkg: typeof ready | typeof script, answer: string) => {
    const [input, output] = [new PassThrough(), new PassThrough()];
    output.once("data", () => setImmediate(() => input.write(`${answer}\n`)));
    return proposeShows({ signal: new AbortController().signal }, { fetchPackage: async () => pkg }, "0x01", {
      input,
      output,
    });
  };
  assert.deepEqual(
    [await propose(ready, ""), await propose(ready, "n"), await propose(script, "y")],
    ["program", "result", "result"],
  );
});
