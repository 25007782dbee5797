// Payments from one account: concurrent, under rising fees, canceled in the wallet, and from two computers.
import assert from "node:assert/strict";
import { after, before, beforeEach, describe, test } from "node:test";
import { escrowOf, type Hex, termsOf } from "@quorate/core/internal";
import { type MarketClient, memorySendingStore } from "@quorate/sdk/internal";
import {
  depositTokens,
  depositWithPermit,
  emptyAccount,
  finishTransaction,
  fundAccount,
  getAccount,
  getJob,
  type SignedTransaction,
  withdraw,
} from "@quorate/sdk/internal/actions";
import { memoryKeyStore, type Requester, type Selection } from "@quorate/sdk/internal/steps";
import { fileSendingStore } from "@quorate/service/internal";
import { assertCode, until } from "@quorate/testkit";
import { createPublicClient, createWalletClient, custom, http, parseTransaction } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, collect, jobOptions, requesterOf, smallPackage, startChain, temporaryFolder } from "./fixture.ts";
import { type ScriptedProvider, scriptedProvider } from "./scripted-provider.ts";

const GWEI = 10n ** 9n;

describe("payments of one account", { timeout: 300_000 }, () => {
  let chain: Chain;
  let relays: ReturnType<typeof memoryRelays>;
  let providers: ScriptedProvider[];

  before(async () => {
    chain = await startChain();
    relays = memoryRelays(chain.domain);
    providers = [];
    for (const index of [5, 6, 7])
      providers.push(await scriptedProvider(chain, relays, index, { deposit: 500_000_000n }));
  });
  after(() => chain?.stop());

  const me = (): Hex => chain.account(1).address;
  const freeOf = async (): Promise<bigint> =>
    (await getAccount(chain.client(1), { token: chain.token, account: me() })).free;

  // Every test starts with cheap gas, a block for each transaction and no free balance.
  beforeEach(async () => {
    await chain.test.setNextBlockBaseFeePerGas({ baseFeePerGas: GWEI });
    await chain.test.mine({ blocks: 1 });
    await chain.test.setAutomine(true);
    const amount = await freeOf();
    if (amount > 0n) await withdraw(chain.client(1), { token: chain.token, to: me(), amount });
  });

  /** Mints tokens, and deposits half of them. */
  async function mintAndDeposit(deposit: bigint): Promise<void> {
    await chain.mint(me(), 2n * deposit);
    await depositWithPermit(chain.client(1), { token: chain.token, amount: deposit });
  }

  /** A client of its own node connection, as another process or computer has it. */
  function makeClient(options: Partial<MarketClient> = {}): MarketClient {
    const chainOf = chain.public.chain as NonNullable<typeof chain.public.chain>;
    const transport = http(chain.rpcUrl, { retryCount: 0 });
    return {
      public: createPublicClient({ chain: chainOf, transport, pollingInterval: 50, cacheTime: 0 }),
      wallet: createWalletClient({ account: chain.account(1), chain: chainOf, transport }),
      ...chain.domain,
      ...options,
    };
  }

  test("an account funded once acts on its own, and returns what's left", async () => {
    await chain.mint(me(), 1_000n);
    const helper = privateKeyToAccount(generatePrivateKey());
    const needs = { account: helper.address, token: chain.token, amount: 1_000n, gas: 10n ** 16n };
    await fundAccount(makeClient(), needs);
    const nonce = await chain.public.getTransactionCount({ address: me() });
    await fundAccount(makeClient(), needs);
    assert.equal(await chain.public.getTransactionCount({ address: me() }), nonce, "what arrived isn't sent again");
    const before = await chain.balanceOf(me());
    const wallet = createWalletClient({ account: helper, chain: chain.public.chain, transport: http(chain.rpcUrl) });
    assert.equal(await emptyAccount(makeClient({ wallet }), { token: chain.token, to: me() }), 1_000n);
    assert.equal((await chain.balanceOf(me())) - before, 1_000n);
    assert.ok((await chain.public.getBalance({ address: helper.address })) < 10n ** 15n);
  });

  test("an account that is emptied keeps back the L1 data fee that an OP Stack chain quotes", async () => {
    const helper = privateKeyToAccount(generatePrivateKey());
    await chain.test.setBalance({ address: helper.address, value: 10n ** 18n });
    // An oracle that quotes 2^53 wei, about 0.009 ether, for each of its two fees.
    const address = "0x420000000000000000000000000000000000000F";
    await chain.test.setCode({ address, bytecode: "0x600160351b5f5260205ff3" });
    const wallet = createWalletClient({ account: helper, chain: chain.public.chain, transport: http(chain.rpcUrl) });
    await emptyAccount(makeClient({ wallet }), { token: chain.token, to: me() });
    await chain.test.setCode({ address, bytecode: "0x" });
    const left = await chain.public.getBalance({ address: helper.address });
    assert.ok(left >= 2n * 2n ** 53n && left < 5n * 2n ** 53n, String(left));
  });

  test("a token without permits is approved and deposited, and each wait is told apart", async () => {
    await chain.mint(me(), 700n);
    const node = http(chain.rpcUrl, { retryCount: 0 })({});
    /** Of `nonces` and `DOMAIN_SEPARATOR`: these calls reach the token as a function that it doesn't have. */
    const selectors = /0x(7ecebe00|3644e515)/g;
    const transport = custom({
      request: (call) => node.request(JSON.parse(JSON.stringify(call).replace(selectors, "0xdeadbeef"))),
    });
    const client = makeClient({
      public: createPublicClient({ chain: chain.public.chain, transport, pollingInterval: 50 }),
    });
    const [had, told] = [await freeOf(), [] as string[]];
    await depositTokens(client, {
      token: chain.token,
      amount: 700n,
      onStep: (step) => void told.push(step),
      onApprovalSent: () => void told.push("approval sent"),
      onSent: () => void told.push("deposit sent"),
    });
    assert.deepEqual(told, ["permit", "approve", "approval sent", "deposit", "deposit sent"]);
    assert.equal((await freeOf()) - had, 700n);
    await withdraw(client, { token: chain.token, to: me(), amount: 700n });
  });

  type Prepared = { readonly jobId: Hex; readonly selection: Selection; readonly requester: Requester };

  async function prepare(client: MarketClient): Promise<Prepared> {
    const trusted = providers.map(({ address }) => address);
    const requester = requesterOf(chain, relays, trusted, { client, keyStore: memoryKeyStore() });
    const job = await requester.requestJob({ prepared: smallPackage(), wishes: jobOptions(chain, { calloutBps: 1 }) });
    for (const provider of providers) await provider.offer(job);
    const selection = await requester.selectOffers(job.jobId, await collect(requester, job.jobId, 3));
    return { jobId: job.jobId, selection, requester };
  }

  async function escrowIn({ requester, jobId }: Prepared): Promise<bigint> {
    const { record } = await requester.resume(jobId);
    assert.ok(record.selection);
    return escrowOf(termsOf(record.request, record.selection.spares, record.selection.offers));
  }

  /** The account's total funds, wherever they are held. */
  const getTotalFunds = async (): Promise<bigint> => (await chain.balanceOf(me())) + (await freeOf());

  /** Opens all at once, and checks that each is open and paid once. */
  async function openAll(jobs: readonly Prepared[]): Promise<void> {
    const had = await getTotalFunds();
    await Promise.all(jobs.map(({ requester, jobId, selection }) => requester.openJob(jobId, selection)));
    let spent = 0n;
    for (const job of jobs) {
      assert.equal((await getJob(chain.client(1), { jobId: job.jobId })).phase, "open");
      spent += await escrowIn(job);
    }
    assert.equal(had - (await getTotalFunds()), spent);
  }

  test("fifteen jobs opened at once are all open, each with money of its own", async () => {
    await chain.mint(me(), 100_000_000n);
    const jobs: Prepared[] = [];
    for (let each = 0; each < 15; each++) jobs.push(await prepare(makeClient()));
    await openAll(jobs);
  });

  test("jobs that the free balance covers do not wait for each other's blocks", async () => {
    await mintAndDeposit(50_000_000n);
    const jobs = [await prepare(makeClient()), await prepare(makeClient()), await prepare(makeClient())];
    await chain.test.setAutomine(false);
    const opening = openAll(jobs);
    opening.catch(() => {});
    await until(async () => (await pending()) === 3, {
      timeoutMs: 20_000,
      what: "three transactions to wait for one block",
    });
    await chain.test.mine({ blocks: 1 });
    await opening;
  });

  test("two processes with one store count the money once", async (t) => {
    // The free balance covers two of the four jobs.
    await mintAndDeposit(6_000_000n);
    const folder = await temporaryFolder(t);
    const jobs: Prepared[] = [];
    for (let each = 0; each < 4; each++) jobs.push(await prepare(makeClient({ sending: fileSendingStore(folder) })));
    await openAll(jobs);
  });

  async function pending(): Promise<number> {
    const status = (await chain.test.request({ method: "txpool_status" } as never)) as { pending: Hex; queued: Hex };
    return Number(status.pending) + Number(status.queued);
  }

  async function raiseFees(baseFee: bigint): Promise<void> {
    await chain.test.setNextBlockBaseFeePerGas({ baseFeePerGas: baseFee });
    await chain.test.mine({ blocks: 1 });
  }

  test("an underpriced payment is re-signed with the same nonce, and paid once", async () => {
    await mintAndDeposit(50_000_000n);
    const job = await prepare(makeClient({ outbidAfterMs: 200 }));
    const had = await getTotalFunds();
    await chain.test.setAutomine(false);
    const opening = job.requester.openJob(job.jobId, job.selection, { timeoutMs: 60_000 });
    opening.catch(() => {});
    await until(async () => (await pending()) === 1, { timeoutMs: 20_000, what: "the first version" });
    await raiseFees(40n * GWEI);
    assert.equal((await getJob(chain.client(1), { jobId: job.jobId })).phase, "none", "too cheap for this block");
    const sent = async (): Promise<readonly { raw?: Hex | undefined; nonce?: number | undefined; hash: Hex }[]> =>
      (await job.requester.resume(job.jobId)).record.transactions;
    await until(async () => (await sent()).length >= 2, { timeoutMs: 20_000, what: "a second version" });
    await until(
      async () => {
        await chain.test.mine({ blocks: 1 });
        return (await getJob(chain.client(1), { jobId: job.jobId })).phase === "open";
      },
      { timeoutMs: 20_000, what: "the job to be open" },
    );
    const { hash } = await opening;
    const versions = await sent();
    assert.equal(new Set(versions.map(({ nonce }) => nonce)).size, 1, "one number");
    assert.ok(versions.some((version) => version.hash === hash));
    const fees = versions.map(({ raw }) => parseTransaction(raw as `0x02${string}`).maxFeePerGas ?? 0n);
    assert.ok((fees.at(-1) ?? 0n) >= 40n * GWEI && (fees[0] ?? 0n) < 40n * GWEI);
    assert.equal(had - (await getTotalFunds()), await escrowIn(job));
  });

  test("a dead process's stuck transaction is bumped by the key's next payment of any kind", async (t) => {
    await mintAndDeposit(50_000_000n);
    const folder = await temporaryFolder(t);
    const job = await prepare(makeClient({ sending: fileSendingStore(folder) }));
    const had = await getTotalFunds();
    await chain.test.setAutomine(false);
    await assertCode(job.requester.openJob(job.jobId, job.selection, { timeoutMs: 300 }), "TRANSACTION_UNKNOWN");
    await raiseFees(40n * GWEI);
    const client = makeClient({ sending: fileSendingStore(folder), outbidAfterMs: 50 });
    const depositing = depositWithPermit(client, { token: chain.token, amount: 7n, timeoutMs: 60_000 });
    depositing.catch(() => {});
    await until(
      async () => {
        await chain.test.mine({ blocks: 1 });
        return (await getJob(chain.client(1), { jobId: job.jobId })).phase === "open";
      },
      { timeoutMs: 20_000, what: "the job to be open" },
    );
    await chain.test.setAutomine(true);
    await depositing;
    assert.equal((await job.requester.openJob(job.jobId)).resumed, true);
    assert.equal(had - (await getTotalFunds()), await escrowIn(job));
  });

  test("reports gas above the client's limit, and signs nothing more expensive", async () => {
    await mintAndDeposit(50_000_000n);
    const job = await prepare(makeClient({ outbidAfterMs: 50, maxFeePerGas: 20n * GWEI }));
    await chain.test.setAutomine(false);
    const opening = job.requester.openJob(job.jobId, job.selection, { timeoutMs: 1_500 });
    opening.catch(() => {});
    await until(async () => (await pending()) === 1, { timeoutMs: 20_000, what: "the first version" });
    await raiseFees(40n * GWEI);
    const error = await assertCode(opening, "TRANSACTION_UNKNOWN");
    assert.match(error.message, /more than your limit/);
    assert.equal((await job.requester.resume(job.jobId)).record.transactions.length, 1);
    await chain.test.setNextBlockBaseFeePerGas({ baseFeePerGas: GWEI });
    await chain.test.setAutomine(true);
    await job.requester.openJob(job.jobId);
  });

  /** A wallet that signs and sends by itself, at a fee that the test names. */
  function makeWallet(fee: () => bigint): MarketClient {
    const chainOf = chain.public.chain as NonNullable<typeof chain.public.chain>;
    const own = createWalletClient({ account: chain.account(1), chain: chainOf, transport: http(chain.rpcUrl) });
    const provider = {
      async request({ method, params }: { method: string; params?: unknown }): Promise<unknown> {
        const [first, second] = (params ?? []) as [Record<"to" | "data" | "nonce" | "maxFeePerGas", Hex>, string];
        if (method === "eth_signTypedData_v4") return own.signTypedData(JSON.parse(second));
        if (method !== "eth_sendTransaction") return chain.public.request({ method, params } as never);
        const { to, data, nonce, maxFeePerGas } = first;
        return own.sendTransaction({
          to,
          data,
          gas: 3_000_000n,
          ...(nonce === undefined ? {} : { nonce: Number(nonce) }),
          maxFeePerGas: maxFeePerGas === undefined ? fee() : BigInt(maxFeePerGas),
          maxPriorityFeePerGas: maxFeePerGas === undefined ? GWEI / 100n : 2n * GWEI,
        });
      },
    };
    const wallet = createWalletClient({
      account: me(),
      chain: chainOf,
      transport: custom(provider, { retryCount: 0 }),
    });
    return { ...makeClient(), wallet };
  }

  test("detects a payment canceled in the wallet while offline, and can resend it", async () => {
    await mintAndDeposit(50_000_000n);
    let fee = 2n * GWEI;
    const job = await prepare(makeWallet(() => fee));
    const had = await getTotalFunds();
    await chain.test.setAutomine(false);
    const page = new AbortController();
    const opening = job.requester.openJob(job.jobId, job.selection, { signal: page.signal });
    opening.catch(() => {});
    const sent = async (): Promise<number | undefined> =>
      (await job.requester.resume(job.jobId)).record.transactions.at(-1)?.nonce;
    const nonce = await until(async () => (await sent()) ?? false, {
      timeoutMs: 20_000,
      what: "the number to be kept",
    });
    page.abort(new Error("the page was closed"));
    await assert.rejects(opening, /the page was closed/);
    const own = chain.client(1).wallet;
    const cancel = await own?.sendTransaction({
      account: chain.account(1),
      chain: null,
      to: me(),
      nonce,
      maxFeePerGas: 50n * GWEI,
      maxPriorityFeePerGas: 2n * GWEI,
    });
    await chain.test.mine({ blocks: 1 });
    assert.equal((await chain.public.getTransactionReceipt({ hash: cancel as Hex })).status, "success");
    await chain.test.setAutomine(true);
    // Checking sends nothing; only the user's confirmation does.
    await assertCode(job.requester.openJob(job.jobId, undefined, { onlyLook: true }), "TRANSACTION_REPLACED");
    assert.equal((await job.requester.resume(job.jobId)).record.transactions.length, 1);
    fee = 50n * GWEI;
    assert.equal((await job.requester.openJob(job.jobId)).resumed, false);
    assert.equal(had - (await getTotalFunds()), await escrowIn(job));
  });

  test("asks a wallet to replace a pending transaction with a higher fee, and pays for the job once", async () => {
    await mintAndDeposit(50_000_000n);
    // Its tip is a hundredth of what blocks ask for.
    const job = await prepare(makeWallet(() => 2n * GWEI));
    const had = await getTotalFunds();
    await chain.test.setAutomine(false);
    await assertCode(job.requester.openJob(job.jobId, job.selection, { timeoutMs: 500 }), "TRANSACTION_UNKNOWN");
    const sent = async (): Promise<readonly { hash: Hex; nonce?: number | undefined }[]> =>
      (await job.requester.resume(job.jobId)).record.transactions;
    const opening = job.requester.openJob(job.jobId, undefined, { raiseFee: true });
    opening.catch(() => {});
    await until(async () => (await sent())[1]?.nonce !== undefined, { timeoutMs: 20_000, what: "the second version" });
    assert.equal(await pending(), 1, "one in place of the other");
    await chain.test.mine({ blocks: 1 });
    assert.equal((await opening).resumed, true);
    const [cheap, raised] = await sent();
    assert.equal(raised?.nonce, cheap?.nonce);
    assert.equal((await chain.public.getTransactionReceipt({ hash: raised?.hash as Hex })).status, "success");
    assert.equal(had - (await getTotalFunds()), await escrowIn(job));
  });

  test("reports a deposit above the wallet's balance as such, not as someone else's payment", async () => {
    const amount = (await chain.balanceOf(me())) + 1n;
    await assertCode(depositWithPermit(makeClient(), { token: chain.token, amount }), "TOKEN_BALANCE_TOO_LOW");
  });

  test("a deposit whose process was stopped is found again, at whatever fee it was mined, and made once", async () => {
    const amount = 7n;
    await chain.mint(me(), 10n * amount);
    const had = await freeOf();
    await chain.test.setAutomine(false);
    const transactions: SignedTransaction[] = [];
    const stopped = new AbortController();
    const onSigned = (signed: SignedTransaction): void => void transactions.push(signed);
    const paying = depositWithPermit(makeClient({ sending: memorySendingStore() }), {
      token: chain.token,
      amount,
      signal: stopped.signal,
      onSigned,
    });
    paying.catch(() => {});
    await until(async () => (await pending()) === 1, { timeoutMs: 20_000, what: "the deposit to wait for a block" });
    stopped.abort(new Error("stopped"));
    await assert.rejects(paying, /stopped/);
    // Another process, and gas costs far more by now.
    await raiseFees(50n * GWEI);
    const client = makeClient({ sending: memorySendingStore() });
    const finishing = finishTransaction(client, { transactions: [...transactions], signedAt: 0, onSigned });
    // It's noted before it's sent.
    const isOut = async (): Promise<boolean> => {
      const [, raised] = transactions;
      return (
        raised !== undefined && (await chain.public.getTransaction({ hash: raised.hash }).then(Boolean, () => false))
      );
    };
    await until(isOut, { timeoutMs: 20_000, what: "a version with today's fee" });
    await chain.test.mine({ blocks: 1 });
    const ended = await finishing;
    assert.equal(ended?.hash, transactions.at(-1)?.hash);
    assert.equal((await freeOf()) - had, amount);
    // Asking again gives the same outcome.
    await chain.test.setAutomine(true);
    assert.equal((await finishTransaction(client, { transactions, signedAt: 0 }))?.hash, ended?.hash);
    assert.equal((await freeOf()) - had, amount);
  });

  test("a transaction whose nonce was taken is known to have no effect", async () => {
    await chain.mint(me(), 8n);
    const transactions: SignedTransaction[] = [];
    const client = makeClient({ sending: memorySendingStore() });
    const onSigned = (signed: SignedTransaction): never => {
      transactions.push(signed);
      throw new Error("stopped before it was sent");
    };
    await assert.rejects(depositWithPermit(client, { token: chain.token, amount: 3n, onSigned }), /stopped before/);
    await depositWithPermit(client, { token: chain.token, amount: 5n });
    const had = await freeOf();
    assert.equal(await finishTransaction(client, { transactions, signedAt: Date.now() }), undefined);
    assert.equal(await freeOf(), had);
  });

  test("two computers with one key both get their money in, or are told to try again", async () => {
    await chain.mint(me(), 50_000_000n);
    for (let round = 0; round < 3; round++) {
      const had = await freeOf();
      const computers = [makeClient({ sending: memorySendingStore() }), makeClient({ sending: memorySendingStore() })];
      const ends = await Promise.allSettled(
        computers.map((client) => depositWithPermit(client, { token: chain.token, amount: 10n })),
      );
      const refused = ends.flatMap((end) => (end.status === "rejected" ? [end.reason] : []));
      for (const error of refused) {
        assert.match(error.code, /^(ACCOUNT_BUSY|TRANSACTION_REPLACED|TRANSACTION_REJECTED)$/, error.message);
        assert.match(error.message, /[Tt]ry again/);
      }
      assert.equal((await freeOf()) - had, 10n * BigInt(2 - refused.length));
    }
  });
});
