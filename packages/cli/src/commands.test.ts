// Commands that need no chain, run in-process with temporary state folders.
import assert from "node:assert/strict";
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startRpcNode, testAddress, testHash } from "@quorate/testkit";
import { createContext } from "./framework/context.ts";
import { createOutput } from "./output/output.ts";
import { run } from "./program.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate commands "));
after(() => rmSync(folder, { recursive: true, force: true }));
const home = join(folder, "home");
const network = { chainId: 31_337, rpc: ["http://127.0.0.1:9"], market: testAddress(1), token: testAddress(2) };

async function call(
  argv: readonly string[],
  state = home,
  flags = ["--json"],
): Promise<{ code: number; value: Record<string, unknown> }> {
  let out = "";
  const sink = { write: (text: string | Uint8Array) => (out += String(text)) };
  const code = await run(["--home", state, ...flags, ...argv], () =>
    createOutput({ json: true, stdout: sink, stderr: { write: () => true } }),
  );
  return { code, value: out === "" ? {} : (JSON.parse(out) as Record<string, unknown>) };
}

mkdirSync(home);
const networks = { a: network, queries: { ...network, queryMarket: testAddress(9) } };
writeFileSync(join(home, "config.json"), JSON.stringify({ version: 1, network: "a", networks }));
const program = join(folder, "program.js");
writeFileSync(program, "export default () => 1");
const junk = join(folder, "junk.wasm");
writeFileSync(junk, "no module");
const cut = join(folder, "cut.js");
writeFileSync(cut, "export default () => {");
const card = join(folder, "card.json");
writeFileSync(card, JSON.stringify({ version: 1 }));
/** The first address of a local chain's market, with a wrong last digit. */
const MISTYPED = "0x5FbDB2315678afecb367f032d93F642f64180aa4";
const keyed = join(folder, "keyed");
mkdirSync(join(keyed, "keys"), { recursive: true });
writeFileSync(join(keyed, "keys", "someone.json"), JSON.stringify({ address: testAddress(7) }));

const trusting = join(folder, "trusting");
mkdirSync(trusting);
writeFileSync(join(trusting, "trust.json"), JSON.stringify({ version: 1, accept: "anyone" }));

const refused: readonly [string, string, number, readonly string[]][] = [
  ["a network without endpoints", "USAGE_NETWORK", 2, ["network", "add", "half", "--chain-id", "7"]],
  ["a network named like a path", "USAGE_NETWORK", 2, ["network", "add", "../x", "--rpc", "http://127.0.0.1:9"]],
  ["a chain id that is no number", "USAGE_NETWORK", 2, ["network", "add", "a", "--chain-id", "one"]],
  ["an endpoint without http://", "USAGE_NETWORK", 2, ["network", "add", "b", "--rpc", "127.0.0.1:9"]],
  [
    "a market with a mistyped digit",
    "USAGE_ADDRESS",
    2,
    ["network", "add", "a", "--chain-id", "7", "--market", MISTYPED],
  ],
  ["an endpoint that does not answer", "NODE_UNREACHABLE", 3, ["network", "add", "b", "--rpc", "http://127.0.0.1:9"]],
  ["an unknown network", "CONFIG_UNKNOWN_NETWORK", 2, ["network", "use", "none"]],
  [
    "an unknown network of a command",
    "CONFIG_UNKNOWN_NETWORK",
    2,
    ["account", "show", testAddress(5), "--network", "none"],
  ],
  ["an unknown key", "CONFIG_UNKNOWN_ACCOUNT", 2, ["account", "use", "nobody"]],
  ["a command that signs without a key", "CONFIG_NO_ACCOUNT", 2, ["account", "show"]],
  ["an address that is none", "USAGE_ADDRESS", 2, ["account", "show", "0x12"]],
  ["a token that is no address", "USAGE_ADDRESS", 2, ["account", "show", testAddress(5), "--token", "dollars"]],
  ["a node that does not answer", "NODE_UNREACHABLE", 3, ["account", "show", testAddress(5)]],
  ["a probation that is no number", "USAGE_NUMBER", 2, ["account", "claim", "first"]],
  ["a key named like a path", "USAGE_KEY_NAME", 2, ["account", "new", "../key"]],
  ["a trust that does not exist", "USAGE_TRUST", 2, ["trust", "accept", "everybody"]],
  ["a provider that is no address", "USAGE_ADDRESS", 2, ["trust", "allow", "Ember Grid"]],
  ["an organization without a name", "USAGE_TEXT", 2, ["trust", "allow", testAddress(5), "--organization", ""]],
  ["a certificate that is something else", "CERTIFICATE_INVALID", 2, ["check", card]],
  ["a program that is missing", "USAGE_FILE", 2, ["job", "preview", join(folder, "none.js")]],
  ["a program that is a folder", "USAGE_FILE", 2, ["job", "preview", folder]],
  ["data that are a folder", "USAGE_FILE", 2, ["job", "preview", program, "--data", "."]],
  ["a limit that is no size", "USAGE_SIZE", 2, ["job", "preview", program, "--memory", "lots"]],
  ["a way that does not exist", "USAGE_VIA", 2, ["job", "request", program, "--price", "1", "--via", "post"]],
  ["a label of 201 letters", "USAGE_LABEL", 2, ["job", "request", program, "--price", "1", "--label", "a".repeat(201)]],
  [
    "a callback that is no address",
    "USAGE_ADDRESS",
    2,
    ["job", "request", program, "--price", "1", "--callback", "shop"],
  ],
  ["a request for a file that is no module", "PROGRAM_UNUSABLE", 2, ["job", "request", junk, "--price", "1"]],
  [
    "a run of JavaScript that does not parse",
    "PROGRAM_UNUSABLE",
    2,
    ["job", "run", cut, "--price", "1", "--yes", "--home", trusting],
  ],
  ["a run while nobody is trusted", "TRUST_NOBODY", 4, ["job", "run", program, "--price", "1", "--yes"]],
  ["gas for no callback", "USAGE_CALLBACK", 2, ["job", "request", program, "--price", "1", "--callback-gas", "9"]],
  ["a run in a script without a word on money", "USAGE_CONFIRM", 2, ["job", "run", program, "--price", "1"]],
  ["a job id that is none", "USAGE_JOB", 2, ["job", "watch", "0xzz"]],
  ["a beginning that no job has", "JOB_UNKNOWN", 4, ["job", "offers", "0xffffffff"]],
  ["a wait that is no duration", "USAGE_DURATION", 2, ["job", "result", testHash(1), "--wait", "long"]],
  ["a comma that many read as decimals", "USAGE_AMOUNT", 2, ["account", "deposit", "10,50"]],
  ["a price with two readings", "USAGE_AMOUNT", 2, ["job", "request", program, "--price", "1,000"]],
  ["a market that does not exist", "USAGE_MARKET", 2, ["account", "deposit", "1", "--market", "fish"]],
  ["a verifier without a hash", "USAGE_NETWORK", 2, ["network", "add", "a", "--verifier", "sealed-answer"]],
  ["a query without a provider", "USAGE_QUERY", 2, ["query", "ask", "--attribute", "income"]],
  [
    "a name of 201 letters",
    "USAGE_LABEL",
    2,
    ["query", "ask", "--url", "http://127.0.0.1:9", "--subject", card, "--asker-name", "a".repeat(201)],
  ],
  [
    "a card that is none",
    "USAGE_CARD",
    2,
    ["query", "ask", "--network", "queries", "--url", "http://127.0.0.1:9", "--subject", card],
  ],
  ["a query id that is none", "USAGE_QUERY", 2, ["query", "ask", "0xzz", "--home", keyed]],
  ["a query of a key that has none", "QUERY_UNKNOWN", 4, ["query", "answer", "0x12345678", "--home", keyed]],
  ["a consent request that is none", "CONSENT_REQUEST_INVALID", 2, ["subject", "consent", card]],
  ["a consent request that is missing", "USAGE_FILE", 2, ["subject", "consent", join(folder, "none.json")]],
  ["ID details with a part missing", "USAGE_PAPERS", 2, ["subject", "enroll", "CODE-CODE", "--name", "Ada"]],
  ["a data provider by only its URL", "USAGE_DOMAIN", 2, ["subject", "card", "--url", "http://127.0.0.1:9"]],
  ["a domain provider that this key never met", "USAGE_DOMAIN", 2, ["subject", "record", "--home", keyed]],
  ["a receipt that is none", "RECEIPT_INVALID", 2, ["query", "verify", card, "--provider", testAddress(5)]],
  ["a data provider before init", "CONFIG_NO_DOMAIN", 2, ["data-provider", "start"]],
  ["records before init", "CONFIG_NO_DOMAIN", 2, ["data-provider", "import", program, "--mapping", card]],
  [
    "records of a strange format",
    "USAGE_FORMAT",
    2,
    ["data-provider", "import", "x", "--mapping", card, "--format", "xls"],
  ],
  ["a definition that is none", "DATASET_INVALID", 2, ["data-provider", "init", card, "--name", "Payroll"]],
  ["an audit since no day", "USAGE_DATE", 2, ["data-provider", "audit", "--since", "yesterday"]],
  ["an erasure of nobody", "USAGE_COMMAND_LINE", 2, ["data-provider", "erase"]],
  ["an erasure of a person and a file", "USAGE_COMMAND_LINE", 2, ["data-provider", "erase", "E1", "--from", card]],
  ["a provider before init", "CONFIG_NO_PROVIDER", 2, ["provider", "status"]],
  ["an explanation before init", "CONFIG_NO_PROVIDER", 2, ["provider", "explain", testHash(1)]],
  ["a port beyond the last", "USAGE_NUMBER", 2, ["relay", "start", "--port", "65536"]],
  ["relay settings that are missing", "CONFIG_INVALID", 2, ["relay", "start", "--config", join(folder, "none.json")]],
  ["relay settings that are no object", "CONFIG_INVALID", 2, ["relay", "start", "--config", program]],
  ["blocks faster than a second", "USAGE_NUMBER", 2, ["devnet", "start", "--block-time", "10"]],
  ["a market on a port that fetch refuses", "USAGE_NUMBER", 2, ["devnet", "start", "--port", "10080"]],
  ["a market whose web app would get such a port", "USAGE_NUMBER", 2, ["devnet", "start", "--port", "5995"]],
  ["a backup of nothing", "STATE_MISSING", 2, ["backup", join(folder, "copy"), "--home", join(folder, "nothing")]],
  ["a restore of something else", "BACKUP_INVALID", 2, ["restore", home, "--home", join(folder, "new")]],
];

/** With --json, these are decimal numbers. */
const refusedWithoutJson: typeof refused = [
  ["a fee with two readings", "USAGE_NETWORK", 2, ["network", "add", "a", "--chain-id", "7", "--max-fee", "1.500"]],
  ["a point that many read as thousands", "USAGE_AMOUNT", 2, ["account", "deposit", "1.000"]],
  [
    "a threshold with two readings",
    "VALUE_INVALID",
    2,
    ["query", "ask", "--url", "http://127.0.0.1:9", "--subject", card, "--attribute", "a", "--at-least", "200.000"],
  ],
  [
    "a range with two readings",
    "VALUE_INVALID",
    2,
    ["query", "ask", "--url", "http://127.0.0.1:9", "--subject", card, "--attribute", "a", "--between", "1", "200.000"],
  ],
];

for (const row of [...refused, ...refusedWithoutJson]) {
  const [what, code, exit, argv] = row;
  test(`${what} fails with ${code} and exit code ${exit}`, async () => {
    const { code: found, value } = await call(argv, home, refused.includes(row) ? ["--json"] : []);
    assert.deepEqual([(value.error as { code: string } | undefined)?.code, found], [code, exit], JSON.stringify(value));
  });
}

test("rejects an ambiguous number with both interpretations, before any RPC call", async () => {
  const argv = ["account", "deposit", "1.000", "--account", "someone", "--home", keyed];
  const { message } = (await call(argv, home, [])).value.error as { message: string };
  assert.equal(
    message,
    `The amount can't be taken as a number: "1.000" can mean 1 or 1000. Write it one of these two ways.`,
  );
});

test("prints no RPC endpoint's key, even from a mistyped URL", async () => {
  const state = mkdtempSync(join(folder, "keys-"));
  const add = (url: string) =>
    call(["network", "add", "a", "--rpc", url, "--chain-id", "31337", "--market", network.market], state);

  const [added, listed] = [
    await add("http://me:Key12345@127.0.0.1:9/Key12345"),
    await call(["network", "list"], state),
  ];
  const refused = await call(["network", "verify-bytecode", "--rpc", "wss://127.0.0.1:9/Key12345"], state);
  const misspelled = await call(["network", "add", "b", "--rcp=http://127.0.0.1:9/Key12345"], state);
  assert.deepEqual([added.value.rpc, listed.code, refused.code], [["127.0.0.1:9"], 0, 2]);
  assert.doesNotMatch(JSON.stringify([added, listed, refused, misspelled]), /Key12345/);
});

test("reports each corrupt file in a state folder", async () => {
  const garbage = mkdtempSync(join(folder, "garbage-"));
  for (const name of ["config.json", "trust.json"]) writeFileSync(join(garbage, name), "\u0000\u0001garbage");
  assert.equal(((await call(["network", "list"], garbage)).value.error as { code: string }).code, "CONFIG_INVALID");
  writeFileSync(join(garbage, "config.json"), JSON.stringify({ version: 1, networks: { a: network } }));
  assert.equal(((await call(["trust", "show"], garbage)).value.error as { code: string }).code, "TRUST_POLICY_INVALID");
  for (const name of ["keys", "jobs", "provider"]) writeFileSync(join(garbage, name), "a file, no folder");
  const listed = await call(["account", "list"], garbage);
  assert.deepEqual([(listed.value.error as { code: string }).code, listed.code], ["FILE_UNUSABLE", 2]);
  const jobs = await call(["job", "list"], garbage);
  assert.deepEqual([(jobs.value.error as { code: string }).code, jobs.code], ["FILE_UNUSABLE", 2]);
});

test("rejects a state folder that is a file", async () => {
  const { code, value } = await call(["network", "use", "a"], program);
  assert.deepEqual([(value.error as { code: string }).code, code], ["CONFIG_INVALID", 2]);
});

test("a damaged key doesn't become the default", async () => {
  const state = join(folder, "damaged");
  mkdirSync(join(state, "keys"), { recursive: true });
  writeFileSync(join(state, "keys", "whole.json"), JSON.stringify({ address: testAddress(7) }));
  writeFileSync(join(state, "keys", "cut.json"), '{"address": "0x');
  assert.equal((await call(["account", "use", "whole"], state)).code, 0);
  const { value } = await call(["account", "use", "cut"], state);
  assert.equal((value.error as { code: string }).code, "KEYSTORE_INVALID");
  assert.equal((await call(["account", "list"], state)).value.default, "whole");
});

/** Like `call`, in a copy of the shared state folder, for a test that changes settings. */
function callInCopy(): (argv: readonly string[]) => ReturnType<typeof call> {
  const state = mkdtempSync(join(folder, "copy-"));
  cpSync(home, state, { recursive: true });
  return (argv) => call(argv, state);
}

test("saves a network's query market and accepted verifiers", async () => {
  const call = callInCopy();
  const hash = `0x${"ab".repeat(32)}`;
  const other = `0x${"CD".repeat(32)}`;
  const options = ["--query-market", testAddress(9), "--verifier", `scorecard=${hash}`, `scorecard=${other}`];
  const { value } = await call(["network", "add", "a", ...options]);
  assert.equal(value.queryMarket, testAddress(9));
  assert.deepEqual(value.verifiers, { scorecard: [hash, other.toLowerCase()] });
  const again = (await call(["network", "add", "a", "--confirmations", "3"])).value;
  assert.deepEqual([again.queryMarket, again.verifiers], [value.queryMarket, value.verifiers]);
});

test("saves the default network and the trust policy", async () => {
  const call = callInCopy();
  assert.deepEqual((await call(["network", "use", "a"])).value, { network: "a" });
  const added = await call(["network", "add", "a", "--confirmations", "5", "--relay", "http://127.0.0.1:1"]);
  assert.equal(added.value.confirmations, 5);
  assert.deepEqual(added.value.relays, ["http://127.0.0.1:1"]);
  assert.equal(added.value.chainId, 31_337);
  const careful = (await call(["network", "add", "a", "--agreement", "3", "--max-fee", "0.5"])).value;
  assert.deepEqual([careful.agreement, careful.maxFeeGwei], [3, 0.5]);

  const empty = (await call(["trust", "show"])).value;
  assert.deepEqual([empty.accept, empty.allow, empty.deny], ["allow-list", [], []]);

  const allowed = await call(["trust", "allow", testAddress(5).toLowerCase(), "--organization", "Five"]);
  assert.deepEqual(allowed.value, { provider: testAddress(5), organization: "Five" });
  await call(["trust", "allow", testAddress(6)]);
  await call(["trust", "deny", testAddress(6), "--reason", "late"]);
  await call(["trust", "accept", "anyone"]);
  const { value } = await call(["trust", "show"]);
  assert.equal(value.accept, "anyone");
  assert.deepEqual(value.allow, [{ provider: testAddress(5), organization: "Five" }]);
  assert.deepEqual(value.deny, [{ provider: testAddress(6), reason: "late" }]);

  const pinned = await call(["trust", "allow", testAddress(5), "--agent", testAddress(7), testAddress(8)]);
  assert.deepEqual(pinned.value, { provider: testAddress(5), agents: [testAddress(7), testAddress(8)] });
  assert.deepEqual((await call(["trust", "show"])).value.allow, [pinned.value]);
  await call(["trust", "deny", testAddress(5)]);
  await call(["trust", "forget", testAddress(6)]);
  const later = (await call(["trust", "show"])).value;
  assert.deepEqual([later.allow, later.deny], [[], [{ provider: testAddress(5) }]]);
});

test("lists a settled job with or without a result, and as opened while the RPC endpoint is down", async (t) => {
  const state = mkdtempSync(join(folder, "jobs-"));
  // Phase and outcome on chain: a result, open, a failed program, a report, no majority.
  const states = [
    [2, 1],
    [1, 0],
    [2, 2],
    [2, 3],
    [3, 0],
  ];
  const listJobIds = states.map((_, index) => testHash(index + 1));
  const node = await startRpcNode({
    eth_call: ([call]) => {
      const words = states[listJobIds.findIndex((id) => (call as { data: string }).data.endsWith(id.slice(2)))] ?? [];
      return `0x${words.map((word) => String(word).padStart(64, "0")).join("")}${"0".repeat(64 * 19)}`;
    },
  });
  t.after(() => node.close());
  const networks = { a: { ...network, rpc: [node.url] } };
  writeFileSync(join(state, "config.json"), JSON.stringify({ version: 1, network: "a", networks }));
  mkdirSync(join(state, "jobs"));
  const box = { cipher: "aes-256-gcm", nonce: "AAAA", tag: "AAAA", ciphertext: "AAAA" };
  const times = { createdAt: 1, createdAtBlock: 1, publishedAt: 2, expiry: 3 };
  const summary = { requester: testAddress(1), token: testAddress(2), isSent: true, ...times };
  for (const jobId of listJobIds) {
    const file = { version: 2, kdf: "key", open: summary, ...box };
    writeFileSync(join(state, "jobs", `${jobId}.json`), JSON.stringify(file));
  }
  const stages = async (): Promise<unknown> =>
    ((await call(["job", "list"], state)).value.jobs as { stage: string; hasResult?: boolean }[]).map(
      ({ stage, hasResult }) => `${stage} ${hasResult}`,
    );
  assert.deepEqual(await stages(), ["settled true", "opened undefined", ...Array(3).fill("settled false")]);
  let text = "";
  const stdout = { write: (more: string | Uint8Array) => (text += String(more)) };
  await run(["--home", state, "job", "list"], () => createOutput({ json: false, stdout, stderr: stdout }));
  assert.deepEqual(text.match(/(?<=UTC {2}).*\S/g), ["settled", "opened", ...Array(3).fill("no result")]);
  node.close();
  assert.deepEqual(await stages(), Array(5).fill("opened undefined"));
});

test("provider status falls back to local data while the RPC endpoint is down", async () => {
  const state = mkdtempSync(join(folder, "provider-"));
  writeFileSync(join(state, "config.json"), JSON.stringify({ version: 1, network: "a", networks: { a: network } }));
  for (const name of ["keys", "provider"]) mkdirSync(join(state, name));
  writeFileSync(join(state, "keys", "agent.json"), JSON.stringify({ address: testAddress(7) }));
  const settings = { version: 1, provider: testAddress(5), agentKey: "agent", isolation: "process" };
  const health = { host: "127.0.0.1", port: 0 };
  writeFileSync(join(state, "provider", "provider.json"), JSON.stringify({ ...settings, health }));
  const jobCounts = { done: 0, notHired: 0, underWay: 0, unknown: 0 };
  assert.deepEqual(await call(["provider", "status"], state), {
    code: 0,
    value: { provider: testAddress(5), agent: testAddress(7), jobs: [], jobCounts, waiting: [] },
  });

  mkdirSync(join(state, "provider", "data"));
  const problemWith = async (more: object): Promise<string> => {
    const link = {
      url: `postgres://data:secret@localhost/data?host=${state}`,
      id: crypto.randomUUID(),
      failoverSeconds: 10,
      ...more,
    };
    writeFileSync(join(state, "provider", "data", "database.json"), JSON.stringify(link));
    return String((await call(["provider", "status"], state)).value.databaseProblem);
  };
  assert.match(await problemWith({}), /^Can't use PostgreSQL at .* Check that it's running/);
  assert.match(await problemWith({ moving: "there" }), /half moved\. Run quorate migrate --to postgres/);
});

test("names a folder that isn't writable", async () => {
  const closed = mkdtempSync(join(folder, "closed-"));
  chmodSync(closed, 0o500);
  const { code, value } = await call(["trust", "accept", "anyone"], closed);
  chmodSync(closed, 0o700);
  // Root can write anywhere.
  if (process.getuid?.() === 0) assert.equal(code, 0);
  else assert.deepEqual([(value.error as { code: string }).code, code], ["FILE_UNUSABLE", 2]);
});

test("a suggested next command repeats --home", async () => {
  const { message } = (await call(["subject", "card"], keyed)).value.error as { message: string };
  assert.ok(
    message.endsWith(`then: quorate subject enroll CODE --provider 0x… --url https://… --home '${keyed}'`),
    message,
  );
});

test("verifies a receipt without a configured network, against a given chain or offline", async () => {
  const released = new URL("../../../test/vectors/released.json", import.meta.url);
  const { provider, questions } = JSON.parse(readFileSync(released, "utf8")) as {
    readonly provider: string;
    readonly questions: readonly { readonly answer: boolean; readonly receipt?: unknown }[];
  };
  const { answer, receipt } = questions.find((question) => question.receipt !== undefined) ?? {};
  const file = join(folder, "receipt.json");
  writeFileSync(file, JSON.stringify(receipt));
  const verify = ["query", "verify", file, "--provider", provider, "--max-age", "3650d"];
  const empty = join(folder, "no networks");
  const offline = await call([...verify, "--offline"], empty);
  assert.deepEqual([offline.value.answer, offline.value.anchored], [answer, false], JSON.stringify(offline.value));
  assert.equal(((await call(verify, empty)).value.error as { code: string }).code, "CONFIG_NO_NETWORK");
  const named = await call([...verify, "--market", testAddress(9), "--rpc", "http://127.0.0.1:9"], empty);
  assert.equal((named.value.error as { code: string }).code, "NODE_UNREACHABLE");
});

test("names a slow RPC endpoint while waiting for it", async (t) => {
  const node = await startRpcNode({
    eth_chainId: () => {
      t.mock.timers.tick(3_000);
      return "0x7a69";
    },
  });
  t.after(() => node.close());
  const state = mkdtempSync(join(folder, "slow-"));
  const networks = { a: { ...network, rpc: [node.url] } };
  writeFileSync(join(state, "config.json"), JSON.stringify({ version: 1, networks }));
  let printed = "";
  const sink = { write: (text: string | Uint8Array) => (printed += String(text)) };
  const output = createOutput({ json: true, stdout: sink, stderr: sink });
  t.mock.timers.enable({ apis: ["setTimeout"] });
  await createContext({ home: state, json: true }, output, new AbortController().signal).publicClient();
  assert.equal(printed, `… waiting for ${new URL(node.url).host} to answer\n`);
});

test("job map refuses an origin without a block, which would change when it's resumed", async () => {
  const [recipe, table] = [join(folder, "recipe.json"), join(folder, "tasks.csv")];
  const source = { chainId: 31_337, contract: testAddress(2), function: "supply() returns (uint256 all)" };
  writeFileSync(recipe, JSON.stringify({ version: 1, kind: "calls", ...source }));
  writeFileSync(table, "n\n1\n2\n");
  const map = ["job", "map", program, "--origin", recipe, "--each", table, "--price", "1", "--yes"];
  const { value } = await call([...map, "--out", join(folder, "mapped")], trusting);
  assert.match(JSON.stringify(value), /"ORIGIN_INVALID".*job map needs the same data each time/);
});
