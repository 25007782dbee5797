import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { type TestContext, test } from "node:test";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { fetchKeyFiles, listKeyFiles } from "../network/key-files.ts";
import { addPhase1 } from "./phase1.ts";
import { sha256 } from "./transcript.ts";

const { signal } = new AbortController();

function createFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-keys-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function serve(t: TestContext, getFile: (name: string) => string): Promise<string> {
  const server = createServer((request, response) => response.end(getFile(basename(request.url ?? ""))));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A ceremony by Fennel whose files all say "good", and a home whose network file claims these contributors. */
function createMember(t: TestContext, contributors: readonly string[]) {
  const record = (circuit: string) => ({
    contributions: [{ name: "Fennel" }],
    [`${circuit}.json SHA-256`]: sha256("good"),
    [`${circuit}.verifier.json SHA-256`]: sha256("good"),
  });
  const circuits = { "sealed-answer": record("sealed-answer"), scorecard: record("scorecard") };
  const transcript = JSON.stringify({ circuits });

  const key = { contributors, transcriptSha256: sha256(transcript), provingKeySha256: sha256("good") };
  const network = {
    ...{ chainId: 1, rpc: [], market: testAddress(1), fromBlock: 0, relays: [], confirmations: 1 },
    verifiers: { "sealed-answer": [testHash(1)], scorecard: [testHash(1)] },
    verificationKeys: { [testHash(1)]: key },
  };
  return {
    context: { home: createFolder(t), signal, network: () => ({ name: "ours", network }) },
    getFile: (name: string) => (name === "transcript.json" ? transcript : "good"),
  };
}

test("key files come from whichever server has the pinned bytes, and only once", async (t) => {
  const { context, getFile } = createMember(t, ["Fennel"]);
  const liar = await serve(t, (name) => (name.endsWith(".zkey") ? "bad" : getFile(name)));
  const flooder = await serve(t, () => "x".repeat(2 ** 20 + 1));

  await assert.rejects(fetchKeyFiles(context, [flooder]), /has more than/);
  await assertCode(fetchKeyFiles(context, [liar]), "FILE_UNREACHABLE");
  assert.equal((await listKeyFiles(context)).size, 0);

  await fetchKeyFiles(context, [flooder, liar, await serve(t, getFile)]);
  await fetchKeyFiles(context, []);
  const files = await listKeyFiles(context);
  assert.equal(files.size, 7);
  for (const [name, path] of files) assert.equal(readFileSync(path, "utf8"), getFile(name));
});

test("rejects a network file that claims more contributors than its transcript has", async (t) => {
  const { context, getFile } = createMember(t, ["Fennel", "Sorrel"]);
  await assertCode(fetchKeyFiles(context, [await serve(t, getFile)]), "USAGE_CEREMONY");
});

test("a phase 1 file needs the pinned hash or a given one, and is never replaced", async (t) => {
  const folder = createFolder(t);
  const url = await serve(t, (name) => name);
  const source = { url: `${url}/good`, sha256: sha256("good") };
  const phase1 = join(folder, "copy");
  writeFileSync(phase1, "other");

  await assertCode(addPhase1(folder, {}, signal, { ...source, url: `${url}/bad` }), "USAGE_CEREMONY");
  await assertCode(addPhase1(folder, { phase1 }, signal, source), "USAGE_CEREMONY");
  await assertCode(addPhase1(folder, { phase1, hash: "ab".repeat(64) }, signal, source), "USAGE_CEREMONY");
  assert.equal(existsSync(join(folder, "phase1.ptau")), false);

  await addPhase1(folder, {}, signal, source);
  await assert.rejects(addPhase1(folder, { phase1 }, signal, { url, sha256: sha256("other") }), /another phase 1/);
  assert.equal(readFileSync(join(folder, "phase1.ptau"), "utf8"), "good");
});
