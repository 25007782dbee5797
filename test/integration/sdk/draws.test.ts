// A draw has exactly one seed, whatever is closed, lost or changed between the wallet's approval and the deciding
// block.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { type FixedDraw, findProgram, type Program } from "@quorate/programs/internal";
import { type MarketClient, memorySendingStore, type SendingStore } from "@quorate/sdk/internal";
import {
  checkDraw,
  type DrawnByBlock,
  drawnByBlock,
  type FixDrawReturnType,
  fixDraw,
  readDraw,
  verifyDraw,
} from "@quorate/sdk/internal/draws";
import { fileSendingStore } from "@quorate/service/internal";
import { assertCode, until } from "@quorate/testkit";
import { createPublicClient, createWalletClient, custom, fallback } from "viem";
import { type Chain, startChain, temporaryFolder } from "./fixture.ts";

describe("a draw", { timeout: 120_000 }, () => {
  let chain: Chain;
  let lists = 0;
  before(async () => {
    chain = await startChain();
  });
  after(() => chain?.stop());

  const newDraw = (settings: readonly string[] = ["seats=1"]): FixedDraw => ({
    list: (++lists).toString(16).padStart(64, "0"),
    program: "ab".repeat(32),
    settings,
  });
  const countOf = (): Promise<number> => chain.public.getTransactionCount({ address: chain.account(1).address });

  /** A browser wallet, whose answer may get lost; the chain has the key. */
  function walletClient(isLost: () => boolean = () => false): MarketClient {
    const provider = {
      async request({ method, params }: { method: string; params?: unknown }): Promise<unknown> {
        const answer = await chain.public.request({ method, params } as never);
        if (method === "eth_sendTransaction" && isLost()) return await new Promise(() => {});
        return answer;
      },
    };
    const wallet = createWalletClient({
      account: chain.account(1).address,
      chain: chain.public.chain,
      transport: custom(provider, { retryCount: 0 }),
    });
    return { public: chain.public, ...chain.domain, wallet, sending: memorySendingStore() };
  }

  /** Closes the page once the chain has the transaction, before any block has it; then asks again. */
  async function closeAndAskAgain(
    client: MarketClient,
    draw: FixedDraw,
  ): Promise<readonly [number, FixDrawReturnType]> {
    const had = await countOf();
    await chain.test.setAutomine(false);
    const page = new AbortController();
    const first = fixDraw(client, { draw, signal: page.signal });
    const closed = assert.rejects(first, /the page was closed/);
    await until(async () => (await chain.test.getTxpoolStatus()).pending === 1, {
      timeoutMs: 20_000,
      what: "the transaction",
    });
    page.abort(new Error("the page was closed"));
    await closed;
    const again = fixDraw(client, { draw });
    await chain.test.setAutomine(true);
    await chain.test.mine({ blocks: 1 });
    return [had, await again];
  }

  test("that was sent before its page closed is waited for, and not fixed a second time", async (t) => {
    const command = { ...chain.client(1), sending: fileSendingStore(await temporaryFolder(t)) };
    for (const client of [walletClient(), command]) {
      const draw = newDraw();
      const [had, { note, isNew }] = await closeAndAskAgain(client, draw);
      assert.deepEqual([isNew, await countOf()], [false, had + 1]);
      await chain.test.mine({ blocks: 3 });
      const number = await readDraw(client, { note });
      assert.deepEqual(await fixDraw(client, { draw }), { note, isNew: false });
      assert.deepEqual(await readDraw(client, { note }), number);
    }
  });

  test("is found on chain when the wallet's answer was lost", async () => {
    const draw = newDraw();
    const client = walletClient(() => true);
    const had = await countOf();
    await chain.test.setAutomine(false);
    void fixDraw(client, { draw }).catch(() => {});
    await until(async () => (await chain.test.getTxpoolStatus()).pending === 1, {
      timeoutMs: 20_000,
      what: "the transaction",
    });
    // The lock went with the page, what it had stored didn't.
    const sending = { ...(client.sending as SendingStore), alone: memorySendingStore().alone };
    const again = fixDraw({ ...walletClient(), sending }, { draw });
    await chain.test.setAutomine(true);
    await chain.test.mine({ blocks: 1 });
    const { isNew } = await again;
    assert.deepEqual([isNew, await countOf()], [false, had + 1]);
  });

  test("keeps its settings, and another one has another name", async () => {
    const draw = newDraw();
    const client = walletClient();
    const { note } = await fixDraw(client, { draw });
    const more = { ...draw, settings: ["seats=2"] };
    const { message } = await assertCode(() => fixDraw(client, { draw: more }), "DRAW_FIXED");
    assert.match(message, /with seats=1\. Only that draw counts/);
    assert.notEqual((await fixDraw(client, { draw: more, name: "June" })).note, note);
    assert.equal((await fixDraw(client, { draw })).note, note);
  });

  test("is distinguished from one whose list, winners or seed could be chosen", async () => {
    const [draw, client] = [newDraw(), walletClient()];
    const { note } = await fixDraw(client, { draw });
    await chain.test.mine({ blocks: 5 });
    const { number, source, block } = await readDraw(client, { note });
    const check = (changes: Partial<FixedDraw> & { from?: string; requester?: number } = {}): Promise<void> => {
      const { from = source, requester = 1, ...others } = changes;
      const args = ["seats=1", `seed=${number}`, `from=${from}`];
      const drawn = drawnByBlock(args) as DrawnByBlock;
      const { chainId } = chain.domain;
      const checked = { ...draw, settings: args, ...others };
      return checkDraw(chain.public, { drawn, draw: checked, requester: chain.account(requester).address, chainId });
    };
    await check();
    const forged = [
      { list: "cd".repeat(32) },
      { program: "cd".repeat(32) },
      { settings: ["seats=2", `seed=${number}`, `from=${source}`] },
      { settings: ["seats=1", `seed=${note}`, `from=${source}`] },
      { requester: 2 },
      { from: source.replace(`block ${block}`, `block ${block + 1n}`) },
      { from: source.replace("chain 31337", "chain 1") },
    ];
    for (const changes of forged) await assertCode(() => check(changes), "DRAW_REFUSED");
    await assertCode(() => check({ from: source.replace(note, `0x${"0".repeat(64)}`) }), "NODE_REFUSED");
    assert.equal(drawnByBlock(["seats=1", "from=drand quicknet, round 5"]), undefined);
  });

  test("is checked on nodes that no longer index its note, and one of them can't forge it", async () => {
    const [draw, client] = [newDraw(), walletClient()];
    const { note } = await fixDraw(client, { draw });
    await chain.test.mine({ blocks: 5 });
    const { number, source } = await readDraw(client, { note });
    const settings = ["seats=1", `seed=${number}`, `from=${source}`];
    const createNode = (changes: object = {}) =>
      custom({
        async request(call: { method: string }) {
          if (call.method === "eth_getTransactionByHash") return null;
          const answer = await chain.public.request(call as never);
          return call.method.startsWith("eth_getTransactionBy") ? { ...(answer as object), ...changes } : answer;
        },
      });
    const check = (requester: number, ...nodes: ReturnType<typeof createNode>[]): Promise<void> =>
      checkDraw(createPublicClient({ transport: fallback(nodes) }), {
        drawn: drawnByBlock(settings) as DrawnByBlock,
        draw: { ...draw, settings },
        requester: chain.account(requester).address,
        chainId: chain.domain.chainId,
      });
    await check(1, createNode());
    await check(1, createNode(), createNode({ extension: "0x1" }));
    const liar = createNode({ from: chain.account(2).address });
    await assertCode(() => check(2, liar, createNode(), createNode()), "DRAW_REFUSED");
  });

  test("is refused when a chosen seed was locked in beside the block's hash", async () => {
    const program = findProgram("draw@1.0") as Program;
    const chosen = `seed=${"7".repeat(64)}`;
    const draw = { ...newDraw([chosen]), program: program.sha256 };
    const client = walletClient();
    const { note } = await fixDraw(client, { draw });
    await chain.test.mine({ blocks: 3 });
    const { number, source } = await readDraw(client, { note });
    const common = { requester: chain.account(1).address, chainId: chain.domain.chainId };
    for (const decoy of ["block", "seed", "seats"]) {
      const args = [chosen, `${decoy}=${number}`, `from=${source}`];
      const found = await verifyDraw({ ...common, program, args, listHash: draw.list, client: chain.public });
      assert.equal(found.state, "refused", decoy);
      const drawn = drawnByBlock(args) as DrawnByBlock;
      const checking = { ...common, drawn, draw: { ...draw, settings: args } };
      await assertCode(() => checkDraw(chain.public, checking), "DRAW_REFUSED");
    }
  });
});
