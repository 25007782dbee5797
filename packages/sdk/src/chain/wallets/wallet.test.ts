import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { markSignaturesPrivate, silentLogger, systemClock } from "@quorate/core/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, createWalletClient, custom, HttpRequestError, RpcRequestError, TimeoutError } from "viem";
import { deriveRequesterSecrets } from "../../jobs/steps/storage/derive-job-keys.ts";
import { sendJournaled } from "../actions/paying/pay-and-send.ts";
import { withdraw } from "../actions/withdraw.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { NOTE_ADDRESS, sendCall } from "../sending/send-call.ts";
import type { SendProgress } from "../sending/send-journal.ts";
import { getWalletCapabilities } from "./wallet-capabilities.ts";

/** The code of a key that can send atomic batches (EIP-7702). */
const DELEGATION = `0xef0100${"11".repeat(20)}`;
const [account, market] = [testAddress(1), testAddress(0x3a)];
const hash = testHash(5);
const receipt = { transactionHash: hash, blockNumber: "0x10", gasUsed: "0x1", status: "0x1", logs: [] };
const withdrawal = { token: testAddress(2), to: account, amount: 1n };

type Handlers = Readonly<Record<string, (first: never) => unknown>>;

/** A client whose wallet answers with these handlers, on a chain that has mined `hash` and nothing else. */
function connect(handlers: Handlers, { isContract = false } = {}): MarketClient & { readonly prompts: string[] } {
  const prompts: string[] = [];
  const serve = (own: Handlers) => {
    const request = async ({ method, params = [] }: { method: string; params?: never[] }): Promise<unknown> => {
      if (/_send/.test(method)) prompts.push(method);
      if (method === "eth_chainId") return "0x7a69";
      return (own[method] ?? fail({ code: 4200, message: "Unsupported method" }))(params[0] as never);
    };
    return custom({ request }, { retryCount: 0 });
  };
  const transport = serve({
    eth_call: () => "0x",
    eth_getCode: (address) => (address === market || isContract ? "0x60" : DELEGATION),
    eth_blockNumber: () => "0x10",
    eth_getTransactionCount: () => "0x0",
    eth_getTransactionByHash: () => null,
    eth_getTransactionReceipt: (asked) => (asked === hash ? receipt : null),
  });
  const wallet = createWalletClient({ account, transport: serve(handlers) });
  return { public: createPublicClient({ transport, pollingInterval: 5 }), wallet, chainId: 31337, market, prompts };
}

const fail = (error: unknown) => (): Promise<never> => Promise.reject(error);
const reporting = (capabilities: object, chain = "0x7a69"): Handlers => ({
  wallet_getCapabilities: () => ({ [chain]: capabilities }),
  wallet_sendCalls: () => ({ id: "batch" }),
  wallet_getCallsStatus: () => ({ status: 200, receipts: [receipt] }),
  eth_sendTransaction: () => hash,
});
const sponsoring = reporting({ paymasterService: { supported: true } });

describe("a wallet's error", () => {
  const url = "http://127.0.0.1:1";
  const overHttp = (code: number, message: string): Error =>
    new RpcRequestError({ body: {}, url, error: { code, message } });
  const cases: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
    WALLET_REFUSED: {
      "EIP-1193": { code: 4001, message: "No" },
      WalletConnect: { code: 5000, message: "User rejected." },
      "WalletConnect's rejected method": { code: 5002, message: "No" },
      "a declined account upgrade": { code: 5750, message: "No" },
      "a Safe App": new Error("Transaction was rejected"),
      "a Safe over WalletConnect": { code: -32_000, message: "User rejected transaction" },
      Clef: overHttp(-32_000, "request denied"),
      Frame: overHttp(-1, "User declined transaction"),
      Ledger: {
        code: -32_603,
        message: "Ledger device: Condition of use not satisfied (denied by the user?) (0x6985)",
      },
    },
    TRANSACTION_REJECTED: {
      "an unauthorized account": { code: 4100, message: "Unauthorized" },
      "an unsupported method": { code: 4200, message: "Unsupported" },
      "a disconnected chain": { code: 4901, message: "Unsupported chain" },
      "invalid parameters": {
        code: -32_602,
        message: "External transactions to internal accounts cannot include data",
      },
      "an unsupported WalletConnect chain": { code: 5100, message: "Unsupported chains." },
      "WalletConnect's own check": new Error("Missing or invalid. request() chainId: eip155:31337"),
      "Frame without permission": overHttp(-1, "Permission denied, approve quorate in Frame to continue"),
      "a paymaster that won't pay": { code: -32_501, message: "UserOperation reverted: AA33 reverted" },
      "an invalid transaction": { code: -32_603, message: "intrinsic gas too low" },
    },
    INSUFFICIENT_GAS_FUNDS: {
      "an empty account": { code: -32_000, message: "insufficient funds for gas * price + value" },
      "an empty smart account": { code: -32_500, message: "AA21 didn't pay prefund" },
    },
    TRANSACTION_UNKNOWN: {
      "a closed window": new Error("The wallet's window was closed."),
      "a disconnection": { code: 4900, message: "Disconnected" },
      "an internal error": { code: -32_603, message: "Internal JSON-RPC error." },
      "a general error": { code: -32_000, message: "upstream timeout" },
      "an expired WalletConnect request": { code: 8000, message: "Request expired. Please try again." },
      "a duplicate batch": { code: 5720, message: "Duplicate ID" },
      "a repeated broadcast": { code: -32_003, message: "transaction already imported" },
      "a used nonce": { code: -32_003, message: "nonce too low" },
      "a timeout": new TimeoutError({ body: { note: "user rejected" }, url }),
      "a proxy's page": new HttpRequestError({ url, status: 502, details: "Request denied" }),
    },
  };
  for (const [code, errors] of Object.entries(cases)) {
    test(`is ${code} for ${Object.keys(errors).join(", ")}`, async () => {
      for (const [name, error] of Object.entries(errors)) {
        const plain = connect({ eth_sendTransaction: fail(error) });
        const batching = connect({ ...sponsoring, wallet_sendCalls: fail(error), eth_sendTransaction: fail(error) });
        for (const client of [plain, batching]) await assert.rejects(withdraw(client, withdrawal), { code }, name);
        assert.deepEqual(plain.prompts, ["eth_sendTransaction"], name);
        if (code !== "TRANSACTION_REJECTED") assert.deepEqual(batching.prompts, ["wallet_sendCalls"], name);
      }
    });
  }

  test("leads to wallet_sendTransaction if the wallet lacks eth_sendTransaction", async () => {
    const client = connect({ eth_sendTransaction: fail({ code: -32_601 }), wallet_sendTransaction: () => hash });
    assert.equal((await withdraw(client, withdrawal)).hash, hash);
  });
});

test("reads capabilities in Safe's wording, and those for all chains, but not another chain's", async () => {
  const read = (capabilities: object, chain?: string) => getWalletCapabilities(connect(reporting(capabilities, chain)));
  const both = { atomic: { status: "supported" }, paymasterService: { supported: true } };
  assert.deepEqual(await read({ atomicBatch: { supported: true } }), { isAtomic: true, takesPaymaster: false });
  assert.deepEqual(await read(both, "0x0"), { isAtomic: true, takesPaymaster: true });
  assert.deepEqual(await read(both, "0x1"), { isAtomic: false, takesPaymaster: false });
  assert.equal((await read({ atomic: { status: "ready" } })).isAtomic, false);
});

describe("a single call", () => {
  const paymaster = { url: "https://paymaster.example", context: { policyId: "7" } };

  test("names the paymaster only to a wallet that takes one", async () => {
    const seen: unknown[] = [];
    const wallet_sendCalls = ({ capabilities, atomicRequired }: Record<string, unknown>): object => {
      seen.push([capabilities, atomicRequired]);
      return { id: "batch" };
    };
    const sponsored = connect({ ...sponsoring, wallet_sendCalls });
    const safe = connect(
      { ...reporting({ atomicBatch: { supported: true } }), wallet_sendCalls },
      { isContract: true },
    );
    for (const client of [{ ...sponsored, paymaster }, sponsored, { ...safe, paymaster }])
      assert.equal((await withdraw(client, withdrawal)).hash, hash);
    assert.deepEqual(seen, [
      [{ paymasterService: paymaster }, false],
      [undefined, false],
      [undefined, false],
    ]);
  });

  test("is a plain transaction for a key without a paymaster, and for a note", async () => {
    const atomic = connect(reporting({ atomic: { status: "supported" } }));
    await withdraw({ ...atomic, paymaster }, withdrawal);
    const sponsored = connect(sponsoring);
    await sendCall(sponsored, { to: NOTE_ADDRESS, data: "0x01", value: 0n });
    assert.deepEqual([atomic.prompts, sponsored.prompts], [["eth_sendTransaction"], ["eth_sendTransaction"]]);
  });

  test("in a batch succeeds only if the wallet shows a successful receipt", async () => {
    for (const [status, code] of [
      [() => ({ status: 100 }), "TRANSACTION_UNKNOWN"],
      [fail({ code: 5730, message: "Unknown bundle" }), "TRANSACTION_UNKNOWN"],
      [() => ({ status: 400 }), "TRANSACTION_REVERTED"],
      [() => ({ status: "CONFIRMED", receipts: [{ ...receipt, status: "0x0" }] }), "TRANSACTION_REVERTED"],
    ] as const) {
      const client = connect({ ...sponsoring, wallet_getCallsStatus: status });
      await assertCode(withdraw(client, { ...withdrawal, timeoutMs: 0 }), code);
      assert.deepEqual(client.prompts, ["wallet_sendCalls"]);
    }
  });
});

test("an unanswered request stays in the journal when its repetition is refused", async () => {
  const refusing = connect({ eth_sendTransaction: fail({ code: 4001, message: "No" }) });
  for (const [flags, before, after] of [
    [{ hasExplicitNonces: true }, 7, 7],
    [{ hasExplicitNonces: true }, undefined, undefined],
    // Only a user who has confirmed that nothing is pending gets to repeat it.
    [{}, 7, undefined],
  ] as const) {
    let progress: SendProgress = { transactions: [], askedWalletAt: before };
    const sender = {
      ...{ client: { ...refusing, ...flags }, clock: systemClock, logger: silentLogger, confirmations: 1, about: {} },
      load: async () => progress,
      async save(next: SendProgress) {
        progress = next;
      },
    };
    await assertCode(sendJournaled(sender, "open", { to: market, data: "0x01", value: 0n }), "WALLET_REFUSED");
    assert.equal(progress.askedWalletAt, after);
  }
});

test("derives no keys from the empty signature of a Safe that signs on chain", async () => {
  const client = connect({ eth_signTypedData_v4: () => "0x" });
  markSignaturesPrivate(client.wallet as object);
  await assertCode(deriveRequesterSecrets(client), "WALLET_NOT_DETERMINISTIC");
});

test("never asks a remote wallet for the signature that job keys come from", async () => {
  const client = connect({ eth_signTypedData_v4: () => assert.fail("it was asked to sign") });
  Object.assign(client.wallet?.transport ?? {}, { url: "https://signer.example" });
  await assertCode(deriveRequesterSecrets(client), "SIGNATURE_NOT_PRIVATE");
});
