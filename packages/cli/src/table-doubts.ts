import { type AskAboutTable as Ask, describeDoubt, type FileReport } from "@quorate/sdk/node";
import { describeReport, toFlag } from "@quorate/tables";
import type { Context } from "./context.ts";
import type { Output } from "./output.ts";
import { askTerminal } from "./passphrase.ts";

/**
 * The way to ask the person at the terminal.
 *
 * @returns Undefined for a script, and with `--yes` or `--json`: then a doubt is refused.
 */
export function createAsk({ output, signal }: Pick<Context, "output" | "signal">, options: object): Ask | undefined {
  if (process.stdin.isTTY !== true || output.json || ("yes" in options && options.yes === true)) return undefined;
  return async (file, doubt) => {
    output.step(`${file}: ${describeDoubt(doubt)}`);
    doubt.readings.forEach(({ meaning, value }, n) => {
      output.step(`  ${n + 1}: ${meaning} (${toFlag(doubt, value)})`);
    });
    for (;;) {
      const typed = await askTerminal({ input: process.stdin, output: process.stderr }, "Number: ", signal);
      const chosen = doubt.readings[Number(typed) - 1];
      if (chosen !== undefined) return chosen.value;
    }
  };
}

/** Says what was read of each table, and adds the same to the result of `--json`. */
export function tellTables(output: Output, tables: readonly FileReport[] = []): void {
  for (const table of tables) {
    output.step(`${table.file}: ${describeReport(table)}`);
    output.addToResult("tables", table);
  }
}
