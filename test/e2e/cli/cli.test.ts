// Tests the CLI on a running market, following docs/use/cli.md and docs/operate/provider.md. The tests share the
// market, but each has its own user, key and home folder.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, type TestContext, test } from "node:test";
import { createFaucet } from "@quorate/devnet";
import { findProgram } from "@quorate/programs";
import { fixDraw } from "@quorate/sdk/internal/draws";
import { fileSendingStore, loadKeystore } from "@quorate/service/internal";
import { until } from "@quorate/testkit";
import { type Address, createWalletClient, erc20Abi, type Hex, http, parseUnits, sha256 } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { lazy, step } from "../../support/fixtures.ts";
import { createWeakKey } from "../support/keys.ts";
import { assertMonitored } from "../support/monitoring.ts";
import { folder, market, newcomers, setAutomine } from "./market.ts";
import { fails, inShell, notGreen, ok, oneLine, quorate, type Running, startCommand } from "./quorate.ts";

const PROGRAM = `export default function ({ files, args }) {
  const rows = files.text("readings-of-may.csv").trim().split("\\n").slice(1);
  const values = rows.map((row) => Number(row.split(",")[1])).sort((a, b) => a - b);
  return { station: args[0], readings: values.length, median: values[Math.floor(values.length / 2)] };
}
`;
const DATA = "hour,temperature\n0,11.5\n1,10.25\n2,9.75\n";
const RESULT = { station: "north pier", readings: 3, median: 10.25 };
const HEX32 = /^0x[0-9a-f]{64}$/;
const ADDRESS = /^0x[0-9a-fA-F]{40}$/;

const files = join(folder, "my files");
const PASSPHRASE = "correct horse";

/** Default flags for test jobs. */
const JOB_FLAGS = ["--price", "150", "--bond", "100", "--commit-window", "10m", "--reveal-window", "10m"];
const work = (): string[] => [
  join(files, "program.js"),
  "--data",
  `readings-of-may.csv=${join(files, "readings of may.csv")}`,
  "--arg",
  "north pier",
];

before(() => {
  mkdirSync(files);
  writeFileSync(join(files, "program.js"), PROGRAM);
  writeFileSync(join(files, "readings of may.csv"), DATA);
});

type User = { readonly home: string; readonly env: { readonly QUORATE_PASSPHRASE: string } };

/** A user who has never run a command. */
function newHome(): User {
  return { home: join(mkdtempSync(join(folder, "user ")), "home"), env: { QUORATE_PASSPHRASE: PASSPHRASE } };
}

/**
 * A user of the local network with a key, gas and tokens, who allows every provider but the cheapest.
 *
 * @param tokens Whole test dollars in the wallet.
 */
async function newUser(tokens = 2_000n): Promise<{ readonly user: User; readonly address: Address }> {
  const user = newHome();
  const address = await createWeakKey(user.home, "user", { passphrase: PASSPHRASE });
  const config = JSON.parse(readFileSync(join(market.requester.home, "config.json"), "utf8"));
  writeFileSync(join(user.home, "config.json"), JSON.stringify({ ...config, account: "user" }));
  const [cheapest, ...others] = market.providers;
  const allow = others.map(({ name, provider }) => ({ provider, organization: name }));
  const deny = [{ provider: cheapest?.provider, reason: "asked too little" }];
  writeFileSync(join(user.home, "trust.json"), JSON.stringify({ version: 1, allow, deny }));
  const faucet = createFaucet(market.client, market.deployment.token);
  await withAutomine(() => faucet.fund([{ account: address, ether: "5", tokens: tokens * 1_000_000n }]));
  return { user, address };
}

/** Mines each transaction at once while the body runs. Otherwise it waits for the next block, as on a real chain. */
async function withAutomine<T>(body: () => Promise<T>): Promise<T> {
  await setAutomine(true);
  try {
    return await body();
  } finally {
    await setAutomine(false);
  }
}

/** Starts a command that is killed when the test ends. */
function startFor(t: TestContext, args: readonly string[], user: User): Running {
  const command = startCommand(args, user);
  t.after(() => command.child.kill("SIGKILL"));
  return command;
}

const countJobs = async (user: User): Promise<number> => ((await ok(["job", "list"], user)).jobs as unknown[]).length;

/** A user whose only job is private and has been accepted. */
const settledJob = lazy(async () => {
  const { user } = await newUser();
  const { jobId } = await withAutomine(() =>
    ok(["job", "run", ...work(), ...JOB_FLAGS, "--offers", "4", "--yes"], user),
  );
  return { user, jobId: jobId as Hex };
});

function addNetwork(options: {
  readonly home: string;
  readonly env?: Readonly<Record<string, string>>;
}): Promise<Record<string, unknown>> {
  return ok(
    [
      "network",
      "add",
      "local",
      "--rpc",
      market.rpc,
      "--market",
      market.deployment.market,
      "--token",
      market.deployment.token,
      "--relay",
      ...market.relays.map(({ url }) => url),
      "--from-block",
      String(market.deployment.fromBlock),
      "--confirmations",
      "1",
    ],
    options,
  );
}

test("adds a network with the chain ID from its RPC endpoint, and rejects a wrong one", async () => {
  const user = newHome();
  const added = await addNetwork(user);
  assert.equal(added.name, "local");
  assert.equal(added.chainId, market.deployment.chainId);
  assert.deepEqual(
    added.relays,
    market.relays.map(({ url }) => url),
  );
  const listed = await ok(["network", "list"], user);
  assert.equal(listed.default, "local");
  assert.deepEqual(Object.keys(listed.networks as object), ["local"]);

  await fails(["network", "add", "gone", "--rpc", "http://127.0.0.1:9"], { code: "NODE_UNREACHABLE", exit: 3 }, user);
  const wrong = ["--rpc", market.rpc, "--chain-id", "5", "--market", market.deployment.market];
  await ok(["network", "add", "wrong", ...wrong, "--token", market.deployment.token], user);
  await fails(
    ["account", "show", market.requester.address, "--network", "wrong"],
    { code: "CONFIG_WRONG_CHAIN", exit: 2 },
    user,
  );
  await ok(["network", "use", "local"], user);
});

test("a key is imported from standard input, and opens with its passphrase only", async () => {
  const user = newHome();
  const { home } = user;
  await addNetwork(user);
  const privateKey: Hex = `0x${randomBytes(32).toString("hex")}`;
  const address = privateKeyToAddress(privateKey);
  const imported = await ok(["account", "import", "user"], { ...user, stdin: `${privateKey.slice(2)}\n` });
  assert.deepEqual(imported, { name: "user", address, file: join(home, "keys", "user.json") });
  assert.doesNotMatch(readFileSync(join(home, "keys", "user.json"), "utf8"), new RegExp(privateKey.slice(2), "i"));
  assert.deepEqual(await ok(["account", "list"], user), { default: "user", keys: [{ name: "user", address }] });
  await fails(["account", "import", "user"], { code: "USAGE_KEY_EXISTS", exit: 2 }, { ...user, stdin: privateKey });
  const wrong = { home, env: { QUORATE_PASSPHRASE: "wrong" } };
  await fails(["account", "deposit", "1"], { code: "PASSPHRASE_WRONG", exit: 2 }, wrong);
  await fails(["account", "deposit", "1"], { code: "USAGE_NO_PASSPHRASE", exit: 2 }, { home });
});

test("tokens go from the requester of the local market to the user's wallet, into the market and out again", async () => {
  const { user, address } = await newUser(0n);
  const theirs = ["--passphrase-file", join(market.requester.home, "passphrase")];
  const paid = await withAutomine(() =>
    ok([...theirs, "account", "withdraw", "2000", "--to", address], { home: market.requester.home }),
  );
  assert.match(paid.hash as string, HEX32);
  assert.equal(paid.amount, "2000000000");

  const deposited = await withAutomine(() => ok(["account", "deposit", "100.5"], user));
  assert.deepEqual({ ...deposited, hash: "" }, { hash: "", account: address, amount: "100500000" });
  const shown = await ok(["account", "show", "user"], user);
  assert.equal(shown.address, address);
  assert.deepEqual([shown.wallet, shown.free, shown.locked], ["1899500000", "100500000", "0"]);
  assert.equal((shown.standing as { onProbation: boolean }).onProbation, false);

  const deposit = await fails(["account", "deposit", "999999"], { code: "TOKEN_BALANCE_TOO_LOW", exit: 4 }, user);
  assert.match(deposit.message, /holds 1899\.5 tUSD, and 999999 tUSD is needed/);
  const code = "INSUFFICIENT_FREE_BALANCE";
  const withdrawal = await fails(["account", "withdraw", "999999"], { code, exit: 4 }, user);
  assert.match(withdrawal.message, /is 100\.5 tUSD, and 999999 tUSD is needed\. .*withdraw all$/);
  const nothing = { code: "USAGE_AMOUNT", exit: 2 };
  await Promise.all(["deposit", "withdraw"].map((move) => fails(["account", move, "0"], nothing, user)));
});

test("a payment whose command was killed is made once, however often the command is run again", async () => {
  const { user, address } = await newUser();
  await withAutomine(() => ok(["account", "deposit", "100"], user));
  const [friend = "0x", other = "0x"] = [1, 2].map(() => privateKeyToAddress(`0x${randomBytes(32).toString("hex")}`));
  const balanceOf = (account: string): Promise<bigint> =>
    market.client.readContract({
      address: market.deployment.token,
      abi: erc20Abi,
      functionName: "balanceOf",
      args: [account as Address],
    });
  const notes = join(user.home, "sending", `payments-${market.deployment.chainId}-${address.toLowerCase()}.json`);
  const pay = ["account", "withdraw", "2", "--to", friend];
  const killed = startCommand(pay, user);
  await until(() => existsSync(notes) && readFileSync(notes, "utf8").includes(friend.toLowerCase()), {
    what: "the note of a payment",
    everyMs: 10,
    timeoutMs: 60_000,
  });
  killed.child.kill("SIGKILL");
  await killed.ended();
  assert.equal((await ok(pay, user)).resumed, true);
  assert.equal(await balanceOf(friend), 2_000_000n);
  await withAutomine(async () => {
    // Another payment is not taken for it.
    assert.equal((await ok([...pay.slice(0, -1), other], user)).resumed, undefined);
    assert.equal((await ok(pay, user)).resumed, undefined);
    assert.equal(await balanceOf(friend), 4_000_000n);
    await ok(["devnet", "fund", "--amount", "6"], user);
    assert.equal(await balanceOf(address), 1_906_000_000n);

    assert.equal((await ok(["devnet", "fund", other, "--amount", "3"], user)).tokens, "3000000");
    assert.equal(await balanceOf(other), 5_000_000n);
  });

  const { market: jobs, token } = market.deployment;
  const paid = [jobs, token].flatMap((lost) => [
    ["withdraw", "1", "--to", lost],
    ["deposit", "1", "--for", lost],
  ]);
  const refused = { code: "USAGE_RECEIVER", exit: 2 };
  await Promise.all(paid.map((payment) => fails(["account", ...payment], refused, user)));
});

test("lists online providers with their limits and prices", async () => {
  const { user } = await newUser();
  const providers = await until(
    async () => {
      const all = (await ok(["provider", "list"], user)).providers as {
        provider: string;
        from: string;
        terms?: object;
      }[];
      const listed = all.filter(({ provider }) => !newcomers.has(provider.toLowerCase()));
      return listed.length === market.providers.length && listed.every(({ terms }) => terms !== undefined) && listed;
    },
    { timeoutMs: 60_000, what: "the terms of all providers" },
  );
  const own = providers.find(({ provider }) => provider === market.providers[0]?.provider);
  assert.equal(own?.from, String(parseUnits(String(market.providers[0]?.price), 6)));
  const shown = (await quorate(["provider", "list"], user)).stdout.toString();
  assert.match(shown, new RegExp(`${own?.provider}  10 min, 2G, from [\\d.]+ tUSD  ${market.providers[0]?.name}\n`));
});

test("doesn't upload a job that providers would reject, and names the options to change", async () => {
  const { user } = await newUser();
  const tooMuch = ["--wall-time", "20m", "--price", "0.01", "--bond", "1"];
  const refused = await fails(
    ["job", "run", ...work(), ...tooMuch, "--yes"],
    { code: "TERMS_NOT_TAKEN", exit: 4 },
    user,
  );
  assert.match(
    refused.message,
    /: 0 of the 4 that are online .* it needs 3\. They take it with --wall-time 10m --price [\d.]+, which leaves the program less than you asked for\. Nothing was uploaded/,
  );
  assert.deepEqual((await ok(["job", "list"], user)).jobs, []);
  const slow = join(files, "slow");
  mkdirSync(slow);
  writeFileSync(join(slow, "one.js"), "export default 1");
  writeFileSync(join(slow, "quorate.json"), '{ "program": "one.js", "wallTime": "20m" }');
  const asked = (await quorate(["package", "price", slow], user)).stdout.toString();
  assert.match(asked, /^0x\w{40} {2}takes it only with --wall-time 10m {2}/);
});

test("previews a program locally before paying", async () => {
  const { user } = await newUser();
  const told = await quorate(["job", "preview", ...work()], user);
  assert.match(told.stderr, /a job with 3 providers would cost about [\d.]+ tUSD\. Ask for it with --price [\d.]+\n$/);
  const tried = await ok(["job", "preview", ...work()], user);
  assert.equal(tried.kind, "ok");
  assert.deepEqual(JSON.parse(tried.outputText as string), RESULT);
  writeFileSync(join(files, "broken.js"), "export default function () { throw new Error('no'); }\n");
  const broken = join(files, "broken.js");
  await fails(["job", "preview", broken], { code: "JOB_FAILED", exit: 5 }, user);
  await fails(["job", "run", broken, ...JOB_FLAGS, "--yes"], { code: "JOB_FAILED", exit: 5 }, user);
  const nowhere = ["--out", join(files, "no such folder", "result.json")];
  await fails(["job", "run", ...work(), ...JOB_FLAGS, "--yes", ...nowhere], { code: "FILE_UNUSABLE", exit: 2 }, user);
  assert.deepEqual((await ok(["job", "list"], user)).jobs, []);
});

test("a job is requested, opened and watched by separate commands, each of them interrupted", async (t) => {
  const { user } = await newUser();
  // The escrow is paid from the free balance and the wallet together.
  await withAutomine(() => ok(["account", "deposit", "100.5"], user));
  t.after(() => {
    for (const { process } of market.providers) process().signal("SIGCONT");
  });

  const jobId = await step(
    t,
    "a job is requested, its offers are judged, and a request that dies at once is kept",
    async () => {
      const requesting = startCommand(["job", "request", ...work(), ...JOB_FLAGS, "--label", "may's median"], user);
      const jobId = (await requesting.says(/requested job (0x[0-9a-f]{64})/))[1] as Hex;
      requesting.child.kill("SIGKILL");
      await requesting.ended();

      const { jobs } = (await ok(["job", "list"], user)) as { jobs: Record<string, unknown>[] };
      assert.deepEqual(
        jobs.map((job) => ({ jobId: job.jobId, label: job.label, stage: job.stage })),
        [{ jobId, label: "may's median", stage: "requested" }],
      );
      const offers = await until(
        async () => {
          const shown = await ok(["job", "offers", jobId.slice(0, 8), "--wait", "2s"], user);
          return (shown.offers as unknown[]).length >= market.providers.length && shown;
        },
        { timeoutMs: 120_000, what: "an offer from every provider" },
      );
      const selection = offers.selection as { complete: boolean; chosen: { role: string }[]; refused: unknown[] };
      assert.equal(selection.complete, true, JSON.stringify(offers));
      assert.deepEqual(
        selection.chosen.map(({ role }) => role),
        ["seat", "seat", "seat", "spare"],
      );
      assert.match(JSON.stringify(selection.refused), /asked too little/);
      await fails(["job", "watch", jobId], { code: "JOB_NOT_OPEN", exit: 4 }, user);
      await fails(["job", "result", jobId], { code: "JOB_NOT_SETTLED", exit: 3 }, user);
      return jobId;
    },
  );

  const escrow = await step(
    t,
    "opening is asked for, survives a kill, and pays once when two do it at the same time",
    async () => {
      // They have made their offers. While stopped, they can't settle the job before it's watched.
      for (const { process } of market.providers) process().signal("SIGSTOP");
      await fails(["job", "open", jobId], { code: "USAGE_CONFIRM", exit: 2 }, user);

      const killed = startCommand(["job", "open", jobId, "--yes"], user);
      await killed.says(/paying into the contract/);
      killed.child.kill("SIGKILL");
      await killed.ended();

      const ended = await Promise.all([1, 2].map(() => quorate(["job", "open", jobId, "--yes", "--json"], user)));
      for (const { code, stderr } of ended) assert.equal(code, 0, stderr);
      const both = ended.map(oneLine) as { jobId: string; escrow: string; hash: string; resumed?: boolean }[];
      assert.ok(both.some(({ resumed }) => resumed === true));
      const [first, second] = both;
      assert.equal(first?.jobId, jobId);
      assert.equal(first?.hash, second?.hash, "one transaction opened it");
      const escrow = first?.escrow as string;
      // 3 seats at the highest payable price of 0.12, plus 5% of that for the spare and 5% of the suggested maximum
      // price of 0.14 for settling.
      assert.equal(escrow, "373000");
      const { wallet, free } = (await ok(["account", "show"], user)) as { wallet: string; free: string };
      assert.equal(BigInt(wallet) + BigInt(free), 2_000_000_000n - BigInt(escrow));
      const { jobs } = (await ok(["job", "list"], user)) as { jobs: { stage: string }[] };
      assert.deepEqual(
        jobs.map(({ stage }) => stage),
        ["opened"],
      );
      return escrow;
    },
  );

  await step(t, "Ctrl-C leaves the job running and says how to come back; the next watch goes to the end", async () => {
    const watching = startCommand(["job", "watch", jobId], user);
    await watching.says(/… job 0x\w+: /);
    watching.child.kill("SIGINT");
    const { code, stderr } = await watching.ended();
    assert.equal(code, 130, stderr);
    assert.match(stderr, new RegExp(`INTERRUPTED: Stopped. The job keeps running.*quorate job watch ${jobId}`));
    await fails(["job", "settle", jobId], { code: "JOB_NOT_SETTLEABLE", exit: 3 }, user);

    for (const { process } of market.providers) process().signal("SIGCONT");
    const view = await ok(["job", "watch", jobId], user);
    assert.equal(view.statusName, "accepted");
    assert.equal((view.panel as unknown[]).length, 4);
    assert.equal((view.money as { escrow: string }).escrow, escrow);
    assert.deepEqual(await ok(["job", "settle", jobId], user), { jobId, status: "accepted" });
    const [{ cost } = {}] = (await ok(["job", "list"], user)).jobs as { cost?: string }[];
    assert.equal(cost, String(BigInt(escrow) - BigInt((view.money as { refunded: string }).refunded)));
  });
});

test("writes only the result to a file or to standard output", async () => {
  const { user, jobId } = await settledJob();
  const file = join(files, "the result.json");
  const fetched = await ok(["job", "result", jobId, "--out", file], user);
  assert.equal(fetched.jobId, jobId);
  assert.match(fetched.resultHash as string, HEX32);
  assert.match(fetched.from as string, ADDRESS);
  assert.deepEqual(JSON.parse(readFileSync(file, "utf8")), RESULT);
  assert.ok(
    globSync(`sdk/*/*/runs/evidence-${jobId}.json`, { cwd: user.home }).length > 0,
    "it ends with the evidence saved",
  );
  const piped = await quorate(["job", "result", jobId], user);
  assert.equal(piped.code, 0, piped.stderr);
  assert.deepEqual(piped.stdout, readFileSync(file));
  const { bytes } = await ok(["job", "result", jobId], user);
  assert.equal(bytes, `0x${readFileSync(file).toString("hex")}`);
  const into = await fails(["job", "result", jobId, "--out", files], { code: "FILE_UNUSABLE", exit: 2 }, user);
  assert.match(into.message, /it is a directory/);
});

test("a third party without a key or state checks a certificate and reruns the program", async () => {
  const { user, jobId } = await settledJob();
  const file = join(files, "median.json");
  await ok(["job", "certify", jobId, "--show", "everything", "--out", file], user);
  assert.equal(JSON.parse(readFileSync(file, "utf8")).version, 3);
  const stranger = { home: newHome().home };
  await fails(["check", file], { code: "CONFIG_NO_NETWORK", exit: 2 }, stranger);
  const trusted = ["--market", market.deployment.market, "--rpc", market.rpc];
  const checked = await quorate(["check", file, "--again", ...trusted], stranger);
  assert.equal(checked.code, 6, checked.stderr);
  const printed = checked.stdout.toString();
  assert.match(printed, /^Accepted by 3 of 3 providers on /);
  assert.match(printed, /Run again here, the program gives the same result/);

  const forged = { ...JSON.parse(readFileSync(file, "utf8")), result: btoa("10.5") };
  writeFileSync(file, JSON.stringify(forged));
  const refused = await fails(["check", file, ...trusted], { code: "CERTIFICATE_REFUSED", exit: 4 }, stranger);
  assert.match(refused.message, /accepted a different result/);

  await addNetwork(stranger);
  await fails(["check", jobId], { code: "JOB_UNKNOWN", exit: 4 }, stranger);
});

test("repeats a draw with an unpredictable seed for each month that has a list, and shows the missed month on its page", async () => {
  const { user } = await newUser();
  const site = join(folder, "site");
  const now = new Date().toISOString().slice(0, 7);
  const before = new Date(Date.parse(now) - 1).toISOString().slice(0, 10);
  const list = join(files, "list-{period}.csv");
  writeFileSync(list.replace("{period}", now), "name\nAda\nBela\nChidi\n");
  const repeat = ["job", "repeat", ...JOB_FLAGS, "--yes", "--publish", site, "--from", before];
  const series = [
    ...repeat,
    "--data",
    list,
    "--show",
    "everything",
    "--label",
    "Our <b> draw",
    "--announce",
    "Raffle",
    "draw",
  ];
  await fails([...series, "--budget", "100"], { code: "BUDGET_EXCEEDED", exit: 4 }, user);
  const { done, missing } = await ok([...series, "--budget", "600"], user);
  assert.deepEqual([done, missing], [[now], { [before.slice(0, 7)]: list.replace("{period}", before.slice(0, 7)) }]);
  assert.deepEqual((await ok([...series, "--budget", "600"], user)).done, []);
  const other = await fails([...repeat, "--budget", "600", "stv"], { code: "USAGE_SERIES", exit: 2 }, user);
  assert.match(other.message, /is of the program draw, not stv/);

  const page = readFileSync(join(site, "index.html"), "utf8");
  assert.match(page, /<h1>Our &#60;b&#62; draw<\/h1>/);
  assert.ok(page.includes(`quorate check FILE --market ${market.deployment.market} --rpc ${market.rpc}`));
  const rows = page.match(/<tr>.*?<\/tr>/gs) ?? [];
  assert.equal(rows.length, 2);
  assert.match(rows[0] ?? "", new RegExp(`${now}.*Accepted by 3 of 3.*winners.*Fair draw 1.3.*"${now}.json"`, "s"));
  assert.match(rows[1] ?? "", new RegExp(`${before.slice(0, 7)}.*Missing`));

  const [badge, shown] = [join(folder, "badge.svg"), join(folder, "shown")];
  const trusted = ["--market", market.deployment.market, "--rpc", market.rpc];
  const checking = ["check", join(site, `${now}.json`), ...trusted, "--badge", badge, "--save", shown];
  const checked = await notGreen(checking, { home: newHome().home });
  assert.equal(checked.verdict, "accepted");
  assert.match(checked.draw as string, new RegExp(`as "Raffle ${now}".*of the test beacon.*no other draws`));
  const { opened, settled } = checked.blocks as { opened: number; settled: number };
  assert.ok(
    settled - opened > 2,
    "there's time to register an open job with a contract, as docs/integrate/rewards.md says",
  );
  assert.match(readFileSync(join(shown, "list.csv"), "utf8"), /Bela/);
  assert.match(readFileSync(badge, "utf8"), /^<svg .*aria-label="quorate: accepted by 3 of 3, .*providers unknown"/);
  assert.equal(await countJobs(user), 1);
});

test("an announced draw is locked once, and options of a draw are refused beside a typed seed", async () => {
  const { user } = await newUser();
  const list = join(files, "raffle.csv");
  writeFileSync(list, "name\nAda\nBela\nChidi\n");
  const request = ["job", "request", "draw", ...JOB_FLAGS, "--data", list];
  await ok([...request, "--announce", "May raffle"], user);
  await fails([...request, "--announce", "MAY  raffle", "--set", "seats=2"], { code: "DRAW_FIXED", exit: 4 }, user);
  const typed = ["--set", `seed=${"7".repeat(64)}`, "from=me"];
  await fails([...request, "--announce", "June", ...typed], { code: "USAGE_DRAW", exit: 2 }, user);
  const forged = ["--set", `seed=${"7".repeat(64)}`, 'from=block 1, for the draw "May raffle"'];
  await fails([...request, ...forged], { code: "DRAW_REFUSED", exit: 4 }, user);
});

test("a job gets the limits that it needs, and the providers get its local result", async () => {
  const { user } = await newUser();
  const site = mkdtempSync(join(folder, "limits-"));
  const [program, local, paid] = [join(site, "large.py"), join(site, "local.txt"), join(site, "paid.txt")];
  // The limits seed Python's random numbers.
  writeFileSync(program, 'import random\nprint(random.random())\nprint("123456789\\n" * 500_000)\n');

  const { limits } = await ok(["job", "preview", program, "--out", local], user);
  assert.equal((limits as { outputBytes: number }).outputBytes, 2 ** 24);

  const run = ["job", "run", program, ...JOB_FLAGS, "--yes", "--out", paid];
  await fails([...run, "--output", "4M"], { code: "JOB_FAILED", exit: 5 }, user);
  assert.equal(await countJobs(user), 0);

  const { verified, recomputed, dishonest } = await withAutomine(() => ok(run, user));
  assert.deepEqual({ verified, recomputed, dishonest }, { verified: true, recomputed: false, dishonest: [] });
  assert.ok(readFileSync(paid).equals(readFileSync(local)));
});

test("a series that a release left stuck after a reported job continues within its budget", async () => {
  const { user } = await newUser();
  const site = mkdtempSync(join(folder, "stuck-"));
  const program = join(files, "monthly.js");
  writeFileSync(program, "for (;;);");
  const endless = ["--wall-time", "1s", "--fuel", "1000000000000"];
  const { jobId } = await ok(["job", "request", program, ...endless, ...JOB_FLAGS], user);
  await ok(["job", "open", jobId as string, "--yes"], user);
  writeFileSync(program, "print(42)");
  const now = new Date().toISOString().slice(0, 7);
  const file = join(site, "series.json");
  const runs = { [now]: { jobId, cost: "0", state: "begun" } };
  writeFileSync(
    file,
    JSON.stringify({ type: "quorate-series", version: 1, title: "t", every: "month", from: now, runs }),
  );
  const readRun = (): { state: string; cost: string } => JSON.parse(readFileSync(file, "utf8")).runs[now];

  const repeat = ["job", "repeat", program, ...JOB_FLAGS, "--publish", site, "--yes", "--budget"];
  await fails([...repeat, "100"], { code: "BUDGET_EXCEEDED", exit: 4 }, user);
  const reported = readRun();
  assert.equal(reported.state, "no result");
  assert.ok(BigInt(reported.cost) > 0n);

  // As the release stored it.
  writeFileSync(file, readFileSync(file, "utf8").replace("no result", "accepted"));
  assert.deepEqual((await ok([...repeat, "2000"], user)).done, [now]);
  assert.ok(BigInt(readRun().cost) > BigInt(reported.cost));
  assert.match(readFileSync(join(site, "index.html"), "utf8"), /<pre>42<\/pre>/);
  assert.equal(await countJobs(user), 2);
});

test("a list that an earlier version locked is finished with that version's program, without a second seed", async () => {
  const { user, address } = await newUser();
  const [list, text] = [join(files, "earlier.csv"), "name\nAda\nBela\nChidi\n"];
  writeFileSync(list, text);
  const account = await loadKeystore(join(user.home, "keys", "user.json"), PASSPHRASE);
  const wallet = createWalletClient({ account, transport: http(market.rpc) });
  const sending = fileSendingStore(join(user.home, "sending"));
  const draw = {
    list: sha256(Buffer.from(text)).slice(2),
    program: findProgram("draw@1.0")?.sha256 ?? "",
    settings: [],
  };
  await fixDraw({ ...market.deployment, public: market.client, wallet, sending }, { draw });
  const { stderr } = await quorate(["job", "request", "draw", ...JOB_FLAGS, "--data", list], user);
  assert.match(stderr, /locked before, so the same seed decides.*the seed is from block.*requested job/s);
  assert.equal(await market.client.getTransactionCount({ address }), 1);
});

test("a provider is set up, earns from a job, replaces its key and leaves", async (t) => {
  const { user } = await newUser();
  const provider = newHome();

  await step(
    t,
    "one command makes a provider: network, keys, policy, bonds, limits and gas of its agent; again, it pays nothing",
    async () => {
      await fails(["provider", "status"], { code: "CONFIG_NO_PROVIDER", exit: 2 }, provider);
      const setup = ["provider", "setup", "--name", "Fennel Farm", "--price", "0.05", "--max-bond", "200"];
      const { market: jobs, token } = market.deployment;
      const place = [
        "--rpc",
        market.rpc,
        "--market",
        jobs,
        "--token",
        token,
        "--relay",
        ...market.relays.map(({ url }) => url),
      ];
      await fails(setup, { code: "USAGE_COMMAND_LINE", exit: 2 }, provider);
      await fails([...setup, ...place], { code: "USAGE_CONFIRM", exit: 2 }, provider);
      const made = await withAutomine(() => ok([...setup.slice(0, 2), "--yes"], provider));
      newcomers.add(String(made.provider).toLowerCase());

      const status = await ok(["provider", "status"], provider);
      assert.deepEqual([status.provider, status.agent, status.running], [made.provider, made.agent, undefined]);
      // For two jobs at a time, with the highest bond that the policy takes.
      assert.deepEqual(status.account, { free: "400000000", locked: "0" });
      assert.equal((status.authorization as { maxBondPerSeat: string }).maxBondPerSeat, "200000000");
      const gas = BigInt(status.agentEther as string);
      assert.ok(gas > BigInt(status.gasForDay as string), `${gas} wei`);

      const files = [made.policy as string, join(provider.home, "provider", "provider.json")];
      const written = files.map((file) => readFileSync(file, "utf8"));
      assert.equal((await ok([...setup, "--yes"], provider)).provider, made.provider);
      assert.deepEqual(
        files.map((file) => readFileSync(file, "utf8")),
        written,
      );
      await withAutomine(() => ok(["provider", "setup", "--deposit", "500", "--yes"], provider));
      const later = await ok(["provider", "status"], provider);
      assert.deepEqual(later.account, { free: "500000000", locked: "0" });
      assert.deepEqual([later.agentEther, later.authorization], [status.agentEther, status.authorization]);

      await withAutomine(async () => {
        await ok(["devnet", "fund", "--amount", "500"], provider);
        assert.equal((await ok(["provider", "deposit", "500"], provider)).amount, "500000000");
        await ok(["account", "new", "other"], provider);
        const foreign = ["provider", "deposit", "1", "--account", "other"];
        await fails(foreign, { code: "USAGE_WRONG_KEY", exit: 2 }, provider);
        assert.equal(
          (await ok(["provider", "agent", "add", "--max-bond", "200", "--reserve", "7"], provider)).agent,
          made.agent,
        );
      });
    },
  );

  const { agent, paidJob } = await step(
    t,
    "the agent runs once a folder, answers about requests, and takes the cheapest seat of a job that runs in one go, and is paid once though its command was killed",
    async () => {
      const agent = startFor(t, ["provider", "start", "--json"], provider);
      await agent.says(/"ready":true.*\n/);
      const up = JSON.parse(agent.stdout()) as { ready: boolean; pid: number; healthUrl: string };
      assert.equal((await fetch(`${up.healthUrl}/health`)).status, 200);
      await fails(["provider", "start"], { code: "ALREADY_RUNNING", exit: 3 }, provider);
      await fails(["backup", join(folder, "of a running agent")], { code: "ALREADY_RUNNING", exit: 3 }, provider);
      const status = await ok(["provider", "status"], provider);
      assert.equal((status.running as { pid: number }).pid, up.pid);

      await ok(["trust", "allow", status.provider as string, "--organization", "Fennel Farm"], user);
      const out = join(folder, "second.json");
      // All five trusted providers offer, and the untrusted one doesn't count. A panel that filled earlier would cost
      // more.
      const command = ["job", "run", ...work(), ...JOB_FLAGS, "--offers", "5", "--yes", "--out", out];
      const paidJobs = async (): Promise<number> =>
        ((await ok(["job", "list"], user)).jobs as { stage: string }[]).filter(
          ({ stage }) => !/drafted|requested/.test(stage),
        ).length;
      const before = await paidJobs();
      // Nobody reads the first, and the second is killed once it has paid.
      await inShell('"$@" 2>&1 | head -1', command, user);
      assert.equal(await paidJobs(), before);
      const killed = startCommand(command, user);
      await killed.says(/started\. The contract holds/);
      killed.child.kill("SIGKILL");
      await killed.ended();
      // The result of the third is lost on a full disk.
      const full = await inShell('"$@" > /dev/full', command.slice(0, -2), user);
      assert.match(full.stderr, /continuing with job.*^FILE_UNUSABLE: Standard output can't be written \(ENOSPC\)/ms);
      assert.equal(full.code, 2);
      const run = await ok(command, user);
      assert.deepEqual([run.resumed, await paidJobs()], [true, before + 1]);
      const paidJob = run.jobId as Hex;
      assert.equal(run.file, out);
      assert.deepEqual(JSON.parse(readFileSync(out, "utf8")), RESULT);
      const view = (await ok(["job", "watch", paidJob], user)) as {
        panel: { provider: string; role: string; price: string; paid: string }[];
      };
      const own = view.panel.find(({ provider }) => provider === status.provider);
      assert.deepEqual([own?.role, own?.price, own?.paid], ["seat", "50000", "50000"]);
      const later = await ok(["provider", "status"], provider);
      assert.equal((later.account as { free: string }).free, "1000050000");
      assert.match(await assertMonitored(up.healthUrl, "agent"), /^quorate_agent_seats_total\{decision="taken"\} 1$/m);
      return { agent, paidJob };
    },
  );

  await step(t, "a provider asks what its policy says of a request, and what became of a job", async () => {
    const { jobId } = (await ok(["job", "request", ...work(), "--price", "0.06", "--commit-window", "10m"], user)) as {
      jobId: string;
    };
    const taken = await ok(["provider", "would-take", jobId.slice(0, 12)], provider);
    assert.equal(taken.takes, true, JSON.stringify(taken));
    assert.equal(taken.price, "50000");
    const offered = await until(async () => (await ok(["provider", "would-take", jobId], provider)).offer);
    assert.equal((offered as { price: string }).price, "50000");
    const { jobId: cheap } = (await ok(["job", "request", ...work(), "--price", "0.04"], user)) as { jobId: string };
    const refused = await ok(["provider", "would-take", cheap], provider);
    assert.equal(refused.takes, false);
    assert.ok((refused.reasons as { code: string }[]).length > 0);
    await fails(["provider", "would-take", `0x${"ab".repeat(32)}`], { code: "JOB_UNKNOWN", exit: 4 }, provider);

    const explained = await ok(["provider", "explain", paidJob], provider);
    assert.equal(explained.jobId, paidJob);
    assert.match(explained.summary as string, /paid its price/);

    const csv = join(folder, "earnings.csv");
    const { weeks } = (await ok(["provider", "earnings", "--csv", csv], provider)) as {
      weeks: { tokens: { jobs: number; paid: string }[]; gas: string }[];
    };
    assert.deepEqual([weeks.length, weeks[0]?.tokens[0]?.jobs, weeks[0]?.tokens[0]?.paid], [1, 1, "50000"]);
    assert.match(readFileSync(csv, "utf8"), /^\ufeffweek,token,jobs,paid,.*\r\n\d{4}-\d\d-\d\d,tUSD,1,0\.05,/);
    assert.equal(await countJobs(user), 3);

    await ok(["job", "cancel", jobId], user);
    await agent.says(new RegExp(`${jobId}.*offer_released`));
    const shown = (await quorate(["provider", "status"], provider)).stdout.toString();
    assert.match(shown, new RegExp(`${cheap}, .* ago\\n +PRICE_ABOVE_CEILING`));
    const page = await (await fetch(JSON.parse(agent.stdout()).healthUrl)).text();
    assert.match(page, new RegExp(`1000\\.05 tUSD.*<rect .*PRICE_ABOVE_CEILING.*${cheap}`, "s"));
  });

  await step(
    t,
    "the agent is stopped from another process, revoked, and explains its jobs afterwards too",
    async () => {
      assert.equal((await ok(["provider", "stop"], provider)).stopped, true);
      const { code, stdout, stderr } = await agent.ended();
      assert.equal(code, 0, stderr);
      assert.equal(stdout.toString("utf8").split("\n").length, 2, "one line, at the start");
      assert.deepEqual(await ok(["provider", "stop"], provider), { stopped: false });
      assert.match((await ok(["provider", "explain", paidJob], provider)).summary as string, /paid its price/);
      const validUntil = async (): Promise<number> =>
        ((await ok(["provider", "status"], provider)) as { authorization: { validUntil: number } }).authorization
          .validUntil;
      const before = await validUntil();
      const agents = async (): Promise<{ agent: string }[]> =>
        (await ok(["provider", "agent", "list"], provider)).agents as { agent: string }[];
      const [{ agent: lost = "" } = {}, ...others] = await agents();
      assert.deepEqual(others, []);
      // Its key file is gone, and the chain still knows whom to stop.
      const key = join(provider.home, "keys", "agent.json");
      renameSync(key, `${key}.lost`);
      await fails(["provider", "agent", "revoke"], { code: "USAGE_AGENT", exit: 2 }, provider);
      await ok(["provider", "agent", "revoke", lost], provider);
      assert.deepEqual(await agents(), []);
      renameSync(`${key}.lost`, key);
      await fails(["provider", "setup", "--yes"], { code: "AGENT_REVOKED", exit: 4 }, provider);
      const ended = await validUntil();
      assert.ok(ended < before && ended > 0, "an authorization in force ends when it is revoked, not earlier");
    },
  );

  await step(t, "a new agent key keeps the settings, the reserve and the earnings", async () => {
    const file = join(provider.home, "provider", "provider.json");
    const init = ["provider", "init", "--force", "--name", "Fennel Farm"];
    const earned = await ok(["provider", "earnings"], provider);
    await createWeakKey(provider.home, "next", { passphrase: PASSPHRASE });

    await ok([...init, "--health-port", "7601"], provider);
    await ok([...init, "--agent-key", "next"], provider);
    assert.equal(JSON.parse(readFileSync(file, "utf8")).health.port, 7601);

    await withAutomine(() => ok(["provider", "setup", "--health-port", "0", "--yes"], provider));
    assert.equal((await ok(["provider", "status"], provider)).reserve, "7000000");
    assert.deepEqual(await ok(["provider", "earnings"], provider), earned);
  });

  await step(t, "a running agent takes a new price, and finishes its last job before all funds return", async () => {
    const next = startFor(t, ["provider", "start", "--json"], provider);
    await next.says(/"ready":true.*\n/);
    const made = await ok(["provider", "setup", "--price", "0.07", "--yes"], provider);
    await next.says(/prices_changed/);
    const { jobId } = (await ok(["job", "request", ...work(), ...JOB_FLAGS], user)) as { jobId: string };
    await next.says(new RegExp(`${jobId}.*"70000".*offer_fixed`));

    const [network] = Object.keys((await ok(["network", "list"], provider)).networks as object);
    await ok(["network", "add", network as string, "--job-orders", market.deployment.jobOrders as string], provider);
    await withAutomine(() => ok(["order", "deposit", "3", "--for", made.agent as string], user));

    await fails(["provider", "leave"], { code: "USAGE_CONFIRM", exit: 2 }, provider);
    const early = await ok(["provider", "leave", "--yes", "--no-wait"], provider);
    assert.equal(early.left, false);
    assert.ok((early.open as { id: string }[]).some(({ id }) => id === jobId));
    assert.notEqual((await ok(["account", "show", made.provider as string], provider)).free, "0");

    const leaving = startFor(t, ["provider", "leave", "--yes"], provider);
    await leaving.says(new RegExp(`waiting for offer ${jobId}, until`));
    await ok(["job", "request", ...work(), "--price", "0.07"], user);
    await next.says(/PROVIDER_LEAVING/);
    await ok(["job", "open", jobId, "--offers", "5", "--yes"], user);

    const { code, stdout, stderr } = await leaving.ended();
    assert.equal(code, 0, stderr);
    assert.match(
      stdout.toString(),
      /Returned 1000\.12 tUSD.*3 tUSD: the keeper's.*gas of next.*gas of agent.*You've left/s,
    );
    assert.equal((await next.ended()).code, 0);

    assert.deepEqual(await ok(["provider", "leave", "--yes"], provider), {
      left: true,
      open: [],
      locked: [],
      onHold: [],
    });
    for (const account of [made.provider as string, "agent", "next"])
      assert.equal((await ok(["account", "show", account], provider)).free, "0");
    assert.deepEqual((await ok(["provider", "agent", "list"], provider)).agents, []);
  });

  await step(t, "a coin rate makes earnings net of gas", async () => {
    await withAutomine(() => ok(["provider", "setup", "--coin-rate", "3000", "--yes"], provider));
    const { stdout } = await quorate(["provider", "earnings"], provider);
    assert.match(String(stdout), /gas +net\n.*rate of 3000 tUSD per ETH/s);
  });

  await step(t, "a price above the highest bond is flagged, and --max-bond raises it", async () => {
    const setup = async (...more: string[]): Promise<string> =>
      String((await withAutomine(() => quorate(["provider", "setup", ...more, "--yes"], provider))).stdout);
    assert.match(await setup("--price", "110"), /may get no jobs/);
    assert.match(await setup("--max-bond", "250"), /can take jobs/);
    const { authorization } = await ok(["provider", "status"], provider);
    assert.equal((authorization as { maxBondPerSeat: string }).maxBondPerSeat, "250000000");
  });

  await step(t, "the hint for lowering the key's highest bond keeps its other limits", async () => {
    const readLimits = async () => (await ok(["provider", "status"], provider)).authorization as { validUntil: number };
    await withAutomine(() => ok("provider agent add --max-bond 250 --min-window 7m --valid 400d".split(" "), provider));
    const before = await readLimits();

    const { stderr } = await withAutomine(() => quorate(["provider", "setup", "--max-bond", "240", "--yes"], provider));
    const [hint] = /provider agent add .*0x\w{40}/.exec(stderr) ?? assert.fail(stderr);
    await withAutomine(() => ok(hint.split(" "), provider));

    const after = await readLimits();
    assert.deepEqual(after, { ...before, maxBondPerSeat: "240000000", validUntil: after.validUntil });
    assert.ok(after.validUntil >= before.validUntil);
  });
});

test("runs a relay for the network's market until it's stopped, one per folder", async (t) => {
  const { user } = await newUser();
  const relay = startFor(t, ["relay", "start", "--port", "0", "--data", join(folder, "relay"), "--json"], user);
  // The log on standard error names the address too; the result is the line that begins with it.
  const [line] = await relay.says(/^\{"url":.*\}\n/m);
  const { url } = JSON.parse(line) as { url: string };
  const info = (await (await fetch(`${url}/v1/info`)).json()) as { markets: { market: string }[] };
  assert.equal(info.markets[0]?.market.toLowerCase(), market.deployment.market.toLowerCase());
  await assertMonitored(url, "relay");
  const second = ["relay", "start", "--port", "0", "--data", join(folder, "relay")];
  await fails(second, { code: "ALREADY_RUNNING", exit: 3 }, user);
  const taken = ["relay", "start", "--port", new URL(url).port, "--data", join(folder, "relay 2")];
  await fails(taken, { code: "PORT_IN_USE", exit: 3 }, user);
  relay.child.kill("SIGTERM");
  assert.equal((await relay.ended()).code, 0);
});

test("restores a backup into another folder, and rejects a damaged one", async () => {
  const { user, jobId } = await settledJob();
  const copy = join(folder, "copy of the user");
  const saved = await ok(["backup", copy], user);
  assert.ok(Object.keys(saved.files as object).some((file) => file.endsWith(`/jobs/${jobId}.json`)));
  assert.equal(Object.keys(saved.files as object).filter((file) => file.includes("/runs/job-")).length, 1);
  await fails(["backup", copy], { code: "FILE_EXISTS", exit: 2 }, user);
  const restored = { ...user, home: join(folder, "restored user") };
  assert.equal((await ok(["restore", copy], restored)).home, restored.home);
  const out = join(folder, "again.json");
  await ok(["job", "result", jobId.slice(0, 10), "--out", out], restored);
  assert.deepEqual(JSON.parse(readFileSync(out, "utf8")), RESULT);
  await fails(["restore", copy], { code: "FILE_EXISTS", exit: 2 }, restored);
  writeFileSync(join(copy, "trust.json"), "{}");
  const damaged = { ...user, home: join(folder, "never") };
  await fails(["restore", copy], { code: "BACKUP_INVALID", exit: 2 }, damaged);
  assert.equal(existsSync(damaged.home), false);
});

test("withdraws the entire free balance", async () => {
  const { user, address } = await newUser();
  await withAutomine(() => ok(["account", "deposit", "12.345678"], user));
  const before = (await ok(["account", "show"], user)) as { wallet: string; free: string };
  await withAutomine(() => ok(["account", "withdraw", "all"], user));
  const { wallet, free } = (await ok(["account", "show"], user)) as { wallet: string; free: string };
  assert.equal(free, "0");
  assert.equal(BigInt(wallet), BigInt(before.wallet) + BigInt(before.free));
  const onChain = await market.client.readContract({
    address: market.deployment.token,
    abi: erc20Abi,
    functionName: "balanceOf",
    args: [address],
  });
  assert.equal(BigInt(wallet), onChain);
});

test("distinguishes unknown, ambiguous and damaged jobs", async (t) => {
  const { user, jobId } = await settledJob();
  await fails(["job", "watch", `0x${"ab".repeat(32)}`], { code: "JOB_UNKNOWN", exit: 4 }, user);
  await fails(["job", "open", `0x${"ab".repeat(32)}`, "--yes"], { code: "JOB_UNKNOWN", exit: 4 }, user);
  const twin = `${jobId.slice(0, 20)}${"0".repeat(46)}`;
  const damaged = join(user.home, String(globSync("sdk/*/*/jobs", { cwd: user.home })), `${twin}.json`);
  writeFileSync(damaged, "garbage");
  t.after(() => rmSync(damaged));
  const both = await fails(["job", "result", jobId.slice(0, 20)], { code: "JOB_AMBIGUOUS", exit: 4 }, user);
  assert.match(both.message, new RegExp(jobId));
  const listed = (await ok(["job", "list"], user)) as { jobs: unknown[]; damaged: { jobId: string }[] };
  assert.equal(listed.jobs.length, 1);
  assert.deepEqual(
    listed.damaged.map(({ jobId }) => jobId),
    [twin],
  );
  await fails(["job", "result", twin], { code: "KEY_STORE_DAMAGED", exit: 2 }, user);
});

test("exits without a stack trace when its output pipe closes", async (t) => {
  const { user } = await newUser();
  const watching = startFor(t, ["relay", "start", "--port", "0", "--data", join(folder, "relay 3")], user);
  watching.child.stdout.destroy();
  const early = startCommand(["account", "list"], user);
  early.child.stdout.destroy();
  const { stderr } = await early.ended();
  assert.doesNotMatch(stderr, /\n\s+at |EPIPE/);
  const ended = await watching.ended();
  assert.doesNotMatch(ended.stderr, /\n\s+at |EPIPE/);
});
