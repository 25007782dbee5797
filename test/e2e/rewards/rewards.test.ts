// The rewards template from the installed package: two months of a treasury whose Safe needs three of five owners.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { type Address, getAddress, keccak256, slice, toHex } from "viem";
import { installAndStartMarket } from "../acceptance/install.ts";
import { find } from "../launch/play.ts";
import { claimInBrowser } from "./claim.ts";
import { createColluders } from "./colluders.ts";
import { createTreasury, DOLLAR, SAFE_FUNDS } from "./treasury.ts";

const MEMBERS = 300;
const BOND = 50n * DOLLAR;
const CLAIM_DAYS = 30;

const sum = (amounts: Iterable<bigint>): bigint => [...amounts].reduce((total, amount) => total + amount, 0n);

test("a treasury pays out two months of rewards, and takes back the rest", async (t) => {
  const user = await installAndStartMarket(t);
  const devnet = join(user.folder, ".quorate", "devnet");
  const network = JSON.parse(readFileSync(join(devnet, "network.json"), "utf8"));
  const market = { ...network, rpc: network.rpc[0], home: join(devnet, "requester") };

  const colluders = await createColluders(market);
  const honest: Address[] = network.foundingProviders.map(({ provider }: { provider: Address }) => provider);
  const settings = { providers: [...honest, ...colluders.addresses], claimDays: CLAIM_DAYS };
  const treasury = await createTreasury(t, user, market, settings);
  const { chain, safe, operator, run, startAndKill, balanceOf } = treasury;

  const start = (options = "", code = 0) => run(`npm start ${options}`, { key: operator.key, code });
  async function skipDays(days: number): Promise<void> {
    await chain.increaseTime({ seconds: days * 86_400 });
    await chain.mine({ blocks: 1 });
  }

  /** Runs a check while one of the project's files is changed. */
  async function withEdit(path: string, edit: (text: string) => string, check: () => Promise<void>): Promise<void> {
    const text = readFileSync(path, "utf8");
    writeFileSync(path, edit(text));
    await check().finally(() => writeFileSync(path, text));
  }

  const settingsFile = join(treasury.folder, "rewards.json");
  const withoutProviders = (text: string) => JSON.stringify({ ...JSON.parse(text), providers: undefined });

  const [early, late] = [await treasury.createKey(), await treasury.createKey()];
  const others = Array.from({ length: MEMBERS - 2 }, (_, index) => getAddress(slice(keccak256(toHex(index)), 12)));
  const members = [early.address, late.address, ...others];
  const january = new Map(members.map((member, index) => [member, BigInt(index + 1) * 1_250_000n]));
  const february = new Map([...january].map(([member, amount]) => [member, amount + 7n * DOLLAR]));

  let [distributor, link, batch] = ["0x" as Address, "", ""];

  /** The owners check the batch, and take two days to sign it. Meanwhile the command only repeats what is due. */
  async function signInTwoDays(log: string, description: RegExp): Promise<readonly string[]> {
    batch = treasury.findBatch(log);
    const written = readFileSync(batch, "utf8");
    assert.match(written, new RegExp(`for Safe nonce ${await safe.nonce()}"`));
    assert.match(await run("npm run review"), description);

    const execute = await safe.sign(batch);
    await skipDays(2);
    assert.match(await start(), /and it matches\. It isn't executed yet/);
    assert.equal(readFileSync(batch, "utf8"), written);
    return await execute();
  }

  await t.test("the template's own tests pass", async () => {
    assert.match(await run("npm test && npm run check"), /pass [1-9]/);
  });

  await t.test("the Safe signs one batch, which executes only once", async () => {
    treasury.saveList("2027-01.csv", january);
    const { log, kills } = await startAndKill();
    assert.ok(kills >= 1);
    distributor = find(/(?<=to the distributor )0x\w{40}/, log) as Address;

    await withEdit(settingsFile, withoutProviders, async () => {
      assert.match(await run("npm run review", { code: 1 }), /this market has no such founder/);
    });

    const calls = await signInTwoDays(log, /300 accounts and 56437\.5 tUSD in total/);
    assert.deepEqual(calls, ["commit", "commit", "transfer", "agreeOn", "approve", "deposit"]);
    await assert.rejects(safe.execute(batch));
    assert.equal(await balanceOf(distributor), sum(january.values()));
  });

  await t.test("one job is paid, though the command dies at each transaction", async () => {
    const { log, kills } = await startAndKill();
    assert.equal(kills, 4, `registering, paying, proposing and recording the list:\n${log}`);
    assert.equal((await treasury.listJobs()).length, 1, log);
    link = find(/(?<=Members' link: )\S+/, log);
  });

  await t.test("the next list waits while one is pending", async () => {
    treasury.saveList("2027-02.csv", february);
    assert.match(await start(), /2027-02\.csv waits until this list is active/);
    assert.match(await start("-- --return-funds", 1), /Wait until the list is active/);
    assert.deepEqual(
      readdirSync(dirname(batch)).filter((name) => name.endsWith(".safe.json")),
      ["batch-1.safe.json"],
    );
  });

  await t.test("a lost deployment doesn't fund a second distributor", async () => {
    renameSync(dirname(batch), join(user.folder, "lost"));
    await withEdit(settingsFile, withoutProviders, async () => {
      assert.match(await start("", 1), new RegExp(`The Safe already uses the distributor ${distributor}`));
    });
    renameSync(join(user.folder, "lost"), dirname(batch));
  });

  await t.test("a member concludes and claims in a browser", async () => {
    await skipDays(3);
    await claimInBrowser(treasury, link, early.key, "rewards-first");
    assert.equal(await balanceOf(early.address), january.get(early.address));
  });

  await t.test("the second batch only funds the increase", async () => {
    await skipDays(20);
    await signInTwoDays(await start(), /Sends 2100 tUSD to the distributor/);
  });

  await t.test("a member objects to a false root, and the answer replaces it", async () => {
    await colluders.proposeFalseRoot(distributor, sum(february.values()));
    const correction = treasury.findBatch(await start("-- --correct", 2));
    assert.match(await run("npm run review", { code: 2 }), /WRONG.*npm start -- --object/s);
    rmSync(correction);

    await treasury.mint(late.address, BOND);
    assert.match(await run("npm start -- --object", { key: late.key }), /Objected, with a bond of 50 tUSD/);

    const { log } = await startAndKill();
    assert.match(log, /The proposed root matches lists\/2027-02\.csv/);
    assert.equal((await treasury.listJobs()).length, 2, log);
    assert.equal(find(/(?<=Members' link: )\S+/, log), link);

    assert.match(await run("npm start", { key: late.key }), /Collected 50 tUSD/);
  });

  await t.test("the command concludes, and members claim what they haven't yet", async () => {
    await skipDays(3);
    assert.match((await startAndKill()).log, /Next: members claim/);

    await claimInBrowser(treasury, link, early.key, "rewards-again");
    await claimInBrowser(treasury, link, late.key, "rewards-late");
    assert.equal(await balanceOf(early.address), february.get(early.address));
    assert.equal((await balanceOf(late.address)) - BOND, february.get(late.address));
  });

  const saveMarch = (increase: bigint) =>
    treasury.saveList("März.csv", new Map([...february, [operator.address, increase]]));

  await t.test("the owners hear of a batch whose list is gone", async () => {
    saveMarch(70_000n * DOLLAR);
    batch = treasury.findBatch(await start());
    rmSync(join(treasury.folder, "lists", "März.csv"));
    assert.match(await run("npm run review"), /don't sign or execute \S+batch-3/);
  });

  await t.test("a correction returns what a typo funded", async () => {
    await safe.execute(batch);
    const funded = await balanceOf(distributor);

    saveMarch(70n * DOLLAR);
    await safe.execute(treasury.findBatch(await start("-- --correct")));
    assert.equal(funded - (await balanceOf(distributor)), 69_930n * DOLLAR);
  });

  await t.test("two machines with one key pay for one job", async () => {
    const second = join(user.folder, "second-machine");
    cpSync(market.home, second, { recursive: true });

    const logs = await Promise.all(
      [market.home, second].map((home) => run("npm start || true", { key: operator.key, home })),
    );
    assert.equal((await treasury.listJobs()).length, 3, logs.join(""));
    assert.match(await start(), /The proposed root matches/);
  });

  await t.test("the Safe withdraws a pending list", async () => {
    rmSync(join(treasury.folder, "lists", "März.csv"));
    const calls = await safe.execute(treasury.findBatch(await start("-- --correct")));
    assert.deepEqual(calls, ["commit", "agreeOn", "takeBack"]);
  });

  await t.test("the Safe takes back the rest, and the money adds up", async () => {
    await skipDays(CLAIM_DAYS);
    assert.deepEqual(await signInTwoDays(await start(), /Takes back/), ["commit", "takeBack"]);
    await start("-- --return-funds");

    const claimed = sum([early, late].map(({ address }) => february.get(address) ?? 0n));
    const fees = await treasury.sumFees();
    assert.equal(await balanceOf(safe.address), SAFE_FUNDS - claimed - fees);
    assert.deepEqual([await balanceOf(distributor), await balanceOf(operator.address)], [0n, 0n]);
    t.diagnostic(`In base units, members claimed ${claimed}, and the jobs cost ${fees}.`);
  });
});
