// Runs this version's client on a market with the first release's verifiers, replayed from its signed transactions.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import type { Address, Hex } from "@quorate/core/internal";
import { type KnownVerifiers, parseReceipt, receiptToJson } from "@quorate/proofs/internal";
import { checkReceipt } from "@quorate/receipt-check";
import { type Asker, createAsker, decodeQueryRecord, memoryQueryStore } from "@quorate/sdk/internal/queries";
import { assertCode } from "@quorate/testkit";
import { network } from "hardhat";
import {
  createPublicClient,
  createWalletClient,
  custom,
  type PublicClient,
  parseEther,
  recoverTransactionAddress,
  toFunctionSelector,
  toHex,
} from "viem";
import { type HDAccount, mnemonicToAccount } from "viem/accounts";
import { hardhat } from "viem/chains";

type Question = {
  readonly answer: boolean;
  readonly record: unknown;
  readonly receipt?: unknown;
  readonly carries?: Hex;
};
const released = JSON.parse(readFileSync(new URL("../../vectors/released.json", import.meta.url), "utf8")) as Readonly<{
  verifiers: KnownVerifiers;
  market: Address;
  asker: Address;
  transactions: readonly Hex[];
  questions: readonly [Question, Question, Question];
}>;
const [yes, no, unasked] = released.questions;
const getQueryId = ({ record }: Question): Hex => (record as { readonly queryId: Hex }).queryId;

type Connection = Awaited<ReturnType<typeof network.create>>;
type Request = { readonly method: string; readonly params?: unknown };

describe("this version's client on a market of the first release", () => {
  let connection: Connection;
  const rpc = ({ method, params }: Request): Promise<unknown> =>
    connection.provider.request({ method, params: params as unknown[] });

  /** An asker with the first release's stored data, on an endpoint that may alter its responses. */
  async function askerOn(request: (call: Request) => Promise<unknown> = rpc): Promise<Asker> {
    const store = memoryQueryStore();
    for (const { record } of released.questions) await store.put(decodeQueryRecord(JSON.stringify(record)));
    const transport = custom({ request });
    const account = getAccount(1);
    assert.equal(account.address, released.asker);
    return createAsker({
      client: {
        public: createPublicClient({ chain: hardhat, transport, pollingInterval: 20, cacheTime: 0 }) as PublicClient,
        wallet: createWalletClient({ account, chain: hardhat, transport }),
        chainId: hardhat.id,
        market: released.market,
      },
      store,
      verifiers: released.verifiers,
      pollIntervalMs: 20,
    });
  }

  before(async () => {
    // The permits in these transactions expire, so the chain's clock is set to when they were signed.
    const { createdAt } = yes.record as { readonly createdAt: number };
    connection = await network.create({
      override: { chainId: hardhat.id, allowUnlimitedContractSize: false, initialDate: new Date(createdAt) },
    });
    for (const raw of released.transactions) {
      const from = await recoverTransactionAddress({ serializedTransaction: raw as `0x02${string}` });
      await rpc({ method: "hardhat_setBalance", params: [from, toHex(parseEther("100"))] });
      await rpc({ method: "eth_sendRawTransaction", params: [raw] });
    }
  });
  after(() => connection.close());

  test("opens an existing answer with its proof, and produces the same receipts", async () => {
    const asker = await askerOn();
    for (const question of [yes, no]) {
      const { answer, isProven } = await asker.answer(getQueryId(question));
      assert.deepEqual([answer, isProven], [question.answer, true]);
      const receipt = receiptToJson(await asker.receipt(getQueryId(question)));
      assert.deepEqual(receipt, question.receipt);
      const { chainId, market, provider, statement, person } = parseReceipt(receipt);
      const checked = await checkReceipt(receipt, {
        accepts: { chainId, market, providers: [provider], verifiers: released.verifiers, statement, person },
        client: createPublicClient({ transport: custom({ request: rpc }) }),
        now: statement.asOf,
      });
      assert.deepEqual([checked.verdict, checked.answer], ["accepted", question.answer]);
    }
  });

  test("asks what was quoted there, pays, and opens the answer", async () => {
    const asker = await askerOn();
    assert.equal((await asker.resume(getQueryId(unasked))).stage, "quoted");
    await asker.ask(getQueryId(unasked));
    await rpc({
      method: "eth_sendTransaction",
      params: [{ from: getAccount(2).address, to: released.market, data: unasked.carries }],
    });
    assert.equal((await asker.wait(getQueryId(unasked))).stage, "answered");
    assert.equal((await asker.answer(getQueryId(unasked))).answer, unasked.answer);
  });

  test("rejects an answer that one endpoint altered, with or without the proof", async () => {
    const selector = toFunctionSelector("questionOf(address,uint256)");
    for (const [question, step] of [
      [yes, -1n],
      [no, 1n],
    ] as const) {
      const lying = async (call: Request): Promise<unknown> => {
        const result = await rpc(call);
        const [sent] = (call.params ?? []) as { readonly data?: string }[];
        if (call.method !== "eth_call" || sent?.data?.startsWith(selector) !== true) return result;
        const cipher = BigInt(`0x${`${result}`.slice(-64)}`) + step;
        return `${`${result}`.slice(0, -64)}${toHex(cipher, { size: 32 }).slice(2)}`;
      };
      const asker = await askerOn(lying);
      await assertCode(asker.answer(getQueryId(question)), "ANSWER_NOT_FOUND");
      await assertCode(asker.answer(getQueryId(question), { withoutProof: true }), "ANSWER_NOT_FOUND");
    }
  });
});

function getAccount(addressIndex: number): HDAccount {
  return mnemonicToAccount("test test test test test test test test test test test junk", { addressIndex });
}
