// No account that holds money has a key file: a Safe owns a provider, and jobs are paid from Frame and from Clef.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createFaucet } from "@quorate/devnet/faucet";
import { until } from "@quorate/testkit";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import type { Finding } from "../../../packages/cli/src/diagnosis/finding.ts";
import { step } from "../../support/fixtures.ts";
import { createSafe } from "../../support/safe.ts";
import { type StandInSigner, startClef, startFrame } from "../../support/signers.ts";
import { folder, market, newcomers } from "./market.ts";
import { fails, ok, startCommand } from "./quorate.ts";

test("a Safe's provider works for requesters with external signers", async (t) => {
  const stops: (() => Promise<unknown>)[] = [];
  t.after(async () => {
    for (const stop of stops) await stop();
  });
  const { account: _own, ...config } = JSON.parse(readFileSync(join(market.requester.home, "config.json"), "utf8"));
  const createUser = (name: string) => {
    const home = join(folder, name);
    mkdirSync(home);
    writeFileSync(join(home, "config.json"), JSON.stringify(config));
    return { home, env: { QUORATE_PASSPHRASE: "correct horse" } };
  };
  const safe = await createSafe(market.rpc);
  newcomers.add(safe.address.toLowerCase());
  const provider = createUser("provider");

  const agentAddress = await step(t, "one batch file sets the provider up", async () => {
    await ok(["account", "connect", "treasury", "--safe", safe.address], provider);
    const { safeFile, agent: address } = await ok(["provider", "setup", "--name", "Fennel Farm", "--price", "50"], {
      ...provider,
      cwd: folder,
    });
    assert.equal(safeFile, "provider-setup.safe.json");
    assert.deepEqual(await safe.execute(join(folder, safeFile)), ["approve", "deposit", "authorize", "transfer"]);
    assert.equal((await ok(["provider", "setup"], provider)).safeFile, undefined);
    const agent = startCommand(["provider", "start", "--json"], provider);
    stops.push(() => {
      agent.child.kill("SIGTERM");
      return agent.ended();
    });
    await agent.says(/"ready":true/);
    return address as string;
  });

  await step(t, "relays list it by name, and the network's check sees its agent", async () => {
    const isListed = async (): Promise<boolean> => {
      const { providers } = await ok(["provider", "list"], provider);
      return (providers as { name: string }[]).some(({ name }) => name === "Fennel Farm");
    };
    await until(isListed, { timeoutMs: 60_000, everyMs: 1_000 });
    await ok(["trust", "founders"], provider);
    const { findings } = await ok(["network", "check"], provider);
    const own = (findings as Finding[]).filter(({ subject }) => subject.includes(safe.address));
    assert.equal(own[0]?.status, "ok", JSON.stringify(own));
  });

  const table = join(folder, "hours.csv");
  writeFileSync(table, "group,amount\nAda,7\nBela,8\n");
  const run = ["job", "run", "totals", "--data", table, "--price", "150", "--spares", "0", "--yes"];
  /** A requester who trusts only the Safe's provider and two others. */
  async function connect(name: string, signer: StandInSigner) {
    stops.push(() => signer.close());
    const user = createUser(name);
    const { address } = await ok(["account", "connect", name, "--signer", signer.endpoint], user);
    const funds = { account: address as `0x${string}`, ether: "1", tokens: 10n ** 9n };
    await createFaucet(market.client, market.deployment.token).fund([funds]);
    await ok(["trust", "allow", safe.address, "--agent", agentAddress], user);
    for (const { provider } of market.providers.slice(0, 2)) await ok(["trust", "allow", provider], user);
    signer.prompts.length = 0;
    return user;
  }

  await step(t, "Clef signs a request, a permit and one transaction for a job", async () => {
    const clef = await startClef(privateKeyToAccount(generatePrivateKey()), 31_337, join(folder, "clef.ipc"));
    const { jobId } = await ok(run, await connect("clef", clef));
    assert.match(String(jobId), /^0x/);
    assert.deepEqual(clef.prompts, ["account_signTypedData", "account_signTypedData", "account_signTransaction"]);
  });

  await step(t, "a job is paid once, although Frame refuses and then loses its reply", async () => {
    const account = privateKeyToAccount(generatePrivateKey());
    const frame = await startFrame(account, 31_337, market.rpc);
    const user = await connect("frame", frame);
    frame.behave({ decide: (method) => method !== "eth_sendTransaction" });
    await fails(run, { code: "WALLET_REFUSED", exit: 4 }, user);
    frame.behave({ losesReply: true });
    await fails(run, { code: "TRANSACTION_UNKNOWN", exit: 3 }, user);
    frame.behave();
    await ok(run, user);
    assert.equal(await market.client.getTransactionCount({ address: account.address }), 1);
    assert.equal(((await ok(["account", "show"], provider)).standing as { aligned: number }).aligned, 2);
  });

  await step(t, "a key without tokens runs a job with what the Safe deposited for it", async () => {
    const clerk = createUser("clerk");
    const account = (await ok(["account", "new", "clerk"], clerk)).address as `0x${string}`;
    const funds = [
      { account, ether: "1" },
      { account: safe.address, tokens: 10n ** 9n },
    ];
    await createFaucet(market.client, market.deployment.token).fund(funds);
    const file = join(folder, "clerk.safe.json");
    await ok(["account", "deposit", "1000", "--for", account, "--safe-file", file], provider);
    assert.deepEqual(await safe.execute(file), ["approve", "deposit"]);

    for (const each of market.providers.slice(0, 3)) await ok(["trust", "allow", each.provider], clerk);
    await ok(run, clerk);
    await ok(["account", "withdraw", "all", "--to", safe.address], clerk);
    assert.partialDeepStrictEqual(await ok(["account", "show"], clerk), { wallet: "0", free: "0" });
  });
});
