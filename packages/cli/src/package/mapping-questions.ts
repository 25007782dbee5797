// The screen's open questions. Each takes a typed answer, one after the other.
import { ADVISE_SIGNS, describeQuestion } from "@quorate/sdk/internal/node";
import {
  type MappingReview,
  type MappingView,
  type Question,
  type TableMapping,
  withConfirmed,
  withDirection,
  withExemptId,
  withSpelling,
} from "@quorate/tables/internal";
import { isAffirmative } from "../account/passphrase.ts";

type Questions = {
  /** The next question, with what to type. */
  ask(view: MappingView): string | undefined;
  /** Undefined if the text doesn't answer the question that was asked last. */
  answer(mapping: TableMapping, typed: string): TableMapping | undefined;
  /** A role that is typed for a column answers its question too. */
  noteRole(column: string, role: string): void;
};

/** Whether a mapping that was accepted earlier still leaves this open. Filters are asked about after the screen. */
export function isAboutBallots({ kind }: Question): boolean {
  return kind !== "unused" && kind !== "direction" && kind !== "public";
}

/** @param isConfirmed Whether someone has accepted the mapping's roles before. */
export function createQuestions(review: MappingReview, isConfirmed: boolean): Questions {
  const decided = new Set<string>();
  let hasDirection = false;
  let shown: { readonly view: MappingView; readonly open: readonly Question[] } | undefined;

  const isOpen = (question: Question): boolean => {
    if (question.kind === "unused") return !isConfirmed && !decided.has(question.column);
    return question.kind === "direction" ? !isConfirmed && !hasDirection : isAboutBallots(question);
  };

  const noteRole = (column: string, role: string): void => {
    decided.add(column);
    hasDirection ||= role === "ranks" || role === "reversed";
  };

  const answer = (mapping: TableMapping, typed: string): TableMapping | undefined => {
    const { view, open: [question, ...later] = [] } = shown ?? {};
    if (view === undefined || question === undefined || typed === "" || typed.includes("=")) return undefined;

    if (question.kind === "unused") {
      // A number lists that column's values.
      if (!view.roles.includes(typed) || /^\d+$/.test(typed)) return undefined;
      noteRole(question.column, typed);
      return typed === "ignore" ? mapping : review.setRole(mapping, question.column, typed);
    }

    if (question.kind === "direction") {
      if (typed !== "best" && typed !== "worst") return undefined;
      hasDirection = true;
      return withDirection(mapping, typed === "worst");
    }

    if (!("text" in question)) return undefined;
    if (typed === "keep") return withConfirmed(mapping, question.text);
    if (question.kind === "sharedId") return typed === "exempt" ? withExemptId(mapping, question.text) : undefined;
    if (question.kind !== "otherText") return undefined;

    const texts = [question, ...later].flatMap((one) => (one.kind === "otherText" ? one.text : []));
    if (typed === "keep all") return texts.reduce(withConfirmed, mapping);

    const meaning = isAffirmative(typed) ? question.resembles : typed;
    const spelled = meaning === undefined ? undefined : withSpelling(mapping, question.text, meaning);
    return spelled && review.view(spelled).problem === undefined ? spelled : undefined;
  };

  return {
    ask(view) {
      shown = { view, open: view.questions.filter(isOpen) };
      const [question] = shown.open;
      return question && `${describeQuestion(question)}\n  ${listAnswers(question, view)}`;
    },
    answer,
    noteRole,
  };
}

function listAnswers(question: Question, { columns, roles }: MappingView): string {
  switch (question.kind) {
    case "unused": {
      const number = columns.findIndex(({ name }) => name === question.column) + 1;
      const nextRank = roles.findLast((role) => /^\d+$/.test(role));
      const answers = {
        weight: [
          ...(question.role === undefined ? [] : [question.role]),
          ...(roles.includes("time") ? ["unique"] : []),
        ],
        filter: [`${number}=only VALUE`, ...(nextRank === undefined ? [] : ["unique"])],
        account: [question.role],
        voter: ["unique"],
        choice: [`${number}=${nextRank}`],
      }[question.couldBe];
      const signs = question.couldBe === "filter" && nextRank === undefined ? ` ${ADVISE_SIGNS}` : "";
      return `Type ${[...answers, "ignore"].join(" or ")}.${signs}`;
    }
    case "direction":
      return "Type best or worst.";
    case "noColumn":
      return 'Type "HEADING"=NAME for their column, and give it the role of the others.';
    case "otherText": {
      const yes = question.resembles === undefined ? "" : "yes if so. Otherwise, type ";
      return `Type ${yes}a candidate, overvote, undervote or a grid's rank. To leave it, type keep, or keep all.`;
    }
    case "sharedId":
      return "Type exempt if it isn't one voter, so that all of them count. Otherwise, type keep.";
    default:
      return "Correct the file, or type keep.";
  }
}
