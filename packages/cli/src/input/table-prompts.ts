import { oneLine } from "@quorate/core/internal";
import type { AskAboutTable as Ask, FileReport } from "@quorate/sdk/internal/node";
import { describeAmbiguity } from "@quorate/sdk/internal/node";
import { describeReport, toFlag } from "@quorate/tables/internal";
import { askTerminal } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";
import type { Output } from "../output/output.ts";

/**
 * Creates the prompt for ambiguities in a table. Undefined in a script or with `--yes` or `--json`, where they're
 * errors.
 */
export function createAsk({ output, signal }: Pick<Context, "output" | "signal">, options: object): Ask | undefined {
  if (process.stdin.isTTY !== true || output.json || ("yes" in options && options.yes === true)) return undefined;
  return async (file, doubt) => {
    output.step(`${file}: ${describeAmbiguity(doubt)}`);
    doubt.readings.forEach(({ meaning, value }, n) => {
      output.step(`  ${n + 1}: ${oneLine(meaning)} (${toFlag(doubt, value)})`);
    });
    for (;;) {
      const typed = await askTerminal({ input: process.stdin, output: process.stderr }, "Number: ", signal);
      const chosen = doubt.readings[Number(typed) - 1];
      if (chosen !== undefined) return chosen.value;
    }
  };
}

/** Reports what was read from each table, also in the `--json` result. */
export function reportTables(output: Output, tables: readonly FileReport[] = []): void {
  for (const table of tables) {
    output.step(`${table.file}: ${describeReport(table)}`);
    output.addToResult("tables", table);
  }
}
