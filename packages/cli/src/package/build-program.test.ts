import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { fromUtf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { hashRules } from "@quorate/sdk/certificates";
import { loadProgram } from "@quorate/sdk/node";
import { createBundle } from "./build-program.ts";

const INSTALLED = fileURLToPath(new URL("../../../../node_modules", import.meta.url));
process.env.npm_config_offline = "true";

/** Bundles the first file. */
function bundle(t: TestContext, files: Readonly<Record<string, string>>): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bundle-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  // Lets npm find esbuild without a download.
  mkdirSync(join(folder, "node_modules"));
  for (const name of ["esbuild", ".bin"]) symlinkSync(join(INSTALLED, name), join(folder, "node_modules", name));

  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return createBundle(join(folder, Object.keys(files)[0] ?? ""));
}

async function run(code: string): Promise<string> {
  const result = await runPackage(await loadProgram({ program: "main.js", files: { "main.js": code } }));
  assert.equal(result.kind, "ok", JSON.stringify(result));
  return fromUtf8(result.output);
}

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

test("a bundle that needs nothing absent has the bytes that it was released with", async (t) => {
  const text = await bundle(t, {
    "main.ts": 'import fs from "node:fs"; import six from "six"; console.log(fs, six as number, process.env.NODE_ENV);',
    "node_modules/six/index.js": 'module.exports = require("buffer").Buffer.from("sixsix").length;',
  });
  assert.equal(sha256(text), "ab6c85a211b0897e6e7acd6f08560aec021581a9879eadcaa5363cf81634f77e");
});

test("a name with a slash is the npm package, and the exact name stays Node's module", async (t) => {
  const text = await bundle(t, {
    "main.cjs": 'console.log(require("buffer/"), require("util/extra"), require("buffer").Buffer === Buffer);',
    "node_modules/buffer/index.js": 'module.exports = "npm";',
    "node_modules/util/extra.js": 'module.exports = "extra";',
  });
  assert.equal(await run(text), "npm extra true\n");
});

test("an absent module can be imported, extended and wrapped, and throws by name when it's used", async (t) => {
  const text = await bundle(t, {
    "main.mjs": `
      import http, { STATUS_CODES } from "node:http";
      import * as zlib from "zlib";
      import { promisify } from "util";
      import { isMainThread, parentPort } from "worker_threads";
      import { spawn } from "./library.cjs";
      class Agent extends http.Agent {}
      const gzip = promisify(zlib.gzip);

      console.log(isMainThread, parentPort, import.meta.main);
      const uses = [spawn, gzip, () => new Agent(), () => STATUS_CODES[200], () => Object.keys(zlib.constants),
        () => http.maxHeaderSize + 1, async () => (await import("net")).connect()];
      for (const use of uses) try { await use(); } catch ({ message }) { console.log(message); }`,
    "library.cjs": 'const { spawn } = require("child_process"); exports.spawn = () => spawn("ls");',
  });

  const [flags, ...errors] = (await run(text)).trim().split("\n");
  assert.equal(flags, "true null true");
  assert.deepEqual(
    errors.map((line) => /module (\w+), so (\w+) can't be used/.exec(line)?.slice(1).join(".")),
    [
      "child_process.spawn",
      "zlib.gzip",
      "http.Agent",
      "http.STATUS_CODES",
      "zlib.constants",
      "http.maxHeaderSize",
      "net.connect",
    ],
  );
  assert.match(errors.at(-1) ?? "", /There is no network/);
});

test("a stand-in has fixed bytes in any folder, and gives a certificate no caveat", async (t) => {
  const text = await bundle(t, { "main.cjs": 'require("http"); console.log(1);' });
  assert.equal(sha256(text), "2f9d41ed623db953b3de7ad3f4ecb7be432f14a2b1ee8d8a5c30c7fbfd148dca");

  const pkg = await loadProgram({ program: "main.js", files: { "main.js": text, "rows.csv": "" } });
  assert.deepEqual(hashRules(pkg).runnableData, []);
});

test("a module that only some versions of Node have is absent on all of them, even if a package has its name", async (t) => {
  const text = await bundle(t, {
    "main.cjs": 'try { require("_stream_readable").from([]); } catch ({ message }) { console.log(message); }',
    "node_modules/_stream_readable/index.js": "exports.from = () => {};",
  });
  assert.match(await run(text), /^Providers don't have Node's module _stream_readable/);
});
