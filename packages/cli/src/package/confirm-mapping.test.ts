import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { readDataNote } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";
import { createOutput } from "../output/output.ts";
import { loadAndConfirm } from "./confirm-mapping.ts";

/** A terminal that types `lines` at its prompts. */
function createTerminal(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-mapping-"));
  t.after(() => rmSync(home, { recursive: true }));

  const lines: string[] = [];
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  t.mock.getter(process, "stdin", () => stdin);
  t.mock.method(process.stderr, "write", (text: unknown) => {
    if (/(a change:|Number:|\[y\/n\]) $/i.test(String(text)))
      setImmediate(() => (lines.length === 0 ? stdin.end() : stdin.write(`${lines.shift()}\r`)));
    return true;
  });

  let logged = "";
  const stream = { write: (text: unknown) => (logged += text) };
  const context = {
    home,
    signal: t.signal,
    output: createOutput({ json: false, stdout: stream, stderr: stream }),
  } as Context;
  const file = join(home, "gifts.csv");
  const load = (options: object = {}) => loadAndConfirm(context, "totals", { data: [file], ...options }, false);
  const read = async (options: object = {}) => (await load(options)).tables?.[0];
  const pay = async (options: object = {}) =>
    (await loadAndConfirm(context, "totals", { data: [file], ...{ yes: true }, ...options }, false, { isPaying: true }))
      .tables?.[0];

  return { lines, file, load, read, pay, getLog: () => logged };
}

const gifts = "group,amount,Net,Status\nA,12,10,Paid\nA,90,80,Refunded\nB,25,21,Paid\n";

test("a terminal confirms a mapping once, and scripts pass its file or get a warning", async (t) => {
  const { lines, file, read, getLog } = createTerminal(t);
  writeFileSync(file, gifts);
  lines.push("1=ignore", "", "1=group", "3=sum", "Net=amount", "4=only Payed", "4=only paid", "", "y");
  const confirmed = await read();
  assert.deepEqual([confirmed?.rows, confirmed?.mapping?.ignore, lines], [2, ["amount"], []]);
  assert.match(
    getLog(),
    /4 +Status +ignored +Paid \(2\), Refunded \(1\)\n.*2 +amount +amount [^\n]*\n+ +3 of 3 rows count/s,
  );
  assert.match(
    getLog(),
    /no column for "group".*has no value "Payed".*only Paid .*2 of 3 rows count, and 1 is left out:\s+1 because Status is Refunded \(line 3\)/s,
  );

  const [, mapping] = /--mapping '?([^'\n]+)/.exec(getLog()) ?? [];
  assert.equal((await read())?.rows, 2);
  assert.equal((await read({ mapping, yes: true }))?.rows, 2);
  await assert.rejects(read({ where: ["Status=Paid"], yes: true }), /"Net" isn't used, but has numbers/);
  assert.match(getLog(), /You confirmed another reading/);

  // One job's filter changes neither the default nor the file that scripts pass.
  lines.push("", "y");
  assert.equal((await read({ where: ["Status=Refunded"] }))?.rows, 1);
  assert.deepEqual([(await read())?.rows, (await read({ mapping }))?.rows], [2, 2]);

  writeFileSync(file, `${gifts}C,7,6,Pending\n`);
  await assert.rejects(read({ mapping }), /new value "Pending"/);
  lines.push("4=only Paid|Pending", "");
  assert.equal((await read())?.rows, 3);

  // Without headings, nothing says that two tables are alike.
  writeFileSync(file, "A,12,10\nA,90,80\nB,25,21\n");
  for (const column of [2, 3]) {
    lines.push("1=group", `${column}=amount`, "");
    assert.equal((await read({ header: "0" }))?.mapping?.columns.amount, `Column ${column}`);
  }
});

test("a script doesn't pay for another reading than the confirmed one", async (t) => {
  const { lines, file, read, pay, getLog } = createTerminal(t);
  writeFileSync(file, gifts);
  assert.equal((await pay())?.rows, 3);

  lines.push("4=not Refunded", "", "y");
  await read();
  const [, mapping] = /--mapping '?([^'\n]+)/.exec(getLog()) ?? [];

  for (const text of [gifts, gifts.toUpperCase()]) {
    writeFileSync(file, text);
    await assert.rejects(pay(), { code: "USAGE_PROGRAM", message: /Nothing was locked or paid.*--mapping/ });
    assert.deepEqual([(await pay({ mapping }))?.rows, (await read())?.rows], [2, 2]);
  }
  await assert.rejects(pay({ column: ["amount=NET"] }), /another reading/);
  assert.equal((await pay({ where: ["STATUS=Refunded"] }))?.rows, 1);
});

test("it goes on if the proposal was confirmed, until a preview with options confirms another", async (t) => {
  const { lines, file, read, pay } = createTerminal(t);
  writeFileSync(file, gifts);
  lines.push("", "", "");
  await read();
  assert.equal((await pay())?.rows, 3);

  assert.equal((await read({ where: ["Status=Paid"] }))?.mapping?.where?.Status?.public, true);
  await assert.rejects(pay(), /another reading/);
});

test("nor does it drop a line that the user said is data", async (t) => {
  const { lines, file, read, pay } = createTerminal(t);
  writeFileSync(file, "group,amount\nMint,4\nMint Total,4\nSoap,9\n");
  lines.push("2");
  assert.equal((await read())?.rows, 3);

  await assert.rejects(pay(), /add: --keep-lines 3/);
  assert.equal((await pay({ skipLines: ["3"] }))?.rows, 2);
});

test("it asks once whether a filter is public, and no script's guess overrides a no", async (t) => {
  const { lines, file, load, pay, getLog } = createTerminal(t);
  writeFileSync(file, gifts);
  lines.push("4=only Paid", "", "");

  for (const pkg of [await load(), await load()]) {
    assert.doesNotMatch(readDataNote(pkg) ?? "Paid", /Paid|skipHashes/);
    assert.match(pkg.notes?.join() ?? "", /is private and leaves out rows/);
  }
  assert.match(getLog(), /public: .*get "Paid", and guessable hashes of "Refunded"\.\s+private: .*amber/);
  await assert.rejects(pay({ where: ["Status=Paid"] }), /leave out --where and --column, and add: --mapping/);
});

test("a stated total is saved without its line number, and can be taken back", async (t) => {
  const { lines, file, load, read } = createTerminal(t);
  writeFileSync(file, `${gifts},127,111,\n`);
  lines.push("1", "", "y", "1");
  for (const pkg of [await load(), await load()]) {
    assert.equal(pkg.tables?.[0]?.mapping?.endsWithTotal, true);
    assert.doesNotMatch(readDataNote(pkg) ?? "", /skipLines/);
  }

  writeFileSync(file, gifts);
  lines.push("total=no", "");
  assert.deepEqual([(await read())?.rows, lines], [3, []]);
});
