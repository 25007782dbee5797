import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { fromUtf8, readDataNote } from "@quorate/core/internal";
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
  const count = async () => {
    const { files } = await loadAndConfirm(
      context,
      "stv",
      { data: [file], set: ["candidates=Ada;Ben", "seats=1"] },
      false,
    );
    return fromUtf8(files.get("gifts.csv") ?? assert.fail())
      .trim()
      .split("\n");
  };

  return { lines, file, count, load, read, pay, getLog: () => logged };
}

const gifts = "group,amount,Net,Status\nA,12,10,Paid\nA,90,80,Refunded\nB,25,21,Paid\n";

test("a terminal confirms a mapping once, and scripts pass its file or stop", async (t) => {
  const { lines, file, read, getLog } = createTerminal(t);
  writeFileSync(file, gifts);
  lines.push("1=ignore", "", "1=group", "3=sum", "Net=amount", "4=only Payed", "4=only paid", "", "ignore", "", "y");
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

  // One job's filter changes neither the default nor the file that scripts pass.
  lines.push("ignore", "", "y");
  assert.equal((await read({ where: ["Status=Refunded"] }))?.rows, 1);
  assert.deepEqual([(await read())?.rows, (await read({ mapping }))?.rows], [2, 2]);

  writeFileSync(file, `${gifts}C,7,6,Pending\n`);
  await assert.rejects(read({ mapping }), /new value "Pending"/);
  lines.push("4=only Paid|Pending", "ignore", "");
  assert.equal((await read())?.rows, 3);

  // Without headings, nothing says that two tables are alike.
  writeFileSync(file, "A,12,10\nA,90,80\nB,25,21\n");
  for (const column of [2, 3]) {
    lines.push("1=group", `${column}=amount`, "ignore", "");
    assert.equal((await read({ header: "0" }))?.mapping?.columns.amount, `Column ${column}`);
  }
});

test("Enter accepts no open question, and the screen shows the rows that the program gets", async (t) => {
  const { lines, file, read, getLog } = createTerminal(t);
  writeFileSync(file, "Name,Hours,Rate\nAda,7,20\nAda,6,20\nBen,5,30\n");
  lines.push("", "y", "amount", "", "ignore", "");

  assert.deepEqual([(await read())?.mapping?.columns, lines], [{ group: "Name", amount: "Hours" }, []]);
  assert.match(getLog(), /"Hours" isn't used, but has numbers.*Type amount or ignore.*"Rate" isn't used/s);
  assert.match(getLog(), /The program gets:\s+group \| amount\s+Ada \| 7\s+Ada \| 6/);
});

test("an organizer confirms a scale, a spelling and a shared ID, and only new doubts are asked later", async (t) => {
  const { lines, file, count, getLog } = createTerminal(t);
  const grid = "Email,Ada (I),Ben\na@x.org,2,1\nnobody,2,1\nnobody,top,1\nnobody,top,1\nnobody,1,2\n";
  writeFileSync(file, grid);
  lines.push("1=unique", "", "worst", "exempt", "Cy", "2", "");

  assert.deepEqual(await count(), ["1,2", "Ada,Ben", "Ada,Ben", "Ada,Ben", "Ada,Ben", "Ben,Ada"]);
  assert.match(getLog(), /Type best or worst.*4 of 5 rows have the ID "nobody".*2 ballots have "top"/s);
  assert.match(getLog(), /First choices: "Ada" \(4\), "Ben" \(1\)/);

  writeFileSync(file, `${grid}b@x.org,no,2\nc@x.org,no,2\n`);
  lines.push("keep", "");
  assert.deepEqual([(await count()).length, (await count()).length, lines], [8, 8, []]);
});

test("a script doesn't pay for another reading than the confirmed one", async (t) => {
  const { lines, file, read, pay, getLog } = createTerminal(t);
  const orders = "group,amount,Status\nA,12,Paid\nA,90,Refunded\nB,25,Paid\n";
  writeFileSync(file, orders);
  lines.push("3=not Refunded", "", "y");
  await read();
  const [, mapping] = /--mapping '?([^'\n]+)/.exec(getLog()) ?? [];

  // With one value, the column raises no question.
  const refunds = orders.replaceAll("Paid", "Refunded");
  for (const text of [refunds, refunds.toUpperCase()]) {
    writeFileSync(file, text);
    await assert.rejects(pay(), { code: "USAGE_PROGRAM", message: /Nothing was locked or paid.*--mapping/ });
  }

  writeFileSync(file, orders.toUpperCase());
  assert.deepEqual([(await pay({ mapping }))?.rows, (await read())?.rows], [2, 2]);
  assert.equal((await pay({ where: ["STATUS=Refunded"] }))?.rows, 1);
});

test("a terminal asks about a line that could be data or a total, and a script stops at it", async (t) => {
  const { lines, file, read, pay } = createTerminal(t);
  writeFileSync(file, "group,amount\nMint,4\nMint Total,4\nSoap,9\n");
  lines.push("2");
  assert.equal((await read())?.rows, 3);

  await assert.rejects(pay(), /--skip-lines 3.*--keep-lines 3/s);
  assert.equal((await pay({ skipLines: ["3"] }))?.rows, 2);
});

test("it asks once whether a filter is public, also for a saved mapping that doesn't say", async (t) => {
  const { lines, file, load, getLog } = createTerminal(t);
  writeFileSync(file, gifts);
  lines.push("4=only Paid", "ignore", "", "");

  for (const pkg of [await load(), await load()]) {
    assert.doesNotMatch(readDataNote(pkg) ?? "Paid", /Paid|skipHashes/);
    assert.match(pkg.notes?.join() ?? "", /is private and leaves out rows/);
  }
  assert.match(getLog(), /public: .*get "Paid", and guessable hashes of "Refunded"\.\s+private: .*amber/);

  const [, path = ""] = /--mapping '?([^'\n]+)/.exec(getLog()) ?? [];
  writeFileSync(path, readFileSync(path, "utf8").replace(/,\s*"public": false/, ""));
  lines.push("", "y");
  for (const pkg of [await load(), await load()]) assert.match(readDataNote(pkg) ?? "", /"keep":\["Paid"\]/);
});

test("a stated total is saved without its line number, and can be taken back", async (t) => {
  const { lines, file, load, read } = createTerminal(t);
  writeFileSync(file, `${gifts},127,111,\n`);
  lines.push("1", "ignore", "ignore", "", "y", "1");
  for (const pkg of [await load(), await load()]) {
    assert.equal(pkg.tables?.[0]?.mapping?.endsWithTotal, true);
    assert.doesNotMatch(readDataNote(pkg) ?? "", /skipLines/);
  }

  writeFileSync(file, gifts);
  lines.push("total=no", "ignore", "ignore", "");
  assert.deepEqual([(await read())?.rows, lines], [3, []]);
});
