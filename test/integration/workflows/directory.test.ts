// What the market's directory changes, for every way to reach a market.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it, type TestContext } from "node:test";
import { promisify } from "node:util";
import { type Connection, connect } from "@quorate/sdk/node";
import { assertCode, testAddress } from "@quorate/testkit";
import type { Address } from "viem";
import { temporaryFolder } from "../sdk/fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";
import { type LaunchedMarket, launch, runCommand } from "./launched-market.ts";

describe("a market with a directory", () => {
  let market: RelayMarket;
  before(async () => {
    market = await startRelayMarket();
  });
  after(() => market.stop());

  const open = (network: string, home: string, trust?: readonly Address[]): Promise<Connection> =>
    connect({ network, home, trust, rpc: market.chain.rpcUrl, wallet: market.chain.account(1), onWarning: () => {} });

  /** Starts a process, and returns how it runs a job. */
  type Start = () => Promise<() => Promise<void>>;

  const throughSdk =
    (network: string, home: string): Start =>
    async () => {
      const { runJob } = await open(network, home);
      return async () => {
        const job = await runJob({ program: "a.js", files: { "a.js": "print(42)" }, maxPrice: "1", spares: 0 });
        assert.equal(job.text.trim(), "42");
      };
    };

  const frontEnds: Readonly<Record<string, (t: TestContext, launched: LaunchedMarket) => Promise<Start>>> = {
    "runJob with a link": async (t, { link }) => throughSdk(link, await temporaryFolder(t)),
    "runJob with a name": async (_, launched) => throughSdk("test", await launched.join()),
    async "job run"(_, launched) {
      const home = await launched.join();
      const program = join(home, "a.js");
      writeFileSync(program, "print(42)");
      return async () => () => runCommand(home, ["job", "run", program, "--price", "1", "--spares", "0", "--yes"]);
    },
  };

  for (const [name, prepare] of Object.entries(frontEnds)) {
    it(`${name} outlives the first server, also after a restart`, async (t) => {
      const launched = await launch(t, market);
      const start = await prepare(t, launched);
      const runJob = await start();

      await launched.admitServer();
      await runJob();
      launched.firstServer.stop();
      await runJob();
      await (await start())();
    });

    it(`${name} hires no founder whom the launcher has removed`, async (t) => {
      const launched = await launch(t, market);
      const runJob = await (await prepare(t, launched))();

      await launched.nameFounders([]);
      await assert.rejects(runJob(), { code: /TRUST/ });
    });
  }

  it("trusts a new founder with a link, after confirmation with a name, and never beside explicit trust", async (t) => {
    const launched = await launch(t, market);
    const home = await launched.join();
    const connections = [
      await open(launched.link, home),
      await open("test", home),
      await open(launched.link, home, market.providers),
    ];
    const countTrusted = async (): Promise<readonly number[]> => {
      for (const { queries } of connections) await queries.refresh?.();
      return connections.map(({ client }) => client.trustPolicy.allow.length);
    };

    await launched.nameFounders([
      ...(market.network.foundingProviders ?? []),
      { provider: testAddress(9), name: "New" },
    ]);
    assert.deepEqual(await countTrusted(), [4, 3, 3]);

    // The first run only shows the list.
    await assert.rejects(runCommand(home, ["trust", "founders"]), { code: "USAGE_TRUST" });
    await runCommand(home, ["trust", "founders"]);
    assert.deepEqual(await countTrusted(), [4, 4, 3]);
  });

  it("lets a process end that still has a connection", async (t) => {
    const options = {
      network: (await launch(t, market)).link,
      rpc: market.chain.rpcUrl,
      home: await temporaryFolder(t),
    };
    const program = `import { connect } from "@quorate/sdk/node";
      import { privateKeyToAccount } from "viem/accounts";
      const wallet = privateKeyToAccount("${market.privateKey}");
      globalThis.kept = await connect({ ...${JSON.stringify(options)}, wallet });
      console.log(kept.network.market);`;

    const settings = { cwd: import.meta.dirname, signal: t.signal };
    const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], settings);
    assert.equal(stdout.trim().toLowerCase(), market.network.market.toLowerCase());
  });

  it("refuses a link whose contracts have other code, each time", async (t) => {
    const { link } = await launch(t, market, { queryMarket: market.chain.token });
    const home = await temporaryFolder(t);
    await assertCode(open(link, home), "BYTECODE_DIFFERS");
    await assertCode(open(link, home), "BYTECODE_DIFFERS");
  });
});
