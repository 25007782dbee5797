import assert from "node:assert/strict";
import { after, before, describe, it, type TestContext } from "node:test";
import { type FundAccountParameters, fundAccount, getAccount } from "@quorate/sdk/internal/actions";
import { type ConnectOptions, connect } from "@quorate/sdk/node";
import { assertCode } from "@quorate/testkit";
import { createWalletClient, http } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { temporaryFolder } from "./fixture.ts";
import { type RelayMarket, startRelayMarket } from "./relay-market.ts";
import { createSafe, createSimpleAccount } from "./smart-wallets.ts";

const job = { program: "main.js", files: { "main.js": "print(6 * 7)" }, maxPrice: "1" };

let market: RelayMarket;

const open = (wallet: ConnectOptions["wallet"], home: string) =>
  connect({ network: market.network, wallet, home, passphrase: "correct horse", onWarning: () => {} });

describe("a smart account", { timeout: 180_000 }, () => {
  before(async () => {
    market = await startRelayMarket();
  });
  after(() => market.stop());

  it("runs a job with only a passphrase, if it's a Safe", async (t) => {
    const { wallet } = await createSafe(market.chain);
    const quorate = await open(wallet, await temporaryFolder(t));

    assert.equal((await quorate.runJob(job, { signal: t.signal })).text, "42\n");
  });

  it("runs a job before the EntryPoint has deployed it", async (t) => {
    const { wallet, address } = await createSimpleAccount(market.chain);
    const quorate = await open(wallet, await temporaryFolder(t));
    assert.equal(await market.chain.public.getCode({ address }), undefined);

    assert.equal((await quorate.runJob(job, { signal: t.signal })).text, "42\n");
  });
});

describe("a repeated fundAccount", { timeout: 180_000 }, () => {
  before(async () => {
    market = await startRelayMarket();
  });
  after(() => market.stop());

  /** Each top-up uses a new connection, as after a restart. */
  async function prepare(t: TestContext, wallet: ConnectOptions["wallet"]) {
    const home = await temporaryFolder(t);
    const { chain } = market;
    const target = { account: privateKeyToAddress(generatePrivateKey()), token: chain.token, amount: 100n, gas: 7n };
    return {
      async fund(options: Partial<FundAccountParameters> = {}) {
        const { client } = await open(wallet, home);
        await fundAccount(client.client, { ...target, ...options });
      },
      getBalances: async () => [
        (await getAccount(chain.client(1), { token: target.token, account: target.account })).free,
        await chain.public.getBalance({ address: target.account }),
      ],
    };
  }

  async function propose(t: TestContext, options: Partial<FundAccountParameters> = {}) {
    const safe = await createSafe(market.chain);
    const funding = await prepare(t, safe.wallet);
    safe.executesAtOnce = false;
    await assertCode(funding.fund({ ...options, timeoutMs: 0 }), "TRANSACTION_UNKNOWN");
    safe.executesAtOnce = true;
    return { safe, ...funding };
  }

  for (const amount of [100n, 0n]) {
    it(`waits for a Safe's proposal of gas and ${amount} tokens`, async (t) => {
      const { safe, fund, getBalances } = await propose(t, { amount });
      await assertCode(fund({ amount, timeoutMs: 0, nothingIsPending: true }), "TRANSACTION_UNKNOWN");

      await Promise.all([fund({ amount }), fund({ amount }), safe.executePending()]);
      assert.equal(safe.proposals.size, 1);
      assert.deepEqual(await getBalances(), [amount, 7n]);
    });
  }

  it("proposes again after the owners rejected", async (t) => {
    const { safe, fund, getBalances } = await propose(t);
    for (const proposal of safe.proposals.values()) proposal.outcome = "rejected";

    await fund();
    assert.deepEqual(await getBalances(), [100n, 7n]);
  });

  it("needs nothingIsPending if the wallet lost the proposal", async (t) => {
    const { safe, fund, getBalances } = await propose(t);
    safe.proposals.clear();

    await assertCode(fund(), "TRANSACTION_UNKNOWN");
    await fund({ nothingIsPending: true });
    assert.deepEqual(await getBalances(), [100n, 7n]);
  });

  it("goes on if the wallet forgot a proposal that it executed", async (t) => {
    const { safe, fund, getBalances } = await propose(t);
    await safe.executePending();
    safe.proposals.clear();

    await fund({ amount: 150n });
    assert.deepEqual(await getBalances(), [150n, 7n]);
  });

  for (const kind of ["key", "wallet"]) {
    it(`waits for the unmined deposit of a plain ${kind}`, async (t) => {
      const { chain } = market;
      const key = chain.account(1);
      const external = createWalletClient({ account: key.address, transport: http(chain.rpcUrl) });
      const { fund, getBalances } = await prepare(t, kind === "key" ? key : external);

      await chain.test.setAutomine(false);
      t.after(() => chain.test.setAutomine(true));
      await assertCode(fund({ gas: 0n, timeoutMs: 1 }), "TRANSACTION_UNKNOWN");
      await assertCode(fund({ gas: 0n, timeoutMs: 1 }), "TRANSACTION_UNKNOWN");

      await Promise.all([fund({ gas: 0n }), chain.test.mine({ blocks: 1 })]);
      assert.deepEqual(await getBalances(), [100n, 0n]);
    });
  }
});
