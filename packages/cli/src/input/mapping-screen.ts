// The one screen on which a person confirms what a table's columns mean, for jobs and for imports.
import { FatalError, isQuorateError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { createRowFilter, type ReviewedColumn } from "@quorate/tables/internal";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";
import { formatScreen, formatValues, type Screen } from "./format-mapping.ts";

/** Shows and changes one kind of mapping. A change returns undefined if it doesn't know the role or setting. */
export type MappingEditor<M> = {
  show(mapping: M): Screen | Promise<Screen>;
  setRole(mapping: M, column: ReviewedColumn, role: string): M | undefined;
  setFilter(mapping: M, column: ReviewedColumn, keep: readonly string[] | undefined): M;
  exclude?(mapping: M, column: ReviewedColumn, values: readonly string[]): M;
  /** Takes what was typed as the answer to the screen's question. */
  answer?(mapping: M, typed: string): M | undefined;
  setOption?(mapping: M, name: string, value: string): M | undefined;
};

const MAX_LISTED = 50;

/** Shows a mapping, and applies the user's changes until they accept it. */
export async function confirmOnScreen<M>(
  { output, signal }: Pick<Context, "output" | "signal">,
  editor: MappingEditor<M>,
  proposal: M,
): Promise<M> {
  const ask = (prompt: string) => askTerminal({ input: process.stdin, output: process.stderr }, prompt, signal);
  const show = async (mapping: M, isAnswer = false): Promise<{ readonly mapping: M; readonly screen: Screen }> => {
    const screen = await editor.show(mapping);
    const { problem, question } = screen;
    // The whole screen would push a series of questions out of view.
    if (!isAnswer || question === undefined) output.step(formatScreen(screen, process.stderr.columns || 100));
    if (problem !== undefined) output.warn(oneLine(problem));
    else if (question !== undefined) output.step(question);
    return { mapping, screen };
  };

  let shown = await show(proposal);
  for (;;) {
    const { mapping, screen } = shown;
    const isAsking = screen.problem === undefined && screen.question !== undefined;
    const canAccept = screen.problem === undefined && !isAsking;
    const typed = (await ask(getPrompt(canAccept, isAsking))).trim();
    if (canAccept && (typed === "" || isAffirmative(typed))) return mapping;

    const answered = isAsking ? editor.answer?.(mapping, typed) : undefined;
    if (answered !== undefined) {
      shown = await show(answered, true);
      continue;
    }

    const listed = findColumn(screen, typed);
    if (listed !== undefined) {
      output.step(`${oneLine(listed.name)}: ${formatValues(listed, MAX_LISTED, Number.POSITIVE_INFINITY)}`);
      continue;
    }

    try {
      const changed = applyChange(editor, mapping, screen, typed);
      const usage = isAsking ? screen.question : "Type a column's number, =, and one of the roles above.";
      if (changed === undefined) output.warn(`${usage} Ctrl-C stops.`);
      else shown = await show(changed);
    } catch (error) {
      if (!isQuorateError(error) || !error.code.startsWith("USAGE_")) throw error;
      output.warn(oneLine(error.message));
    }
  }
}

function getPrompt(canAccept: boolean, isAsking: boolean): string {
  if (isAsking) return "Type an answer or a change: ";
  return canAccept ? "Press Enter to accept, or type a change: " : "Type a change: ";
}

function applyChange<M>(editor: MappingEditor<M>, mapping: M, screen: Screen, typed: string): M | undefined {
  const [, target = "", change = ""] = /^(".+"|.+?)\s*=\s*(.*)$/.exec(typed) ?? [];
  const withOption = editor.setOption?.(mapping, target, change);
  const column = findColumn(screen, target);
  if (withOption !== undefined || column === undefined) return withOption;

  if (change === "all") return editor.setFilter(mapping, column, undefined);
  if (change.startsWith("only ")) return editor.setFilter(mapping, column, parseValues(column, change.slice(5)));
  if (change.startsWith("not ")) return editor.exclude?.(mapping, column, parseValues(column, change.slice(4)));
  return editor.setRole(mapping, column, change === "ignored" ? "ignore" : change);
}

function findColumn({ columns }: Screen, typed: string): ReviewedColumn | undefined {
  return /^\d+$/.test(typed) ? columns[Number(typed) - 1] : columns.find(({ name }) => name === typed);
}

/**
 * Parses `Paid|Pending`.
 *
 * @throws FatalError `USAGE_FORMAT` for a value that the column doesn't have.
 */
export function parseValues({ name, values, isPartial }: ReviewedColumn, typed: string): readonly string[] {
  return typed.split("|").map((text) => {
    const wanted = text.trim() === "(empty)" ? "" : text.trim();
    const judge = createRowFilter({ keep: [wanted] });
    const found = values.find(({ value }) => judge(value) === "keep");
    if (found !== undefined || isPartial) return found?.value ?? wanted;
    throw new FatalError("USAGE_FORMAT", `The column "${name}" has no value "${wanted}". Separate several with |.`);
  });
}
