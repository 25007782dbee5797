import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { taskTable } from "./task-table.ts";
import { findErrorLine } from "./trial.ts";

const ok = (text: string) => ({ kind: "ok", output: utf8(text) }) as const;

test("puts results next to their inputs, and lists failed tasks for a retry", () => {
  const rows = ["1", "2", "3", "4"].map((n) => ({ n }));
  const results = [ok("=1+1\n"), { kind: "failed", cause: "NonZeroExit", exitCode: 3 } as const, ok("a\nb"), undefined];
  const { table, failed, files } = taskTable(rows, results);
  assert.equal(table, "n,result,problem\r\n1,'=1+1,\r\n2,,exit code 3\r\n3,3.txt,\r\n4,,not computed\r\n");
  assert.equal(failed, "n\r\n2\r\n4\r\n");
  assert.deepEqual([...files], [["3.txt", utf8("a\nb")]]);
});

test("spreads object results into columns", () => {
  const { table } = taskTable([{ n: "1" }, { n: "2" }], [ok('{"mean":-1.5,"who":"A, B"}\n'), ok('{"mean":2}')]);
  assert.equal(table, 'n,mean,who\r\n1,-1.5,"A, B"\r\n2,2,\r\n');
});

test("a result never overwrites an input cell or loses digits", () => {
  const result = ok('{"n":25,"rate":0.7,"problem":"NaN 1","count":15511210043330985984000000,"mean":NaN}');
  const { lines, failed } = taskTable([{ n: "25", rate: "0.5" }], [result]);
  const count = "15511210043330985984000000";
  assert.deepEqual(lines, [{ n: "25", rate: "0.5", "rate (result)": "0.7", problem: "NaN 1", count, mean: "NaN" }]);
  assert.equal(failed, undefined);
});

test("writes names and values as they were printed", () => {
  const write = (printed: string): string => taskTable([{ n: "1" }], [ok(printed)]).table;
  assert.equal(
    write('{"v":3.10,"-5%":"+5%","10":1e400,"9":0.12345678901234567891,"zero":-0.0,"none":null}'),
    "n,v,-5%,10,9,zero,none\r\n1,3.10,+5%,1e400,0.12345678901234567891,-0.0,null\r\n",
  );
  assert.equal(
    write('{"amount": 1234.567890123456789012, "dust": 0.00000025}\n'),
    "n,amount,dust\r\n1,1234.567890123456789012,0.00000025\r\n",
  );
  assert.equal(write('{"a":1,"a":2}'), 'n,result\r\n1,"{""a"":1,""a"":2}"\r\n');
  assert.equal(write('{"n":2,"n (result)":3}'), "n,n (result),n (result) (result)\r\n1,3,2\r\n");
  assert.equal(write(" a \n"), "n,result\r\n1, a \r\n");
  assert.equal(write("-5%+A1"), "n,result\r\n1,'-5%+A1\r\n");
});

test("extracts the failure reason for each language", () => {
  const { lines } = taskTable([{}], [{ kind: "failed", cause: "FuelExhausted", exitCode: 0 }]);
  assert.deepEqual(lines, [{ problem: "it needs more time, or never ends" }]);
  for (const stderr of [
    'Traceback (most recent call last):\n  File "a.py", line 1\nValueError: no rows',
    "started\nUncaught Error: no rows\n    at a.js:1",
    "lua: a.lua:1: no rows\nstack traceback:\n\t[C]: in ?",
    "a.rb:1:in 'f': no rows (RuntimeError)\n\tfrom a.rb:2",
    "thread 'main' panicked at a.rs:1:\nno rows\nnote: run with `RUST_BACKTRACE=1`",
  ])
    assert.match(findErrorLine(stderr), /no rows/);
});
