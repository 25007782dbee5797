import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { type NodeRules, startLimitedNode } from "./limited-node.ts";

const OLD_HASH = `0x${"0a".repeat(32)}`;

/** Asks about block 10 of a chain of 1,000, and returns the result or the error's code. */
async function start(t: TestContext, rules: NodeRules) {
  const node = await startLimitedNode(rules, async (method, [first]) => {
    if (method === "eth_blockNumber") return "0x3e8";
    return method === "eth_getLogs" ? [first] : { number: "0xa", blockNumber: "0xa" };
  });
  t.after(() => node.close());

  const call = async (method: string, ...params: readonly unknown[]): Promise<unknown> => {
    const response = await fetch(node.url, { method: "POST", body: JSON.stringify({ id: 1, method, params }) });
    const { result, error } = (await response.json()) as { result?: unknown; error?: { code: number } };
    return error?.code ?? result;
  };
  const describe = (answer: unknown): unknown => (JSON.stringify(answer).includes("{") ? "kept" : answer);
  const askAll = async (): Promise<Record<string, unknown>> => ({
    block: describe(await call("eth_getBlockByHash", OLD_HASH, false)),
    logs: describe(await call("eth_getLogs", { fromBlock: "0xa", toBlock: "0xa" })),
    receipts: describe(await call("eth_getBlockReceipts", "0xa")),
    transaction: describe(await call("eth_getTransactionByHash", OLD_HASH)),
    state: describe(await call("eth_call", {}, "0xa")),
  });
  return { node, call, askAll };
}

test("prunes blocks, logs, the transaction index and state separately", async (t) => {
  const { node, askAll } = await start(t, {});
  const whole = { block: "kept", logs: "kept", receipts: "kept", transaction: "kept", state: "kept" };
  const cases: readonly (readonly [NodeRules, object])[] = [
    [{ keeps: 990, keepsLogs: 990, keepsIndex: 990, keepsState: 990 }, {}],
    [{ keepsLogs: 100 }, { logs: 4444, receipts: 4444 }],
    [
      { keepsLogs: 100, prunesSilently: true },
      { logs: [], receipts: null },
    ],
    [{ keepsIndex: 100 }, { transaction: null }],
    [{ keepsState: 100 }, { state: -32_000 }],
    [{ keeps: 100 }, { block: 4444, logs: 4444, receipts: 4444, transaction: null }],
  ];

  for (const [rules, gone] of cases) {
    node.change(rules);
    assert.deepEqual(await askAll(), { ...whole, ...gone }, JSON.stringify(rules));
  }
  assert.equal(node.methods.get("eth_getLogs"), cases.length);
});

test("a silently pruned endpoint returns the part of a range that it still has", async (t) => {
  const { call } = await start(t, { keepsLogs: 100, prunesSilently: true });

  const searched = await call("eth_getLogs", { fromBlock: "0x0", toBlock: "latest" });

  assert.deepEqual(searched, [{ fromBlock: "0x384", toBlock: "0x3e8" }]);
});
