import { type JobEnding, type JobOptions, listEndings, resolveJobOptions } from "@quorate/sdk/internal/jobs";

/** One way for a job to end, with its words. */
export type Ending = JobEnding & { readonly title: string; readonly note: string; readonly bonds: string };

/** How a job with these options can end. */
export function describeEndings(options: JobOptions): readonly Ending[] {
  const { spares } = resolveJobOptions(options);
  return listEndings(options).map((ending) => {
    const { burntBonds, quarantinedBonds } = ending;

    const describeReplacement = () => {
      if (spares > 0) return "A spare provider takes over.";
      if (ending.hasResult) return "The others are still enough.";
      return "Without it, and without spares, there's no result.";
    };
    const instead = describeReplacement();
    const words: Record<JobEnding["kind"], readonly [title: string, note: string]> = {
      "all-agree": ["All agree", "You get the result, and everybody is paid."],
      "one-late": ["One never answers", `${instead} The late one loses its bond, which nobody gets.`],
      "one-declines": ["One says no", `${instead} Saying no early costs it nothing.`],
      "one-differs": [
        "One gives a different answer",
        "It isn't paid. If more than half agree against it, its bond is put on hold.",
      ],
      "all-differ": ["Everybody gives a different answer", "There's no result, and each gets the no-result fee."],
    };
    const [title, note] = words[ending.kind];
    const lost = [
      ...(burntBonds === 0 ? [] : [`${burntBonds} lost`]),
      ...(quarantinedBonds === 0 ? [] : [`${quarantinedBonds} on hold`]),
    ];
    const bonds = lost.length === 0 ? "all returned" : `${lost.join(", ")}, the others returned`;
    return { ...ending, title, note, bonds };
  });
}
