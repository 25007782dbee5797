import assert from "node:assert/strict";
import { test } from "node:test";
import { runInThisContext } from "node:vm";
import { FailureCause, readProgramResult } from "@quorate/core/internal";
import { runPackage } from "../../run-package.ts";
import { type PackageOptions, quickjsPackage } from "../../testing/build.ts";

async function run(source: string, options: PackageOptions = {}): Promise<[string, Record<string, string>]> {
  const result = await runPackage(quickjsPackage(source, options));
  assert.ok(result.kind === "ok", JSON.stringify(result));
  const { output, files } = readProgramResult(result.output);
  const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
  return [text(output), Object.fromEntries([...files].map(([name, bytes]) => [name, text(bytes)]))];
}

const value = async (expression: string, options?: PackageOptions): Promise<unknown> =>
  JSON.parse((await run(`export default ${expression}`, options))[0]);

test("BigInt arithmetic matches Node's at every word boundary", async () => {
  const expression = `(() => {
    const widths = [0, 1, 8, 31, 32, 33, 63, 64, 65, 128, 256];
    const values = widths.flatMap((bits) => [-1n, 0n].flatMap((step) => [1n, -1n].map((sign) => sign * (2n ** BigInt(bits) + step))));
    const view = new DataView(new ArrayBuffer(8));
    return values.map((a) => [
      widths.map((bits) => [BigInt.asUintN(bits, a), BigInt.asIntN(bits, a), a << BigInt(bits), a >> BigInt(bits)]),
      values.map((b) => [a + b, a - b, a * b, b && a / b, b && a % b, a & b, a | b, a ^ b, a < b]),
      ~a, -a, a ** 3n, Number(a), a.toString(16), new BigUint64Array([a]), new BigInt64Array([a]),
      (view.setBigInt64(0, a), view.getBigUint64(0)), view.getBigInt64(0),
    ].join());
  })()`;
  const limits = { fuel: 20_000_000_000, outputBytes: 2 ** 22 };
  assert.deepEqual(await value(expression, { limits }), runInThisContext(expression));
});

test("timers fire in order without taking real time", async () => {
  const source = `
    const stop = setInterval(() => { print("again", Date.now() % 1000); if (++count === 2) clearInterval(stop) }, 30);
    let count = 0;
    setTimeout((word) => print(word), 40, "forty");
    setTimeout(() => print("dropped"), 5)?.unref();
    clearTimeout(setTimeout(() => print("never"), 1));
    setTimeout(() => { print("zero"); Promise.resolve().then(() => print("after zero")) });
    setImmediate(() => print("immediate"));
    queueMicrotask(() => print("soon"));
    print("first");
    await new Promise((done) => setTimeout(done, 3_600_000));
    print("an hour later", Date.now() - 946684800000);
    setInterval(() => {}, 1000).unref();`;
  assert.deepEqual((await run(source))[0].split("\n"), [
    "first",
    "soon",
    "immediate",
    "zero",
    "after zero",
    "dropped",
    "again 30",
    "forty",
    "again 60",
    "an hour later 3600000",
    "",
  ]);
  const failing = await runPackage(
    quickjsPackage("setTimeout(() => { throw new Error('late') }, 9); export default 1"),
  );
  assert.match(failing.kind === "failed" ? failing.diagnostics : "", /^Uncaught Error: late\n/);
});

test("text is read and written in the usual encodings", async () => {
  const expression = `(() => {
    const utf8 = new TextEncoder().encode("é👋\\0\\ud800");
    const pieces = new TextDecoder();
    const wide = new Uint8Array([0xff, 0xfe, 0x42, 0x01, 0x3d, 0xd8, 0x4b, 0xdc]);
    const refused = [["utf-8", [0xff]], ["utf-16le", [1]], ["shift_jis", []]].map(([name, bytes]) => {
      try { return new TextDecoder(name, { fatal: true }).decode(new Uint8Array(bytes)) } catch (error) { return error.name }
    });
    return [
      [...utf8], new TextDecoder().decode(utf8), [...utf8].map((byte) => pieces.decode(new Uint8Array([byte]), { stream: true })).join(""),
      new TextDecoder("utf-16le").decode(wide), new TextDecoder("latin1").decode(new Uint8Array([0x80, 0xe9])),
      new TextDecoder().decode(new Uint8Array([0xef, 0xbb, 0xbf, 0x61])), btoa("\\xe9a"), atob("6WE="), refused,
    ];
  })()`;
  assert.deepEqual(await value(expression), [
    [0xc3, 0xa9, 0xf0, 0x9f, 0x91, 0x8b, 0, 0xef, 0xbf, 0xbd],
    "é👋\0\ufffd",
    "é👋\0\ufffd",
    "ł👋",
    "€é",
    "a",
    "6WE=",
    "\xe9a",
    ["TypeError", "TypeError", "RangeError"],
  ]);
});

test("numbers and dates are formatted in American English, and other locales aren't guessed", async () => {
  const expression = `[
    (1234567.891).toLocaleString(), (1.005).toLocaleString("en-US", { maximumFractionDigits: 2 }), (2n ** 64n).toLocaleString(),
    new Intl.NumberFormat("en-US", { style: "currency", currency: "USD" }).format(-1234.5),
    [0.1256, 12].map(new Intl.NumberFormat("en", { style: "percent", minimumFractionDigits: 1 }).format),
    [999950, 1234].map(new Intl.NumberFormat("en-US", { notation: "compact" }).format),
    new Date(0).toLocaleString(), new Date(0).toLocaleDateString("en-US", { dateStyle: "full" }), new Date(NaN).toLocaleTimeString(),
    new Date(0).toLocaleString("en-US", { month: "long", day: "numeric", hour: "numeric", hour12: false }),
    Intl.DateTimeFormat.prototype.resolvedOptions.call(new Intl.DateTimeFormat()).timeZone,
    ...[() => (1).toLocaleString("de-DE"), () => new Date(0).toLocaleString("en-US", { calendar: "hebrew" })].map((call) => {
      try { return call() } catch (error) { return error.message }
    }),
  ]`;
  assert.deepEqual(await value(expression), [
    "1,234,567.891",
    "1.01",
    "18,446,744,073,709,551,616",
    "-$1,234.50",
    ["12.6%", "1,200.0%"],
    ["1M", "1.2K"],
    "1/1/1970, 12:00:00 AM",
    "Thursday, January 1, 1970",
    "Invalid Date",
    "January 1 at 00",
    "UTC",
    "locale de-DE isn't available here: Intl writes American English.",
    "calendar hebrew isn't available here: Intl writes American English.",
  ]);
});

test("collation, phrase formatting and code pages match Node", async () => {
  const expression = `(() => {
    const names = "Zoë,zoe,Zoe,Ärger,arg,Émile,emile,èmile,Müller,Mueller,Muller,Straße,Strasse,strast,Øre,ore,Łódź,Lody,O'Neil,O Neil,Oneil,a-b,a_b,ab,file10,file2,file02,File1,1,$,,Çelik,ılık,İpek,ipek,Æsir,Яна,йод,иск,Ёж,еж,Ωμέγα,άλφα".split(",");
    const ways = [undefined, { numeric: true }, { caseFirst: "upper" }, { ignorePunctuation: true }, ...["base", "accent", "case"].map((sensitivity) => ({ sensitivity }))];
    const day = { timeZone: "UTC", dateStyle: "full", timeStyle: "long", hour12: false };
    return [
      ways.map((way) => names.toSorted(Intl.Collator("en", way).compare).join()), names.toSorted((a, b) => a.localeCompare(b, "de")).join(),
      ["cardinal", "ordinal"].map((type) => [0, 1, 1.5, 2, 3, 11, 22, 113].map((n) => new Intl.PluralRules("en", { type }).select(n))),
      ["conjunction", "disjunction", "unit"].map((type) => ["long", "short", "narrow"].map((style) => ["", "a", "ab", "abc"].map((list) => new Intl.ListFormat("en", { type, style }).format([...list])))),
      ["always", "auto"].map((numeric) => ["second", "days", "year"].map((unit) => [-2, -1, 0, 1, 1500].map((n) => new Intl.RelativeTimeFormat("en", { numeric }).format(n, unit)))),
      Intl.NumberFormat("en", { style: "currency", currency: "CHF" }).formatToParts(-1234.5), Intl.DateTimeFormat("en", day).formatToParts(1e12),
      ["cp1251", "iso-8859-15", "macintosh"].map((name) => new TextDecoder(name).decode(new Uint8Array([0x41, 0x80, 0xa4, 0xe9]))),
    ];
  })()`;
  assert.deepEqual(await value(expression), runInThisContext(expression));
  assert.deepEqual(await value('["a".localeCompare("B") > 0]', { version: "0.32.0+4" }), [true]);
});

test("a program exits with process.exitCode", async () => {
  for (const end of ["", "process.exit()"]) {
    const result = await runPackage(
      quickjsPackage(`print("half"); setTimeout(() => { process.exitCode = 2; ${end} })`),
    );
    assert.equal(result.kind === "failed" && result.exitCode, 2);
  }
});

test("files can be written with Quorate's and Node's APIs", async () => {
  const source = `
    import { readFileSync, writeFileSync } from "node:fs";
    const fs = require("fs");
    quorate.files.write("table.csv", "a,b\\n"); quorate.files.append("table.csv", new Uint8Array([49, 10]));
    quorate.files.append("log.txt", "second\\n");
    writeFileSync("./out/picture.bin", Buffer.from("aGk=", "base64")); writeFileSync("/tmp/scratch", "x"); writeFileSync(".cache", "x");
    const tries = ["../x/..", "table.csv/a", "out", "a\\\\b"].map((name) => { try { quorate.files.write(name, "") } catch (error) { return error.name } });
    await fs.promises.writeFile("latin.txt", "é", "latin1");
    print(readFileSync("/data/log.txt", "utf8") + readFileSync("latin.txt").toString("hex"), tries, fs.readdirSync("/"));`;
  const [output, files] = await run(source, { files: { "log.txt": "first\n", "a/b": "" } });
  const names = '[".cache","a","latin.txt","log.txt","out","table.csv","tmp"]';
  assert.equal(output, `first\nsecond\ne9 ["TypeError","TypeError","TypeError","TypeError"] ${names}\n`);
  assert.deepEqual(files, {
    "latin.txt": "\ufffd",
    "log.txt": "first\nsecond\n",
    "out/picture.bin": "hi",
    "table.csv": "a,b\n1\n",
  });
  const flood = quickjsPackage("for (let i = 0; ; i += 1) quorate.files.write('f' + i, '')", {
    limits: { outputBytes: 9_000 },
  });
  const result = await runPackage(flood);
  assert.equal(result.kind === "failed" && result.cause, FailureCause.OutputExceeded);
});

test("Node bundles run unchanged, including CommonJS and libraries' feature checks", async () => {
  const source = `
    const { join } = require("node:path"); const own = require("./lib"); const { deep } = require("./lib/data.json");
    const url = new URL("../x?a=1&b=ü", "https://exämple.com/c/d/"); url.searchParams.append("c", "2 3");
    const copy = structuredClone({ map: new Map([[1, new Date(5)]]), list: [new Uint8Array([7])] });
    module.exports = ({ args }) => [join("a", "..", "b"), own.twice(deep), url.href, copy.map.get(1).getTime(), copy.list[0][0],
      process.argv.slice(2), args, typeof crypto.randomUUID(), require("crypto").createHash("sha1").update("a").update("bc").digest("hex").slice(0, 8), (() => { try { require("net") } catch (error) { return error.code } })()];`;
  const files = { "lib/index.js": "exports.twice = (x) => 2 * x;", "lib/data.json": '{"deep":21}' };
  assert.deepEqual(JSON.parse((await run(source, { files, args: ["x"] }))[0]), [
    "b",
    42,
    "https://xn--exmple-cua.com/c/x?a=1&b=%C3%BC&c=2+3",
    5,
    7,
    ["x"],
    ["x"],
    "string",
    "a9993e36",
    "MODULE_NOT_FOUND",
  ]);
});
