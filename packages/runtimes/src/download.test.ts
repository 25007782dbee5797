import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { download } from "./download.ts";

test("a slow download finishes, and a stalled one fails", async (t) => {
  const { readable, writable } = new TransformStream();
  const bodies = [readable, new ReadableStream()];
  t.mock.method(globalThis, "fetch", async () => new Response(bodies.shift()));
  t.mock.timers.enable({ apis: ["setInterval"] });

  const url = new URL("http://127.0.0.1/python.br");
  const [slow, stalled] = [download(url), download(url)];
  const writer = writable.getWriter();
  for (const byte of [1, 2, 3]) {
    await writer.write(Uint8Array.of(byte));
    await setImmediate();
    t.mock.timers.tick(30_000);
  }
  await writer.close();
  assert.deepEqual(await slow, Uint8Array.of(1, 2, 3));

  t.mock.timers.tick(30_000);
  await assert.rejects(stalled, { name: "AbortError" });
});
