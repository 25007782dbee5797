// Accounts in Clef, in Frame and in a Safe, on anvil.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import { hasPrivateSignatures } from "@quorate/core/internal";
import { getAccount, getAgentReserve, getAuthorization } from "@quorate/sdk/internal/actions";
import { startFaultProxy, testAddress, until } from "@quorate/testkit";
import { type Address, getContractAddress, verifyMessage } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { writeExternalAccount } from "../../../packages/cli/src/account/external-accounts.ts";
import { createContext } from "../../../packages/cli/src/framework/context.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { runHere } from "../../e2e/cli/quorate.ts";
import { createSafe } from "../../support/safe.ts";
import { startClef, startFrame } from "../../support/signers.ts";
import { type Chain, startChain } from "../sdk/fixture.ts";

describe("an external account", { timeout: 600_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  let chain: Chain;
  let users = 0;
  before(async () => {
    chain = await startChain();
  });
  after(async () => {
    await chain.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  const stranger = privateKeyToAccount(generatePrivateKey());
  const getFree = async (account: Address): Promise<bigint> =>
    (await getAccount(chain.client(0), { token: chain.token, account })).free;

  /** A new state folder with the test market, and a function that runs a command there. */
  function createUser(rpcUrl = chain.rpcUrl) {
    const home = join(folder, String(++users));
    mkdirSync(home);
    const network = { ...chain.domain, rpc: [rpcUrl], token: chain.token, confirmations: 1 };
    writeFileSync(join(home, "config.json"), JSON.stringify({ version: 1, networks: { test: network } }));
    const run = async (...words: readonly string[]) =>
      JSON.parse((await runHere([...words, "--json"], home, "correct horse")).stdout.toString());
    return { home, run };
  }

  /** A user with 100 tokens, whose account is connected to a signer. */
  async function connect(t: TestContext, kind: "clef" | "frame", rpcUrl?: string) {
    const { home, run } = createUser(rpcUrl);
    const account = privateKeyToAccount(generatePrivateKey());
    const { address } = account;
    const { chainId } = chain.domain;
    const signer = await (kind === "clef"
      ? startClef(account, chainId, `${home}.ipc`)
      : startFrame(account, chainId, chain.rpcUrl));
    t.after(() => signer.close());
    await chain.test.setBalance({ address, value: 10n ** 19n });
    await chain.mint(address, 100_000_000n);
    assert.equal((await run("account", "connect", "cold", "--signer", signer.endpoint)).address, address);
    const countSent = (): Promise<number> => chain.public.getTransactionCount({ address, blockTag: "pending" });
    return { home, run, signer, address, countSent };
  }

  for (const kind of ["clef", "frame"] as const) {
    test(`in ${kind} moves money, and sends nothing if the signer refuses or is wrong`, async (t) => {
      const { home, run, signer, address, countSent } = await connect(t, kind);
      assert.equal((await run("account", "deposit", "30")).amount, "30000000");
      assert.deepEqual([await getFree(address), await countSent()], [30_000_000n, 1]);

      const failures = [
        [{ decide: () => false }, "WALLET_REFUSED"],
        [{ chainId: 10 }, "WRONG_CHAIN"],
        [{ account: stranger }, "SIGNER_MISMATCH"],
      ] as const;
      for (const [behavior, code] of failures) {
        for (const command of ["withdraw", "deposit"]) {
          signer.behave(behavior);
          const { error } = await run("account", command, "5");
          assert.equal(error?.code, code, error?.message);
          assert.match(error.message, /Nothing was sent/);
        }
      }
      signer.behave();
      assert.equal((await run("account", "withdraw", "5")).resumed, undefined);
      assert.deepEqual([await getFree(address), await countSent()], [25_000_000n, 2]);

      const silent = { write: () => true };
      const output = createOutput({ json: true, stdout: silent, stderr: silent });
      const context = createContext({ home, json: true }, output, t.signal);
      const signature = await (await context.messageSigner()).signMessage({ message: "Grüße" });
      assert.ok(await verifyMessage({ address, message: "Grüße", signature }));
      const agent = await run("provider", "init", "--name", "Fennel Farm", "--agent-key", "cold");
      assert.equal(agent.error.code, "USAGE_KEY_FILE_NEEDED");
      await signer.close();
      assert.equal((await run("account", "withdraw", "5")).error.code, "SIGNER_UNREACHABLE");
    });
  }

  test("in Clef never broadcasts a changed transaction, or one whose reply was lost", async (t) => {
    const { run, signer, countSent } = await connect(t, "clef");
    const edits = [{ to: stranger.address }, { value: 1n }, { nonce: 1 }, { chainId: 1 }, { maxFeePerGas: 10n ** 12n }];
    for (const edit of edits) {
      signer.behave({ edit: (transaction) => ({ ...transaction, ...edit }) });
      assert.equal((await run("account", "deposit", "5")).error.code, "SIGNER_MISMATCH");
    }
    signer.behave({ losesReply: true });
    assert.equal((await run("account", "deposit", "5")).error.code, "SIGNER_UNREACHABLE");
    assert.equal(await countSent(), 0);
  });

  test("in Frame says that nothing was sent if the device refuses, or the account has no gas", async (t) => {
    const { run, signer, address, countSent } = await connect(t, "frame");
    signer.behave({ isRejectedOnDevice: true });
    const { error } = await run("account", "deposit", "5");
    assert.equal(error.code, "WALLET_REFUSED", error.message);
    assert.match(error.message, /Nothing was sent\. Try again, and approve/);
    signer.behave();
    await chain.test.setBalance({ address, value: 1n });
    assert.equal((await run("account", "deposit", "5")).error.code, "INSUFFICIENT_GAS_FUNDS");
    assert.equal(await countSent(), 0);
  });

  test("in Frame pays once, whatever becomes of a request", async (t) => {
    const proxy = await startFaultProxy({ target: chain.rpcUrl });
    t.after(() => proxy.close());
    const { run, signer, address, countSent } = await connect(t, "frame", proxy.url);
    const deposit = () => run("account", "deposit", "5");

    // It's sent, and the reply is lost.
    signer.behave({ losesReply: true });
    assert.equal((await deposit()).error.code, "TRANSACTION_UNKNOWN");
    signer.behave();
    const prompts = signer.prompts.length;
    assert.equal((await deposit()).resumed, true);
    assert.deepEqual([await getFree(address), signer.prompts.length], [5_000_000n, prompts]);

    // The command is stopped at the prompt, and the person approves both requests later.
    const approval = Promise.withResolvers<boolean>();
    signer.behave({ decide: (method) => method !== "eth_sendTransaction" || approval.promise });
    const waitForPrompt = (count: number) =>
      until(() => signer.prompts.filter((each) => each === "eth_sendTransaction").length === count, {
        timeoutMs: 60_000,
        what: "the prompt",
      });
    const stopped = run("account", "withdraw", "1");
    await waitForPrompt(2);
    (process.listeners("SIGTERM").at(-1) as () => void)();
    assert.equal((await stopped).error.code, "TRANSACTION_UNKNOWN");
    const repeated = run("account", "withdraw", "1");
    await waitForPrompt(3);
    approval.resolve(true);
    // It may be the one that loses the race.
    if ((await repeated).error !== undefined) assert.equal((await run("account", "withdraw", "1")).resumed, true);
    assert.deepEqual([await getFree(address), await countSent()], [4_000_000n, 2]);

    // The endpoint is pruned, so it can't show what used the nonce.
    signer.behave({ losesReply: true });
    await deposit();
    proxy.add({ do: "refuse", method: "eth_getBlockByNumber", message: "pruned history unavailable" });
    assert.equal((await deposit()).error.code, "PAYMENT_UNVERIFIED");
    proxy.heal();
    assert.equal(await getFree(address), 9_000_000n);

    signer.behave({ edit: (transaction) => ({ ...transaction, to: stranger.address }) });
    assert.equal((await run("account", "withdraw", "1")).error.code, "SIGNER_SENT_OTHER");
  });

  test("in Frame deploys a market once, although the reply is lost", async (t) => {
    const { home, run, signer, address } = await connect(t, "frame");
    const options = ["--rpc", chain.rpcUrl, "--token", chain.token, "--relay", chain.rpcUrl, "--yes"];
    const deploy = () => run("network", "deploy", "own", ...options, "--confirmations", "1", "--out", `${home}.json`);
    signer.behave({ losesReply: true });
    assert.equal((await deploy()).error.code, "TRANSACTION_UNKNOWN");
    signer.behave();
    const { market, findings } = await deploy();
    assert.deepEqual([market, findings[0].confirmedBy], [getContractAddress({ from: address, nonce: 0n }), 1]);
  });

  test("is only connected by an endpoint that keeps signatures private, and never replaces another", async (t) => {
    const { run, signer, address } = await connect(t, "frame");
    const { endpoint } = signer;
    const other = testAddress(5);
    for (const options of [[], ["--signer", "ws://127.0.0.1"], ["--signer", endpoint, "--address", other]])
      assert.equal((await run("account", "connect", "new", ...options)).error.code, "USAGE_SIGNER");
    assert.equal((await run("account", "connect", "cold", "--safe", other)).error.code, "USAGE_KEY_EXISTS");
    assert.equal((await run("account", "connect", "cold", "--signer", endpoint)).address, address);
    assert.deepEqual((await run("account", "list")).keys, [
      { name: "cold", address, external: "in an external wallet" },
    ]);
  });

  test("makes keys from signatures only on this machine, or once its signer is trusted", async (t) => {
    const { home, run, address, signer } = await connect(t, "frame");
    const showKey = () => run("subject", "key", testAddress(5));
    const { subjectKey } = await showKey();
    assert.equal(subjectKey.length, 2);

    // The same stand-in, under a spelling that doesn't count as this machine.
    const endpoint = signer.endpoint.replace("127.0.0.1", "[::ffff:127.0.0.1]");
    writeExternalAccount(home, "cold", { type: "wallet", address, endpoint });
    assert.equal((await showKey()).error.code, "SIGNATURE_NOT_PRIVATE");

    await run("account", "trust-signer", "cold");
    const silent = { write: () => true };
    const output = createOutput({ json: true, stdout: silent, stderr: silent });
    const { wallet } = await createContext({ home, json: true }, output, t.signal).signer();
    assert.equal(hasPrivateSignatures(wallet), true);

    await run("account", "trust-signer", "cold", "--undo");
    assert.equal((await showKey()).error.code, "SIGNATURE_NOT_PRIVATE");
    assert.equal((await run("account", "trust-signer", "nobody")).error.code, "USAGE_SIGNER");
  });

  test("that is a Safe gets files that do what the commands would", async () => {
    const { home, run } = createUser();
    const safe = await createSafe(chain.rpcUrl);
    const file = `${home}.safe.json`;
    const write = (...words: readonly string[]) => run(...words, "--safe-file", file);
    const execute = async (...words: readonly string[]): Promise<readonly string[]> => {
      const { safeFile, error } = await write(...words);
      assert.equal(safeFile, file, error?.message);
      return await safe.execute(file);
    };
    await run("account", "connect", "treasury", "--safe", safe.address);
    assert.equal((await write("account", "deposit", "30")).error.code, "TOKEN_BALANCE_TOO_LOW");
    await chain.mint(safe.address, 100_000_000n);
    assert.deepEqual(await execute("account", "deposit", "30"), ["approve", "deposit"]);
    assert.equal((await write("account", "withdraw", "31")).error.code, "INSUFFICIENT_FREE_BALANCE");
    await execute("account", "withdraw", "10", "--to", stranger.address);
    assert.deepEqual(
      [await getFree(safe.address), await chain.balanceOf(stranger.address)],
      [20_000_000n, 10_000_000n],
    );

    const { agent } = await run("provider", "init", "--name", "Fennel Farm");
    assert.equal((await run("provider", "init", "--name", "x".repeat(81), "--force")).error.code, "INVALID_PROFILE");
    const which = { provider: safe.address, agent, token: chain.token };
    await execute("provider", "deposit", "5");
    const methods = await execute("provider", "agent", "add", "--max-bond", "7", "--reserve", "2");
    assert.deepEqual(methods, ["setReserve", "authorize"]);
    assert.equal(await getAgentReserve(chain.client(0), which), 2_000_000n);
    assert.equal((await getAuthorization(chain.client(0), which)).maxBondPerSeat, 7_000_000n);
    await execute("provider", "agent", "revoke");
    assert.equal((await getAuthorization(chain.client(0), which)).maxBondPerSeat, 0n);

    assert.equal((await run("network", "deploy-draws")).error.code, "USAGE_KEY_FILE_NEEDED");
    writeFileSync(file, "my notes");
    assert.equal((await write("account", "withdraw", "all")).error.code, "FILE_EXISTS");
    assert.equal(readFileSync(file, "utf8"), "my notes");
    await run("account", "connect", "elsewhere", "--safe", stranger.address);
    assert.equal((await write("account", "deposit", "1", "--account", "elsewhere")).error.code, "CONTRACT_MISSING");
  });
});
