// Release 0.6.0 stored "About NAME" as a question's title, and could copy it to a question about someone else.
import { personOf } from "@quorate/proofs/internal";
import type { QueryRecord } from "@quorate/sdk/internal/queries";
import type { DemoPerson } from "../../src/config.ts";

type Titled = Pick<QueryRecord, "label" | "about" | "person">;

/** Whether a title may be one that release 0.6.0 made from a name. */
export function isAutomaticTitle(title: string): boolean {
  return /^(?:About|Über) /u.test(title);
}

/**
 * A stored question's title, unless it may name the wrong person.
 *
 * @param list Returns all stored questions, oldest first.
 */
export async function readTitle(
  { label, about, person }: Titled,
  list: () => Promise<readonly Titled[]> | readonly Titled[],
  demo: DemoPerson | undefined,
): Promise<string | undefined> {
  if (label === undefined || about !== undefined || !isAutomaticTitle(label)) return label;

  // The title came from the demo's form, or else from the first question that has it.
  const isFromDemo = demo !== undefined && label.endsWith(` ${demo.name}`);
  const named = isFromDemo ? personOf(demo) : (await list()).find((other) => other.label === label)?.person;
  return named === person ? label : undefined;
}
