// Runs files of node:test, as `node --test` would, which loads no module before it traces promises.
//   node --test-timeout=<ms> --require untraced.cjs scripts/test/run-node-tests.ts <report file> <process or none> <file>…
import { createWriteStream } from "node:fs";
import { run } from "node:test";
import "../../test/bundled-sandbox.ts";
import reporter from "./reporter.ts";

const [report = "", isolation, ...files] = process.argv.splice(2);
// In one process node:test reads the flag, and to several it passes this on.
const timeout = Number(/--test-timeout=(\d+)/.exec(process.execArgv.join())?.[1]);
run({ files, isolation: isolation === "none" ? "none" : "process", timeout })
  .on("test:summary", ({ success }) => {
    if (!success) process.exitCode = 1;
  })
  .compose(reporter)
  .pipe(createWriteStream(report));
