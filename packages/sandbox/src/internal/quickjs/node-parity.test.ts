import assert from "node:assert/strict";
import { test } from "node:test";
import { assertSameAsNode, runScript } from "../../testing/compare-with-node.ts";

const files = { "sales/now.csv": "100", "sales/2025/a.csv": "20", "sales/2025/q1/c.csv": "0", "sales/2026/b.csv": "3" };

/** A script that prints each expression's value, or the code or name of its error. */
const printEach = (expressions: readonly string[]): string => `
  const fs = require("node:fs"), nodeCrypto = require("node:crypto");
  (async () => {
    for (const [text, call] of [${expressions.map((text) => `[${JSON.stringify(text)}, async () => (${text})]`)}])
      process.stdout.write(text + " => " + await call().then(JSON.stringify, (error) => error.code ?? error.name) + "\\n");
  })();`;

test("files honor their options as in Node", async () => {
  const calls = [
    'fs.readdirSync("sales")',
    'fs.readdirSync("sales", { recursive: true }).sort()',
    '(await fs.promises.readdir("./sales/", { recursive: true })).sort()',
    'fs.readdirSync("sales", { recursive: true, withFileTypes: true }).map((e) => [e.parentPath, e.name, e.isFile(), e.isDirectory()]).sort()',
    'await new Promise((done) => fs.readdir("sales", { withFileTypes: true }, (error, all) => done([error, all[0].name])))',
    'fs.readdirSync("none")',
    'fs.readdirSync("sales/now.csv")',
    'fs.statSync("none", { throwIfNoEntry: false })',
    'fs.statSync("none")',
    'fs.mkdirSync("a/b", { recursive: true }), [fs.existsSync("a"), fs.statSync("a/b").isDirectory(), fs.readdirSync("a"), fs.readdirSync("a/b")]',
    'fs.writeFileSync("sales/now.csv", "x", { flag: "wx" })',
    'fs.writeFileSync("t", "6869", "hex"), fs.writeFileSync("t", "é", { flag: "a", encoding: "latin1" }), fs.readFileSync("t", "base64")',
    'fs.appendFileSync("t", "new", { flag: "w" }), fs.readFileSync("t", { encoding: "utf8" })',
    'fs.writeFileSync("t", "é", "utf16le"), ["hex", "latin1", "utf16le", "ascii"].map((name) => fs.readFileSync("t", name))',
    'fs.writeFileSync(1, "to standard output\\n")',
    'process.stdout.write("68690a", "hex")',
    'await new Promise((done) => process.stdout.write("written\\n", () => done(1)))',
  ];
  await assertSameAsNode(printEach(calls), { files });
});

test("other functions honor their options as in Node", async () => {
  const calls = [
    "[...nodeCrypto.randomFillSync(new Uint8Array(40), 2, 36)].filter((_, at) => at < 2 || at >= 38)",
    "await new Promise((done) => nodeCrypto.randomBytes(3, (error, bytes) => done([error, bytes.length])))",
    '[1234.5, 2n].toLocaleString("en", { style: "currency", currency: "EUR", currencyDisplay: "narrowSymbol" })',
    '(1234.5).toLocaleString("en", { useGrouping: "always", roundingPriority: "auto" })',
    '"a10".localeCompare("a9", "en", { numeric: true, usage: "sort" })',
    '["i".toLocaleUpperCase("en-US"), "I".toLocaleLowerCase()]',
    'new Intl.NumberFormat("en") instanceof Intl.NumberFormat',
  ];
  await assertSameAsNode(printEach(calls));
});

test("an option that the sandbox can't honor is refused", async () => {
  const calls = [
    'fs.readdirSync("sales", "buffer")',
    'fs.readFileSync("sales/now.csv", { flag: "w+" })',
    'fs.writeFileSync("t", "x", { flag: "r+" })',
    'fs.writeFileSync("t", "x", { mode: 0o400 })',
    'fs.statSync("sales", { bigint: true })',
    'nodeCrypto.createHash("sha256", { outputLength: 4 })',
    '(1.02).toLocaleString("en", { maximumFractionDigits: 2, minimumFractionDigits: 2, roundingIncrement: 5 })',
    '(1000n).toLocaleString("en", { useGrouping: "min2" })',
    'Intl.NumberFormat("en", { trailingZeroDisplay: "stripIfInteger" })',
    'new Intl.NumberFormat("en", { roundingPriority: "lessPrecision" })',
    'new Intl.NumberFormat("en", { style: "currency", currency: "CAD", currencyDisplay: "narrowSymbol" })',
    'new Intl.DateTimeFormat("en", { timeZoneName: "longGeneric" })',
    'new Intl.DateTimeFormat("en", { hour: "numeric", era: "short" })',
    'new Intl.RelativeTimeFormat("en", { numberingSystem: "arab" })',
    'new Intl.PluralRules("en", { type: "ordinal", maximumFractionDigits: 0 })',
    '"ä".localeCompare("af", "de", { collation: "phonebk" })',
    '"i".toLocaleUpperCase("tr")',
    '[1.5].toLocaleString("de")',
  ];
  const expected = calls.map((call) => `${call} => RangeError\n`).join("");
  assert.equal(await runScript(printEach(calls), { files }), expected);
});

// docs/reference/script-differences.md lists these. When one is fixed, remove it there too.
test("the documented differences from Node still exist", async () => {
  const differences = [
    ['new Date("2026-03-05\\r").getTime()', "null"],
    ['[["a", 1], ["b", 1], ["c", 2]].sort((x, y) => (x[1] < y[1] ? 1 : -1)).map(([name]) => name).join()', '"c,a,b"'],
    ['fs.writeFileSync("bom", "\\ufeffa"), fs.readFileSync("bom", "utf8").length', "1"],
    ['fs.writeFileSync("no/folder", "a"), fs.mkdirSync("no"), 1', "1"],
    ['fs.statSync("bom").mtime', "undefined"],
    ["((buffer) => (structuredClone(buffer, { transfer: [buffer] }), buffer.byteLength))(new ArrayBuffer(2))", "2"],
  ] as const;
  const expected = differences.map(([call, value]) => `${call} => ${value}\n`).join("");
  assert.equal(await runScript(printEach(differences.map(([call]) => call))), expected);

  assert.equal(await runScript('process.on("exit", () => print("exit")); print("end")'), "end\n");
});
