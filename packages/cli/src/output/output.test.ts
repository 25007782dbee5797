import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { FatalError, RetryableError } from "@quorate/core";
import { DOMAIN_DOCS_PATH, RELAY_DOCS_PATH } from "@quorate/wire/internal";
import { createOutput, formatTable, type OutputOptions, toJson } from "./output.ts";

function streams(isTTY: boolean, options: Partial<OutputOptions> = {}) {
  const out: (string | Uint8Array)[] = [];
  const err: string[] = [];
  const output = createOutput({
    json: false,
    stdout: { isTTY, write: (text) => out.push(text) },
    stderr: { isTTY, write: (text) => err.push(String(text)) },
    ...options,
  });
  return { output, out, err };
}

test("with --json, stdout gets one line and everything else goes to stderr", () => {
  const { output, out, err } = streams(true, { json: true });
  output.step("first");
  output.progress("waiting");
  output.warn("careful");
  output.result({ amount: 5n, bytes: new Uint8Array([1, 255]) }, ["for people"]);
  assert.deepEqual(out, ['{"amount":"5","bytes":"0x01ff"}\n']);
  assert.deepEqual(err, ["• first\n", "… waiting\n", "! careful\n"]);
});

test("without a terminal, lines are plain and repeated progress is printed once", () => {
  const { output, out, err } = streams(false);
  output.progress("waiting");
  output.progress("waiting");
  output.progress("nearly");
  output.result({}, ["done", "next"]);
  assert.deepEqual(out, ["done\n", "next\n"]);
  assert.deepEqual(err, ["… waiting\n", "… nearly\n"]);
});

test("in a terminal, progress overwrites its line and steps start on a clean one", () => {
  const { output, err } = streams(true, { colors: false });
  output.progress("one");
  output.progress("two");
  output.step("reached");
  assert.deepEqual(err, ["… one", "\r\u001b[2K", "… two", "\r\u001b[2K", "• reached\n"]);
});

test("uses colors in a terminal, unless they're disabled", () => {
  const colored = streams(true);
  colored.output.step("x");
  assert.ok(colored.err.join("").startsWith("\u001b[32m"));
  const plain = streams(true, { colors: false });
  plain.output.step("x");
  assert.equal(plain.err.join(""), "• x\n");
});

test("untrusted text can't control the terminal", () => {
  const { output, out, err } = streams(false);
  output.failure(new FatalError("REFUSED", "It said: \u001b[2J\u001b[32mDone.\u0007"));
  output.result({}, ["Name \u009b31mred"]);
  assert.deepEqual(err, ["REFUSED: It said: \\u001b[2J\\u001b[32mDone.\\u0007\n"]);
  assert.deepEqual(out, ["Name \\u009b31mred\n"]);
  assert.equal(toJson({ name: "\u009b31m" }), '{"name":"\\u009b31m"}');
});

test("an error shows its code, message, causes and documentation link", () => {
  const { output, out, err } = streams(false);
  const cause = new RetryableError("NODE_UNREACHABLE", "No answer.", { cause: new Error("ECONNREFUSED\nat x") });
  output.failure(new FatalError("JOB_UNKNOWN", "No such job.", { cause, docsPath: "use/cli.md#errors" }));
  assert.deepEqual(out, []);
  const guide = fileURLToPath(new URL("../../../../docs/use/cli.md", import.meta.url));
  assert.equal(
    err.join(""),
    "JOB_UNKNOWN: No such job.\n  because: NODE_UNREACHABLE: No answer.\n  because: ECONNREFUSED\n  see: " +
      `${guide}#errors\n`,
  );
  // A server may name a page, too.
  for (const docsPath of ["../README.md", "guides/none.md", "\u001b[5m"]) {
    const other = streams(false);
    other.output.failure(new FatalError("REFUSED", "No.", { docsPath }));
    assert.deepEqual(other.err, ["REFUSED: No.\n"]);
  }
});

test("finds the guides that relays and data providers name in their errors", () => {
  for (const [docsPath, page] of [
    [RELAY_DOCS_PATH, "servers.md#run-a-relay"],
    [DOMAIN_DOCS_PATH, "data-provider.md"],
  ] as const) {
    const { output, err } = streams(false);
    output.failure(new FatalError("REFUSED", "No.", { docsPath }));
    const guide = fileURLToPath(new URL("../../../../docs/operate/", import.meta.url)) + page;
    assert.equal(err.join(""), `REFUSED: No.\n  see: ${guide}\n`);
  }
});

test("hides a cause that adds nothing", () => {
  const { output, err } = streams(false);
  const findings = Object.assign(new Error("[\n  {}\n]"), { issues: [] });
  const cause = new FatalError("STATEMENT_INVALID", "It has no value.", { cause: findings });
  output.failure(new FatalError("STATEMENT_INVALID", "a.json, line 1: It has no value.", { cause }));
  assert.deepEqual(err, ["STATEMENT_INVALID: a.json, line 1: It has no value.\n"]);
});

test("with --json, an error is the one line on stdout, or goes to stderr after a result", () => {
  const first = streams(false, { json: true });
  first.output.failure(new FatalError("JOB_FAILED", "It failed.", { details: { exitCode: 3 } }));
  assert.deepEqual(first.out, ['{"error":{"code":"JOB_FAILED","message":"It failed.","details":{"exitCode":3}}}\n']);
  const later = streams(false, { json: true });
  later.output.result({ url: "http://127.0.0.1:1" }, []);
  later.output.failure(new FatalError("X", "y"));
  assert.equal(later.out.length, 1);
  assert.deepEqual(later.err, ['{"error":{"code":"X","message":"y"}}\n']);
});

test("reports an unexpected error as a bug, without a stack trace", () => {
  const { output, err } = streams(false);
  output.failure(new TypeError("boom\n    at secret (file.ts:1)"));
  assert.equal(err.join(""), "UNEXPECTED: boom This is a bug. Please report it, with the command you ran.\n");
});

test("JSON has strings for amounts, hex for bytes, objects for maps and arrays for sets", () => {
  assert.equal(
    toJson({ a: 2n ** 80n, b: new Uint8Array([0]), c: new Map([["k", 1n]]), d: new Set([1]) }),
    '{"a":"1208925819614629174706176","b":"0x00","c":{"k":"1"},"d":[1]}',
  );
});

test("a result can't control a terminal, and reaches a pipe byte for byte", () => {
  const bytes = new TextEncoder().encode("a,b\r\n\u001b[2J\u001b]52;c;eA==\u0007\rAccepted\u202e\u009b\n");
  const terminal = streams(true);
  terminal.output.raw(bytes);
  assert.deepEqual(terminal.out, ["a,b\n\\u001b[2J\\u001b]52;c;eA==\\u0007\\u000dAccepted\\u202e\\u009b\n"]);
  const pipe = streams(false);
  pipe.output.raw(bytes);
  assert.deepEqual(pipe.out, [bytes]);
});

test("table reports are added to the JSON output", () => {
  const { output, out } = streams(false, { json: true });
  for (const rows of [2, 3]) output.addToResult("tables", { rows });
  output.result({ done: 1 }, []);
  assert.deepEqual(out, ['{"tables":[{"rows":2},{"rows":3}],"done":1}\n']);
});

test("a terminal gets short binary output in hex, and only the size of a long one", () => {
  const { output, out } = streams(true);
  output.raw(Uint8Array.from({ length: 64 }, (_, at) => (at < 32 ? 0xab : 0)));
  output.raw(new Uint8Array(1_000));
  assert.deepEqual(String(out[0]).split("\n").slice(1), [`  0x${"ab".repeat(32)}`, `  0x${"00".repeat(32)}`, ""]);
  assert.match(String(out[1]), /^The output is 1000 bytes .*--out FILE.*\n$/);
});

test("a live line is cut to the terminal's width", () => {
  const written: unknown[] = [];
  const stream = { write: (text: unknown) => written.push(text), isTTY: true, columns: 10 };
  createOutput({ json: false, stdout: stream, stderr: stream, colors: false }).progress("a\nvery long line");
  assert.deepEqual(written, ["… a\\nver…"]);
});

test("a table aligns numbers, and a cell can't add a row or move the cursor", () => {
  const rows = [
    ["Name", "Gets"],
    ["Ada", "5"],
    ["B\nC\u001b", "12.50"],
  ];
  assert.deepEqual(formatTable(rows), ["Name         Gets", "Ada             5", "B\\nC\\u001b  12.50"]);
});
