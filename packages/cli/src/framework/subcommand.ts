// For commands that run another command as one of their steps.
import { Command } from "commander";
import type { Context } from "./context.ts";

/** The options that a command gets if none is typed. */
export function getDefaultOptions<Options>(register: (group: Command) => void, name: string): Options {
  const group = new Command();
  register(group);
  return group.commands.find((command) => command.name() === name)?.opts() as Options;
}

/** A context whose result is dropped or shown as steps, since a command prints only one result. */
export function withoutResult(context: Context, show?: "as steps"): Context {
  const result = (_value: unknown, lines: readonly string[]): void => {
    if (show !== undefined) for (const line of lines) context.output.step(line);
  };
  return { ...context, output: { ...context.output, result } };
}
