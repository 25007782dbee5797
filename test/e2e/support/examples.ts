import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/lib/workspace.ts";

/** The README's commands for a first job or question, after those that select the requester's account. */
export function readExample(name: "job" | "question"): string {
  const blocks = [...readFileSync(join(root, "README.md"), "utf8").matchAll(/^```sh\n(.*?)^```/gms)].map(
    ([, code]) => code,
  );
  return ["export QUORATE_HOME", name === "job" ? "quorate job run" : "quorate query ask"]
    .map((marker) => blocks.find((code) => code?.includes(marker)) ?? assert.fail(`README.md doesn't show ${marker}`))
    .join("");
}
