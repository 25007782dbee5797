// The manual's settings and commands, given to the code that reads them.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { policySchema } from "@quorate/agent/internal";
import { parseImportMapping } from "@quorate/domain/internal";
import { parseOriginRecipe, parseTableMapping } from "@quorate/sdk/internal";
import { proofDocumentSchema } from "@quorate/wire/internal";
import type { Command } from "commander";
import { createProgram } from "../../packages/cli/src/program.ts";
import { buildStatement, type StatementInput } from "../../packages/receipt-check/src/build-statement.ts";
import { parseDatasetDefinition } from "../../packages/receipt-check/src/dataset.ts";
import { root } from "../lib/workspace.ts";

const PAGES = globSync(["README.md", "docs/**/*.md"], { cwd: root, exclude: ["docs/reference/{cli,*-api}.md"] });

const read = (page: string): string => readFileSync(join(root, page), "utf8");

/** A page's JSON blocks, without comments. One that shows only a member becomes an object. */
function listExamples(page: string): readonly object[] {
  return Array.from(read(page).matchAll(/```jsonc?\n\s*(.*?)```/gs), ([, text = ""]) =>
    JSON.parse((text.startsWith('"') ? `{${text}}` : text).replaceAll(/ \/\/ .*/g, "")),
  );
}

function parsePolicy(members: object): unknown {
  const [whole] = listExamples("docs/operate/agent-policy.md");
  return policySchema.parse({ ...whole, ...members });
}

function parseQuestion(json: object): unknown {
  const names = ["annual income", "yearly debt service", "credit score"];
  const fields = names.map((name) => ({ name, unit: "USD", scale: 2, signed: false, description: name }));
  const scorecards = [{ name: "mortgage check", description: "A lender's rules", fields }];
  const dataset = parseDatasetDefinition({ version: 1, name: "bank", history: false, attributes: fields, scorecards });
  return buildStatement(json as StatementInput, dataset, 1_800_000_000);
}

const PARSERS: Readonly<Record<string, (json: object) => unknown>> = {
  "docs/operate/agent-policy.md": parsePolicy,
  "docs/operate/data-provider.md": parseDatasetDefinition,
  "docs/operate/import.md": parseImportMapping,
  "docs/operate/keeper.md": parsePolicy,
  "docs/operate/provider.md": (json) => proofDocumentSchema.parse(json),
  "docs/use/origins.md": parseOriginRecipe,
  "docs/use/queries.md": parseQuestion,
  "docs/use/tables.md": parseTableMapping,
};

test("every example of settings in the manual is valid", () => {
  assert.deepEqual(PAGES.filter((page) => listExamples(page).length > 0).sort(), Object.keys(PARSERS));

  for (const [page, parse] of Object.entries(PARSERS))
    for (const example of listExamples(page)) assert.doesNotThrow(() => parse(example), page);
});

/** The subcommands and options among a command's words that it doesn't have. */
function findUnknownWords(command: Command, words: readonly string[]): readonly string[] {
  const [first = "", ...rest] = words;
  const others = (list: readonly string[]) => list.filter((word) => !command.options.some(({ long }) => long === word));
  if (command.commands.length === 0 || !/^[a-z]/.test(first))
    return others(words).filter((word) => word.startsWith("--"));

  const child = command.commands.find((each) => [each.name(), ...each.aliases()].includes(first));
  return child === undefined ? [first] : others(findUnknownWords(child, rest));
}

test("every command in the manual exists, with its options", async () => {
  const program = await createProgram(() => {});
  const isWrong = (line: string): boolean => findUnknownWords(program, line.split(/ +/)).length > 0;
  assert.ok(isWrong("job walk") && isWrong("job run --seat 3"));

  const lines = PAGES.flatMap((page) => read(page).match(/(?<=(?:^ *|`)quorate )[a-z][^`|#\n]*/gm) ?? []);
  assert.ok(lines.length > 100);
  assert.deepEqual(lines.filter(isWrong), []);
});
