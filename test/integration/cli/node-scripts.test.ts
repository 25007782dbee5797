// Scripts as people write them for Node, with real npm packages, through `job preview`.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { root } from "../../../scripts/lib/workspace.ts";

type Files = Readonly<Record<string, string | Uint8Array>>;
type Project = {
  /** The script to run, and the modules that it imports. */
  readonly sources: Files;
  readonly data?: Files;
  readonly timeZone?: string;
};

const REWARDS = Array.from(
  { length: 7 },
  (_, index) => `0x${String(index + 1).repeat(40)},${10n ** 18n * BigInt(index + 1)}`,
);

/** Asserts that the first source prints the same in a preview as in Node, and returns that. */
function compareWithNode(t: TestContext, { sources, data = {}, timeZone = "UTC" }: Project): string {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-script-"));
  t.after(() => rmSync(cwd, { recursive: true, force: true }));
  symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"));
  for (const [name, content] of Object.entries({ "package.json": '{"type":"module"}', ...sources, ...data })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), content);
  }

  const [script = ""] = Object.keys(sources);
  const env = { ...process.env, LC_ALL: "en_US", TZ: timeZone };
  const expected = execFileSync(process.execPath, [script], { cwd, env, encoding: "utf8" });

  const inputs = [...new Set(Object.keys(data).map((name) => `--data=${name.split("/")[0]}`))];
  const command = [join(root, "packages/cli/bin/quorate.mjs"), "--home", join(cwd, "home"), "job", "preview", script];
  const argv = [...command, ...inputs, `--env=TZ=${timeZone}`];
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, { cwd, env, encoding: "utf8" });
  assert.equal(status, 0, stderr);
  assert.equal(stdout, expected);
  return stdout;
}

test("OpenZeppelin's Merkle tree gives Node's root and proofs", (t) => {
  const script = `
    import { readFileSync } from "node:fs";
    import { SimpleMerkleTree, StandardMerkleTree } from "@openzeppelin/merkle-tree";

    const rows: string[][] = readFileSync("rewards.csv", "utf8").split("\\n").map((line) => line.split(","));
    const tree = StandardMerkleTree.of(rows, ["address", "uint256"]);
    console.log(tree.root, tree.verify(3, tree.getProof(3)));
    console.log(JSON.stringify([tree.getMultiProof([0, 5]), StandardMerkleTree.load(tree.dump()).dump()]));
    console.log(SimpleMerkleTree.of(rows.map((row) => tree.leafHash(row))).render());`;

  const output = compareWithNode(t, { sources: { "tree.ts": script }, data: { "rewards.csv": REWARDS.join("\n") } });
  assert.match(output, /^0x[0-9a-f]{64} true\n/);
});

test("merkletreejs gives Node's root and proofs, with its own hash and with createHash", (t) => {
  const script = `
    import { createHash } from "node:crypto";
    import { MerkleTree } from "merkletreejs";

    const sha3 = (data: Buffer | string): Buffer => createHash("sha3-256").update(data).digest();
    const leaves = ${JSON.stringify(REWARDS)}.map(sha3);
    for (const tree of [new MerkleTree(leaves), new MerkleTree(leaves, sha3, { sort: true })]) {
      console.log(tree.getHexRoot(), tree.verify(tree.getProof(leaves[2]), leaves[2], tree.getRoot()));
      console.log(tree.getHexProof(leaves[6]), tree.toString());
    }`;

  assert.match(compareWithNode(t, { sources: { "tree.ts": script } }), /^0x[0-9a-f]{64} true\n/);
});

test("Luxon, Day.js and date-fns give Node's times in other zones", (t) => {
  const script = `
    import { TZDate, tz, tzOffset } from "@date-fns/tz";
    import { addDays, differenceInHours, format, formatISO, startOfDay } from "date-fns";
    import dayjs from "dayjs";
    import timezone from "dayjs/plugin/timezone.js";
    import utc from "dayjs/plugin/utc.js";
    import { DateTime } from "luxon";

    dayjs.extend(utc);
    dayjs.extend(timezone);
    for (const zone of ["America/New_York", "Asia/Kathmandu", "Australia/Lord_Howe", "Europe/London"]) {
      const bid: string = "2026-04-01T02:00Z";
      console.log(new TZDate(bid, zone).getHours(), DateTime.fromISO(bid, { zone }).hour, dayjs(bid).tz(zone).hour());

      const before = new TZDate(2026, 2, 7, 2, 30, zone);
      const after = addDays(before, 30);
      console.log(formatISO(addDays(before, 1)), differenceInHours(after, before), tzOffset(zone, after));
      console.log(format(startOfDay(bid, { in: tz(zone) }), "EEE PPpp xxx"), format(bid, "PPpp xxx"));
    }`;

  for (const timeZone of ["UTC", "Europe/Berlin"]) {
    assert.match(compareWithNode(t, { sources: { "times.ts": script }, timeZone }), /^22 22 22\n/);
  }
});

test("import.meta.main is true in a script, and false in what it imports", (t) => {
  const sources = {
    "src/main.ts":
      'import "node:fs"; import { inLibrary } from "./library.ts"; console.log(import.meta.main, inLibrary);',
    "src/library.ts": "export const inLibrary: boolean = import.meta.main;",
  };
  assert.equal(compareWithNode(t, { sources }), "true false\n");
});

test("a CommonJS script that starts itself sums the files in nested folders", (t) => {
  const script = `
    const fs = require("fs");
    function main() {
      const names = fs.readdirSync("sales", { recursive: true }).filter((name) => name.endsWith(".csv"));
      console.log(names.reduce((sum, name) => sum + Number(fs.readFileSync("sales/" + name, "utf8")), 0));
    }
    if (require.main === module) main();`;
  const data = { "sales/now.csv": "100\n", "sales/2025/a.csv": "20\n", "sales/2026/b.csv": "3\n" };

  assert.equal(compareWithNode(t, { sources: { "sum.cjs": script }, data }), "123\n");
});

test("grouping, JSON, a simulation and an 8 MiB hash give Node's results with the default limits", (t) => {
  const script = `
    import { createHash } from "node:crypto";
    import { readFileSync } from "node:fs";

    const sales = readFileSync("sales.csv", "utf8").split("\\n").map((line) => line.split(","));
    for (const [shop, rows] of Map.groupBy(sales, ([shop]) => shop)) {
      console.log(shop, rows.reduce((sum, [, amount]) => sum + Number(amount), 0).toFixed(2));
    }

    const records = sales.map(([shop, amount], id) => ({ id, shop, share: amount / 7, tags: ["new"] }));
    console.log(createHash("sha256").update(JSON.stringify(JSON.parse(JSON.stringify(records)))).digest("hex"));

    let [bits, price] = [7, 100];
    for (let step = 0; step < 20000; step += 1) {
      bits ^= bits << 13;
      bits ^= bits >>> 17;
      bits ^= bits << 5;
      price *= Math.exp(((bits >>> 0) / 2 ** 32 - 0.5) / 100);
    }
    console.log(price.toFixed(6));

    console.log(createHash("sha256").update(readFileSync("large.bin")).digest("hex"));`;
  const sales = Array.from({ length: 2_000 }, (_, index) => `Shop ${index % 7},${(index * 37) % 1_000}.${index % 100}`);
  const data = { "sales.csv": sales.join("\n"), "large.bin": Buffer.alloc(2 ** 23, "quorate") };

  assert.match(compareWithNode(t, { sources: { "report.mjs": script }, data }), /^Shop 0 \d+\.\d\d\n/);
});
