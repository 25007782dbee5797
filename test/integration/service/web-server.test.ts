// Needs a second loopback address, which Linux has and macOS lacks.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { testAddress, until } from "@quorate/testkit";
import { parseSiteConfig } from "../../../packages/web/src/config.ts";
import { startWeb } from "../../../packages/web/src/serve/start-web.ts";

test("the web app is served to others while one address opens every connection it can", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-site-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, "index.html"), "<title>app</title>");
  const tokens = [{ address: testAddress(2), symbol: "tUSD", decimals: 6 }];
  const network = { name: "Local", chainId: 31337, rpc: ["http://127.0.0.1:8545"], market: testAddress(1), tokens };
  const web = await startWeb({ port: 0, config: parseSiteConfig({ version: 1, networks: [network] }), folder });
  const port = Number(new URL(web.url).port);
  const sockets = Array.from({ length: 140 }, () =>
    connect({ port, host: "127.0.0.1", localAddress: "127.0.0.2" }).resume(),
  );
  t.after(async () => {
    for (const socket of sockets) socket.destroy();
    await web.stop();
  });
  for (const socket of sockets) socket.on("error", () => {});
  const closed = (): number => sockets.filter((socket) => socket.closed).length;
  await until(() => closed() === 12, { what: "the excess connections to be closed" });
  assert.equal((await fetch(web.url)).status, 200);
});
