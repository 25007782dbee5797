import assert from "node:assert/strict";
import { test } from "node:test";
import { startHealthServer } from "@quorate/service/internal";
import { readHealth } from "./read-health.ts";

test("a status shows a server's warnings, whether or not it's ready", async (t) => {
  const read = async (ok: boolean): Promise<readonly string[]> => {
    const ready = { gas: () => ({ ok, detail: "low" }), profile: () => ({ ok: true, warnings: ["faster blocks"] }) };
    const server = await startHealthServer({ port: 0, ready });
    t.after(() => server.close());
    return (await readHealth(server.url)).split(/\n +/);
  };
  assert.deepEqual(await read(true), ["ready", "warning: faster blocks"]);
  assert.deepEqual(await read(false), ["not ready", "gas: low", "warning: faster blocks"]);
});
