import { FatalError } from "@quorate/core";
import type { RunParameters } from "@quorate/sdk/jobs";
import { type Command, Option } from "commander";
import type { Token } from "../../chain/token.ts";

/** The flags of {@link withSecondPanelOptions}, and `--yes`. */
export type SecondPanelOptions = {
  readonly secondPanel?: boolean;
  readonly twoFirst?: boolean;
  readonly maxTotal?: string;
  readonly yes?: boolean;
};

/** Adds the flags for whether to retry a job without a correct result, and within what total. */
export function withSecondPanelOptions(command: Command): Command {
  return command
    .option(
      "--second-panel",
      "retry with other providers if there's no correct result (default: on, except with --callback or --yes alone)",
    )
    .option("--no-second-panel", "pay for one panel only")
    .addOption(
      new Option("--two-first", "pay two providers, and hire three more only if they disagree").conflicts([
        "seats",
        "quorum",
      ]),
    )
    .option(
      "--max-total <amount>",
      "maximum total cost, including a second panel (default with --yes and no --price: about $10)",
    );
}

/**
 * Turns the flags into workflow parameters. With `--yes` no one sees the total, so a second panel needs one of the
 * flags.
 *
 * @throws FatalError `USAGE_SECOND_PANEL`
 */
export function parseSecondPanel(
  { secondPanel, twoFirst, maxTotal, yes }: SecondPanelOptions,
  token: Pick<Token, "parse">,
): Pick<RunParameters, "secondPanel" | "replication" | "maxTotal"> {
  if (twoFirst === true && secondPanel === false) {
    throw new FatalError(
      "USAGE_SECOND_PANEL",
      "--two-first needs a second panel for when the two disagree. " +
        "Leave out --no-second-panel, or use --seats 2 instead.",
    );
  }
  const isAgreed = yes !== true || twoFirst === true || maxTotal !== undefined;
  return {
    secondPanel: secondPanel ?? (isAgreed ? undefined : false),
    replication: twoFirst === true ? "two-first" : undefined,
    maxTotal: maxTotal === undefined ? undefined : token.parse(maxTotal, "--max-total"),
  };
}
