import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { Command } from "commander";
import { createToken } from "../chain/token.ts";
import { action } from "../framework/action.ts";
import { createOutput } from "../output/output.ts";
import { createProgram, run } from "../program.ts";
import { useDecimalPoint } from "./numeric-options.ts";
import { parseDuration, parseSize } from "./units.ts";

const home = mkdtempSync(join(tmpdir(), "quorate-numbers-"));
after(() => rmSync(home, { recursive: true, force: true }));
const token = createToken(testAddress(1), "tUSD", 6);

/** Returns what a command with an amount and some options receives. */
async function parse(...argv: readonly string[]): Promise<Record<string, string>> {
  let seen = {};
  await new Command("pay")
    .argument("<amount>")
    .option("--json", "", false)
    .option("--between <values...>")
    .option("--wait <duration>")
    .option("--memory <size>")
    .option("--label <text>")
    .option("--document <number>")
    .action(
      action(async (_, amount: string, options: object) => {
        seen = { amount, ...options };
      }),
    )
    .parseAsync([...argv], { from: "user" });
  return seen;
}

test("with --json, a point is a decimal point", async () => {
  for (const [text, units] of [
    ["1.125", 1_125_000n],
    ["1.000", 1_000_000n],
    ["200.000", 200_000_000n],
    ["1.125 tUSD", 1_125_000n],
    ["$1.125", 1_125_000n],
    ["0.125", 125_000n],
    ["1.250,50", 1_250_500_000n],
  ] as const)
    assert.equal(token.parse((await parse(text, "--json")).amount ?? "", "The amount"), units, text);
  const seen = await parse("1", "--json", "--wait", "1.500h", "--memory", "1.125G", "--between", "-1.125", "2.250");
  assert.equal(parseDuration(seen.wait ?? "", "--wait"), 5_400);
  assert.equal(parseSize(seen.memory ?? "", "--memory", 2 ** 32), 1.125 * 2 ** 30);
  assert.deepEqual(seen.between, ["-1.1250", "2.2500"]);
});

test("with --json, text is unchanged and an ambiguous comma is still rejected", async () => {
  const { label, document } = await parse("1", "--json", "--label", "1.125", "--document", "123.456");
  assert.deepEqual([label, document], ["1.125", "123.456"]);
  for (const text of ["1,125", "10,50"]) await assert.rejects(parse(text, "--json"), { code: "USAGE_AMOUNT" });
});

test("without --json, three decimals are rejected with both interpretations", async () => {
  await assert.rejects(parse("1.125"), { code: "USAGE_AMOUNT", message: /can mean 1\.1250 or 1125\./ });
});

test("every option and argument is classified as a number or as text", async () => {
  const texts = new Set<string>();
  const visit = (command: Command): void => {
    const options = command.options.filter(({ required, optional }) => required || optional);
    for (const option of options) command.setOptionValue(option.attributeName(), "1.125");
    command.processedArgs = command.registeredArguments.map(() => "1.125");
    useDecimalPoint(command);
    for (const option of options)
      if (command.getOptionValue(option.attributeName()) === "1.125")
        texts.add(/[<[]([^>\].]+)/.exec(option.flags)?.[1] ?? "");
    for (const [n, argument] of command.registeredArguments.entries())
      if (command.processedArgs[n] === "1.125") texts.add(argument.name());
    command.commands.forEach(visit);
  };
  visit(await createProgram(() => {}));
  // A new placeholder for a number belongs in NUMERIC instead. `number` is here for --document.
  const known = `address agent character choice circuit=address circuit=file circuit=hash code data database date day
    definition description endpoint example file folder hash hex id issuer job json kind lines link list mark member mode name
    name=address name=column name=value name@version network number order origin path period program provider query reading recipe records reference
    request right-one scopes shell source sql table template text time token tokens url way what where whom`;
  assert.deepEqual([...texts].sort(), known.split(/\s+/));
});

test("network add --json keeps a fee with three decimals", async () => {
  const sink = { write: () => true };
  const network = ["--rpc", "http://127.0.0.1:9", "--chain-id", "7", "--market", testAddress(1)];
  const argv = ["network", "add", "a", ...network, "--max-fee", "1.125", "--home", home, "--json"];
  assert.equal(await run(argv, (json) => createOutput({ json, stdout: sink, stderr: sink })), 0);
  assert.match(readFileSync(join(home, "config.json"), "utf8"), /"maxFee\w*": 1\.125\b/);
});
