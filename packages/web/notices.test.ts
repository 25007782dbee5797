import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { interpreterNotices, LICENSES_PAGE } from "./notices.ts";
import { listSources } from "./source-archive.ts";

const runtimes = join(import.meta.dirname, "../runtimes/runtimes");

test("the Licenses page and the source archive have the notices of every interpreter", (t) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-notices-"));
  t.after(() => rmSync(dir, { recursive: true }));
  (interpreterNotices.writeBundle as (options: object) => void)({ dir });
  const page = readFileSync(join(dir, LICENSES_PAGE), "utf8");
  const sources = listSources();

  const hasBinary = (name: string) => readdirSync(join(runtimes, name)).some((file) => file.endsWith(".wasm.br"));
  const interpreters = readdirSync(runtimes).filter(hasBinary);
  assert.ok(interpreters.length >= 7);

  for (const name of interpreters) {
    const text = readFileSync(join(runtimes, name, "LICENSE"), "utf8");
    assert.ok(page.includes(text), name);
    assert.ok(sources.includes(`packages/runtimes/runtimes/${name}/LICENSE`), name);
    for (const [path] of text.matchAll(/\.\.\/[\w.-]+\/LICENSE/g))
      assert.ok(existsSync(join(runtimes, name, path)), path);
  }
  for (const holder of [
    "HACL* Contributors",
    "Markku-Juhani O. Saarinen",
    "Rich Felker",
    "core-js-pure",
    "moment-timezone",
  ])
    assert.ok(page.includes(holder), holder);
});
