// Checks that the running Node reproduces the results recorded in the folder that its argument names: outcome, bytes,
// fuel and memory. The installed launcher and scripts/raise-node.ts run it. It prints its verdict in one line.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { availableIsolations } from "../node/isolation.ts";
import { runBatch, summarizeResult } from "./run-batch.ts";
import { decompressPackages, STORED_PACKAGES } from "./stored-packages.ts";

/** A run without a result may be the host's fault, so it's worth repeating. */
const EXIT_CODES = { noResult: 1, differs: 3 } as const;

const [folder = "."] = process.argv.slice(2);
const record = Object.entries<string>(JSON.parse(readFileSync(join(folder, "answers.json"), "utf8")));
const packages = decompressPackages(readFileSync(join(folder, STORED_PACKAGES)));
const [isolation = "process"] = await availableIsolations();

async function checkFirst(count: number): Promise<boolean> {
  const results = await runBatch(packages.slice(0, count), isolation, [], [process.execPath]);
  for (const [index, [name, expected]] of record.slice(0, count).entries()) {
    const result = results[index];
    if (result !== undefined && summarizeResult(result) === expected) continue;

    const hasResult = result !== undefined && result.kind !== "report";
    const problem = hasResult ? "differs from the recorded result" : `gives no result with isolation "${isolation}"`;
    console.log(`Node ${process.versions.node} ${problem} for "${name}".`);
    process.exitCode = hasResult ? EXIT_CODES.differs : EXIT_CODES.noResult;
    return false;
  }
  return true;
}

// A build that can't start in the sandbox would otherwise be started once for every package.
if ((await checkFirst(1)) && (await checkFirst(record.length)))
  console.log(`Node ${process.versions.node} reproduces all ${record.length} recorded results.`);
