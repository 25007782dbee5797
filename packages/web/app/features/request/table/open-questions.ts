import type { MappingView, Question } from "@quorate/tables/internal";
import type { MappedTable } from "../draft.ts";

/** What the user has decided about a mapping. */
export type Decided = Pick<MappedTable, "isAccepted" | "ignored" | "hasDirection">;

/** The questions that keep a mapping from being accepted or paid for. A real export can raise new ones about ballots. */
export function listOpenQuestions(
  { questions }: MappingView,
  { isAccepted = false, ignored = [], hasDirection = false }: Partial<Decided> = {},
): readonly Question[] {
  return questions.filter((question) => {
    if (question.kind === "unused") return !isAccepted && !ignored.includes(question.column);
    return question.kind !== "direction" || !(isAccepted || hasDirection);
  });
}

/** Picks the questions of one kind. */
export function pickQuestions<Kind extends Question["kind"]>(
  questions: readonly Question[],
  kind: Kind,
): readonly Extract<Question, { kind: Kind }>[] {
  return questions.filter((question): question is Extract<Question, { kind: Kind }> => question.kind === kind);
}
