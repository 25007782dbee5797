import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/lib/workspace.ts";

function readShellBlocks(page: string): readonly string[] {
  return Array.from(readFileSync(join(root, page), "utf8").matchAll(/^```sh\n(.*?)^```/gms), ([, code = ""]) => code);
}

/** The README's commands for a first job or question, after those that select the requester's account. */
export function readExample(name: "job" | "question"): string {
  const blocks = readShellBlocks("README.md");
  return ["export QUORATE_HOME", name === "job" ? "quorate job run" : "quorate query check"]
    .map((marker) => blocks.find((code) => code.includes(marker)) ?? assert.fail(`README.md doesn't show ${marker}`))
    .join("");
}

/** The README's program for the SDK. */
export function readSdkExample(): string {
  const [, code] = /^```js\n(.*?)^```/ms.exec(readFileSync(join(root, "README.md"), "utf8")) ?? [];
  return code ?? assert.fail("README.md doesn't show the SDK");
}

const TUTORIALS = {
  "first-job": "start/first-job",
  "first-query": "start/first-query",
  orders: "integrate/orders",
};

export type Tutorial = keyof typeof TUTORIALS;

/** All commands of a tutorial, except those that install Quorate and start the market. */
export function readTutorial(name: Tutorial): string {
  return readShellBlocks(`docs/${TUTORIALS[name]}.md`)
    .filter((code) => !code.includes("quorate devnet start"))
    .join("");
}

/** The commands of a query that exchanges files, as outlined in docs/use/queries.md. */
export function readQuerySteps(): string {
  return readFileSync(new URL("query-steps.sh", import.meta.url), "utf8");
}

/** The arguments with which the first tutorial starts the local market. */
export function readMarketArguments(): readonly string[] {
  const [, args] = /^quorate (devnet start.*)$/m.exec(readShellBlocks("docs/start/first-job.md").join("")) ?? [];
  return args?.split(" ") ?? assert.fail("the tutorial doesn't start a market");
}
