import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it, type TestContext } from "node:test";
import { markSignaturesPrivate } from "@quorate/core/internal";
import { connect } from "@quorate/sdk";
import { deposit, depositWithPermit, getFunds } from "@quorate/sdk/internal/actions";
import { packageScript, type RunEvent } from "@quorate/sdk/internal/jobs";
import { type Connection, type ConnectOptions, type JobRequest, loadProgram } from "@quorate/sdk/internal/node";
import { JsonRpcProvider, Wallet } from "ethers";
import { createWalletClient, type Hex, http } from "viem";
import { privateKeyToAccount, toAccount } from "viem/accounts";
import { foundry, sepolia } from "viem/chains";
import { temporaryFolder } from "./fixture.ts";
import { type RelayMarket, startRelayMarket } from "./relay-market.ts";

const job = { program: "main.js", files: { "main.js": "print(6 * 7)" }, maxPrice: "1" };

describe("connect", () => {
  let market: RelayMarket;
  before(async () => {
    market = await startRelayMarket();
  });
  after(() => market.stop());

  async function open(t: TestContext, options: Partial<ConnectOptions> = {}): Promise<Connection> {
    const wallet = privateKeyToAccount(market.privateKey);
    return connect({
      network: market.network,
      wallet,
      home: await temporaryFolder(t),
      onWarning: assert.fail,
      ...options,
    });
  }
  async function getMoney({ client, address }: Connection): Promise<bigint> {
    const { free, wallet } = await getFunds(client.client, { token: market.chain.token, account: address });
    return free + wallet;
  }
  const getTrusted = ({ client }: Connection): readonly string[] =>
    client.trustPolicy.allow.map(({ provider }) => provider);
  function saveNetwork(folder: string, name: string, changes: object = {}): void {
    const { version, ...network } = market.network;
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, "config.json"),
      JSON.stringify({ version, networks: { [name]: { ...network, ...changes } } }),
    );
  }

  it("continues an aborted job from another connection, pays once, and stores no key in the clear", async (t) => {
    const home = await temporaryFolder(t);
    const first = await open(t, { home });
    const money = await getMoney(first);
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(first.runJob(job, { signal: stop.signal, onEvent }));
    const second = await open(t, { home, wallet: new Wallet(market.privateKey), trust: [] });
    const { text, cost, jobId } = await second.runJob(job, { confirm: () => assert.fail("it was agreed before") });
    assert.deepEqual([text, cost, money - (await getMoney(second))], ["42\n", 2_750_000n, 2_750_000n]);
    const [record] = await second.client.requester.listJobs();
    const stored = readFileSync(join(second.directory, "jobs", `${jobId}.json`), "utf8");
    assert.ok(record !== undefined && !stored.includes(record.packageKey.slice(2)));
    assert.equal(statSync(second.directory).mode & 0o777, 0o700);
  });

  it("returns its own result without a delivery, and certifies it even if none ever comes", async (t) => {
    const silent = await startRelayMarket({ misbehave: () => ({ withholds: true }) });
    t.after(() => silent.stop());
    const quorate = await open(t, { network: silent.network });

    const waits: unknown[] = [];
    const { jobId, text, from, recomputed } = await quorate.runJob(job, { onWait: (wait) => waits.push(wait) });
    assert.deepEqual([text, recomputed, silent.providers.includes(from), waits], ["42\n", false, true, []]);

    await silent.chain.test.mine({ blocks: 10, interval: 10 });
    assert.equal(new TextDecoder().decode((await quorate.certify(jobId)).result), "42\n");
  });

  it("raises the limits that a job leaves open, and pays once even if a later call doesn't raise them", async (t) => {
    const quorate = await open(t, { onWarning: () => {} });
    const money = await getMoney(quorate);
    const large = { ...job, files: { "main.js": 'print("x".repeat(5e6))' } };
    assert.equal((await quorate.estimateJob(large)).limits.outputBytes, 2 ** 24);

    const exact = { ...large, limits: { outputBytes: 2 ** 22 } };
    assert.match((await quorate.estimateJob(exact)).warnings.join(), /writes more than its limit/);
    await assert.rejects(quorate.runJob(exact), { code: "PREVIEW_FAILED" });

    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(quorate.runJob(large, { signal: stop.signal, onEvent }));
    const { bytes, cost, verified } = await quorate.runJob({ ...large, localRun: false });
    assert.deepEqual([bytes.length, verified, money - (await getMoney(quorate))], [5_000_001, true, cost]);
    assert.equal((await quorate.client.requester.listJobs()).length, 1);
  });

  it("pays for a job that streams a file with a space in its name, and certifies it", async (t) => {
    const quorate = await open(t);
    const files = { "main.js": 'require("fs").createReadStream("a b.txt").pipe(process.stdout)', "a b.txt": "42" };
    const { jobId, text } = await quorate.runJob({ ...job, files });
    assert.deepEqual([text, new TextDecoder().decode((await quorate.certify(jobId)).result)], ["42", "42"]);
  });

  it("pays through an ethers JsonRpcSigner, whose provider stands in for a missing endpoint", async (t) => {
    const provider = new JsonRpcProvider(market.chain.rpcUrl, undefined, { batchMaxCount: 1 });
    t.after(() => provider.destroy());
    const { rpc: _, ...network } = market.network;
    await assert.rejects(open(t, { network }), { code: "USAGE_NETWORK", message: /rpc/ });
    const quorate = await open(t, { network, wallet: await provider.getSigner(market.chain.account(1).address) });
    assert.equal((await quorate.runJob(job)).text, "42\n");
  });

  it("locks a draw only when asked to, and never pays for the rehearsal", async (t) => {
    const quorate = await open(t);
    const draw = {
      program: "draw",
      files: { "names.csv": "name\nAda\nBen\nChloe\n" },
      settings: { seats: "1" },
      maxPrice: "1",
    };
    const nonce = () => market.chain.public.getTransactionCount({ address: quorate.address });
    const sent = await nonce();
    await assert.rejects(quorate.runJob(draw), { code: "USAGE_DRAW" });
    await assert.rejects(quorate.runJob({ ...job, draw: {} }), { code: "USAGE_DRAW" });
    await assert.rejects(quorate.runJob({ ...draw, draw: { confirm: () => false } }), { code: "RUN_DECLINED" });

    // An abort at the last moment leaves the name free for the corrected list.
    const stop = new AbortController();
    const wallet = privateKeyToAccount(market.privateKey);
    const signTransaction: typeof wallet.signTransaction = (transaction) => {
      stop.abort();
      return wallet.signTransaction(transaction);
    };
    const aborting = await open(t, { wallet: { ...wallet, signTransaction } });
    const incomplete = { ...draw, files: { "names.csv": "name\nAda\nBen\n" }, draw: { name: "Test raffle" } };
    await assert.rejects(aborting.runJob(incomplete, { signal: stop.signal }), { name: "AbortError" });
    assert.equal(await nonce(), sent);

    const onProgress = ({ step }: { step: string }): void =>
      void (step === "waiting" && market.chain.test.mine({ blocks: 1 }));
    const { text, tables } = await quorate.runJob({
      ...draw,
      draw: { name: "Test raffle", seedFrom: "block", onProgress },
    });
    assert.match(tables.map(({ file, description }) => `${file}: ${description}`).join(), /^names\.csv: 3 lines/);
    assert.deepEqual((await quorate.estimateJob(draw)).tables, tables);
    assert.match(text, /Test.raffle|Test%20raffle/);
    assert.doesNotMatch(text, /rehearsal|0{64}/);
  });

  it("runs a batch with only a total, at the published prices", async (t) => {
    const quorate = await open(t, { onWarning: () => {} });
    const { maxPrice: _, ...work } = job;
    const { engine } = (await loadProgram({ program: "main.js", files: { "main.js": "" } })).manifest;

    const body = { engines: [engine], prices: [{ token: market.chain.token, from: 900_000n }] };
    const profiles = market.providers.map((provider) => ({
      profile: { provider, body },
      presence: { expiry: 2 ** 40 },
    }));
    Object.assign(quorate.client.relays, { listProfiles: async () => profiles, listTerms: async () => [] });

    const batch = {
      ...work,
      files: { "main.js": "print(quorate.args[0])" },
      tasks: [{ args: ["a"] }, { args: ["b"] }],
    };
    await assert.rejects(quorate.runBatch({ ...batch, maxTotal: "1" }), { code: "BUDGET_TOO_LOW" });

    const { results, cost } = await quorate.runBatch({ ...batch, maxTotal: "9" });
    assert.deepEqual(
      results.map((result) => result?.text),
      ["a\n", "b\n"],
    );
    assert.ok(cost > 0n && cost <= 9_000_000n);
  });

  it("runs a batch once, and pays nothing for a broken program or files that share a name", async (t) => {
    const quorate = await open(t, { onWarning: () => {} });
    const money = await getMoney(quorate);
    const files = { "main.js": 'if (quorate.args[0] === "bad") throw new Error("no"); print(quorate.args[0] * 2)' };
    const batch = { ...job, files, tasks: ["1", "bad", "3"].map((arg) => ({ args: [arg] })), perJob: 2 };
    for (const [changes, code] of [
      [{ tasks: [{ args: ["bad"] }] }, "PREVIEW_FAILED"],
      [{ tasks: [{ files: { "in.csv": "1" } }, { files: { "in.csv": "2" } }] }, "BATCH_INVALID"],
      [{ tasks: [] }, "INVALID_OPTIONS"],
      [{ maxTotal: "4" }, "BUDGET_TOO_LOW"],
    ] as const)
      await assert.rejects(quorate.runBatch({ ...batch, ...changes }), { code });
    await assert.rejects(quorate.runBatch(batch, { confirm: () => false }), { code: "RUN_DECLINED" });
    for (const warning of [/tasks\[1\] fails/, /^$/]) {
      const { results, cost, warnings } = await quorate.runBatch(batch);
      assert.deepEqual(
        results.map((result) => result?.text ?? result?.kind),
        ["2\n", "failed", "6\n"],
      );
      assert.match(warnings.join(), warning);
      assert.deepEqual([cost, money - (await getMoney(quorate))], [5_500_000n, 5_500_000n]);
    }
  });

  it("pays for each period of a series once, and only within its budget", async (t) => {
    const quorate = await open(t);
    const money = await getMoney(quorate);
    const getJob = (month: string) => (month === "2026-02" ? job : undefined);
    const series = { id: "report", every: "month", from: "2026-01-01", budget: "10", getJob } as const;
    const certified: string[] = [];
    const options = { onCertificate: (month: string) => void certified.push(month) };
    await assert.rejects(quorate.runSeries({ ...series, budget: 10 as never }, options), { code: "USAGE_AMOUNT" });
    await assert.rejects(quorate.runSeries({ ...series, budget: "1" }, options), { code: "BUDGET_EXCEEDED" });
    await assert.rejects(quorate.runSeries(series, {} as never), { code: "INVALID_OPTIONS" });
    for (const done of [["2026-02"], []]) assert.deepEqual((await quorate.runSeries(series, options)).done, done);
    assert.deepEqual([certified, money - (await getMoney(quorate))], [["2026-02"], 2_750_000n]);
  });

  it("takes the settlement fee in tokens, and shows a missing balance in tokens", async (t) => {
    const quorate = await open(t);
    assert.equal((await quorate.estimateJob({ ...job, settlementFee: "0.2" })).options.carrierFee, 200_000n);

    const depositing = deposit(quorate.client.client, { token: market.chain.token, amount: 10n ** 24n });
    await assert.rejects(depositing, { code: "TOKEN_BALANCE_TOO_LOW", message: /but 10{18} \w+ are needed/ });
  });

  it("signs within maxFeePerGas instead of the network's fee limit", async (t) => {
    const home = await temporaryFolder(t);
    saveNetwork(home, "frugal", { maxFeeGwei: 1e-9 });
    const pay = async (maxFeePerGas?: bigint) => {
      const { client } = await open(t, { network: "frugal", home, maxFeePerGas });
      return depositWithPermit(client.client, { token: market.chain.token, amount: 1n });
    };

    await assert.rejects(pay(), { code: "FEE_ABOVE_LIMIT", message: /`maxFeePerGas` in wei to `connect`/ });
    await assert.rejects(pay(400 as never), { code: "INVALID_OPTIONS" });
    assert.equal((await pay(10n ** 12n)).receipt.status, "success");
  });

  it("gives each type of amount one meaning, and refuses unknown options", async (t) => {
    const quorate = await open(t);
    for (const [maxPrice, units] of [
      ["1.500", 1_500_000n],
      [150n, 150n],
    ] as const)
      assert.equal((await quorate.estimateJob({ ...job, maxPrice })).options.priceCeiling, units);
    const refuse = (changes: object, code: string, options = {}): Promise<void> =>
      assert.rejects(quorate.runJob({ ...job, ...changes } as JobRequest, options), { code });
    for (const maxPrice of [150, undefined, "", "1,500", "1e3", "-1", -1n, "0.0000001"])
      await refuse({ maxPrice }, "USAGE_AMOUNT");
    for (const maxTotal of [10, null]) await refuse({ maxTotal }, "USAGE_AMOUNT");
    await refuse({ maxTotal: "1" }, "BUDGET_TOO_LOW");
    // A total is enough, but these providers publish no prices.
    await refuse({ maxPrice: undefined, maxTotal: "9" }, "PRICE_UNKNOWN");
    for (const changes of [
      { maxtotal: "1" },
      { confirm: () => false },
      { secondPanel: "false" },
      { limits: { memory: 1 } },
    ])
      await refuse(changes, "INVALID_OPTIONS");
    await refuse({}, "INVALID_OPTIONS", { confrim: () => false });
    await refuse({ data: "missing.csv" }, "USAGE_FILE");
    assert.deepEqual(await quorate.client.requester.listJobs(), []);
  });

  it("says where a misplaced option belongs, and never drops table options for a task's file", async (t) => {
    const quorate = await open(t);
    await assert.rejects(quorate.runJob(job, { id: "7" } as never), /take id .* Pass it in its first argument/);
    await assert.rejects(quorate.cancelJob(undefined as never), { code: "INVALID_OPTIONS" });

    const tasks = [{ files: { "hours.csv": "group,amount,net\nAda,10,1\n" } }];
    const batch = { program: "totals", maxPrice: "1", tasks, table: { columns: { amount: "net" } } };
    await assert.rejects(quorate.runBatch(batch), { code: "INVALID_OPTIONS", details: { option: "table" } });
  });

  it("passes warnings on, and ends a program that never would", async (t) => {
    const seen: string[] = [];
    const quorate = await open(t, { onWarning: (message) => seen.push(message) });
    const { warnings } = await quorate.estimateJob({ ...job, files: { ...job.files, "wallet.json": "{}" } });
    assert.deepEqual(seen, warnings);
    assert.match(seen.join(), /wallet\.json may hold a secret/);
    const endless = packageScript({ script: "for (;;);", limits: { fuel: Number.MAX_SAFE_INTEGER, wallTimeMs: 100 } });
    const pkg = await loadProgram({
      program: job.program,
      files: { "main.js": "for (;;);" },
      limits: endless.manifest.limits,
    });
    assert.deepEqual(pkg, { ...endless, notes: [] });
    assert.equal((await quorate.client.run?.(pkg))?.kind, "report");
  });

  it("trusts whom it's told, else the saved list, else the founders, and otherwise nobody", async (t) => {
    const [one, two] = market.providers as [Hex, Hex];
    const home = await temporaryFolder(t);
    saveNetwork(home, "test");
    assert.deepEqual(getTrusted(await open(t, { network: "test", home })), market.providers);
    writeFileSync(join(home, "trust.json"), `// Mine\n{"version": 1, "allow": [{"provider": "${one}"}]}`);
    assert.deepEqual(getTrusted(await open(t, { network: "test", home })), [one]);
    assert.deepEqual(getTrusted(await open(t, { network: "test", home, trust: [two] })), [two]);
    for (const options of [{ trust: [] }, { network: { ...market.network, foundingProviders: undefined } }])
      await assert.rejects((await open(t, options)).runJob(job), { code: "TRUST_MISSING" });
  });

  it("finds the local market of the working directory, but no real chain there", async (t) => {
    const [here, folder] = [process.cwd(), await temporaryFolder(t)];
    process.chdir(folder);
    try {
      await assert.rejects(open(t, { network: "local" }), { code: "CONFIG_UNKNOWN_NETWORK", message: /devnet start/ });
      saveNetwork(".quorate/devnet/requester", "local");
      assert.match((await open(t, { network: "local" })).directory, /\.quorate.devnet.requester.sdk/);
      saveNetwork(".quorate/devnet/requester", "local", { chainId: 1 });
      await assert.rejects(open(t, { network: "local" }), { code: "CONFIG_UNKNOWN_NETWORK" });
    } finally {
      process.chdir(here);
    }
  });

  it("refuses a wrong chain, a missing file and a bare private key before it stores anything", async (t) => {
    const home = await temporaryFolder(t);
    const [account, transport] = [privateKeyToAccount(market.privateKey), http(market.chain.rpcUrl)];
    for (const [options, code] of [
      [{ wallet: createWalletClient({ account, chain: sepolia, transport }) }, "WRONG_CHAIN"],
      [{ wallet: createWalletClient({ chain: foundry, transport }) }, "WALLET_MISSING"],
      [{ wallet: market.privateKey as never }, "WALLET_MISSING"],
      [{ network: { ...market.network, chainId: 1337 } }, "WRONG_CHAIN"],
      [{ network: { ...market.network, market: account.address } }, "CONTRACT_MISSING"],
      [{ network: join(home, "network.json") }, "USAGE_FILE"],
      [{ network: {} }, "USAGE_FILE"],
    ] as const)
      await assert.rejects(
        open(t, { ...options, home }),
        (error: Error & { code: string }) => error.code === code && !error.message.includes(market.privateKey),
      );
    assert.deepEqual(readdirSync(home), []);
  });

  it("needs a passphrase if the wallet can't provide a key for the store", async (t) => {
    const account = privateKeyToAccount(market.privateKey);
    let count = 0;
    const wallet = markSignaturesPrivate(toAccount({ ...account, signTypedData: async () => `0x0${++count}` }));
    await assert.rejects(open(t, { wallet }), { code: "STORE_NEEDS_PASSPHRASE" });
    await open(t, { wallet, passphrase: "secret" });
    assert.equal(count, 2);
  });
});
