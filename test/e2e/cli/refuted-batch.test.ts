import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { utf8 } from "@quorate/core";
import { PRICE } from "../../integration/sdk/fixture.ts";
import { startRelayMarket } from "../../integration/sdk/relay-market.ts";
import { fails, ok } from "./quorate.ts";

test("job map drops results that a later check refutes, also while their second panel can't be paid for", async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-refuted-"));
  const files = new Map([["main.js", utf8('export default () => "LIE"')]]);
  const { chain, network, privateKey, providers, stop } = await startRelayMarket({
    accounts: [2, 3, 4, 5, 6, 7],
    funds: 4n * PRICE,
    misbehave: ({ pkg }) => ({ runs: { ...pkg, files } }),
  });
  t.after(async () => {
    await stop();
    rmSync(cwd, { recursive: true, force: true });
  });
  const user = { cwd, home: join(cwd, "home"), env: { QUORATE_PASSPHRASE: "a passphrase for this test" } };
  const endpoints = ["--rpc", chain.rpcUrl, "--relay", ...network.relays, "--agreement", "1", "--confirmations", "1"];
  await ok(["network", "add", "test", "--market", network.market, "--token", `${network.token}`, ...endpoints], user);
  await ok(["account", "import", "user"], { ...user, stdin: `${privateKey}\n` });
  const allow = providers.map((provider) => ({ provider }));
  writeFileSync(join(user.home, "trust.json"), JSON.stringify({ version: 1, allow }));
  writeFileSync(join(cwd, "main.js"), "export default ({ args }) => args[0];\n");
  writeFileSync(join(cwd, "sides.csv"), "side\n2\n3\n");
  const map = "job map main.js --each sides.csv --out out --price 1 --spares 0 --second-panel --yes".split(" ");
  const readResults = (): string => readFileSync(join(cwd, "out", "results.csv"), "utf8");

  await ok([...map, "--check", "0"], user);
  assert.match(readResults(), /LIE/);
  const { message } = await fails(
    [...map, "--check", "100", "--wait", "5s"],
    { code: "MAP_UNFINISHED", exit: 3 },
    user,
  );
  assert.match(message, /^0 of 2 tasks gave a result/);
  assert.doesNotMatch(readResults(), /LIE/);
});
