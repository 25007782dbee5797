import { FatalError } from "@quorate/core";
import type { LoadOptions } from "./types.ts";

export type Prompts = Pick<LoadOptions, "ask" | "confirmMapping">;

/** Wraps a load's prompts, to collect their `answers`. `answered` gives those again, and asks nobody. */
export function recordAnswers({ ask, confirmMapping }: Prompts): {
  readonly prompts: Prompts;
  readonly answers: readonly unknown[];
  readonly answered: Prompts;
} {
  const questions: string[] = [];
  const answers: unknown[] = [];

  const record = <Answer>(question: readonly unknown[], answer: Answer): Answer => {
    questions.push(JSON.stringify(question));
    answers.push(answer);
    return answer;
  };
  const recall = async <Answer>(question: readonly unknown[]): Promise<Answer> => {
    const index = questions.indexOf(JSON.stringify(question));
    if (index < 0) throw new FatalError("TABLE_UNREADABLE", "This question about the table wasn't answered.");
    return answers[index] as Answer;
  };

  return {
    answers,
    prompts: {
      ask: ask && (async (file, doubt) => record([file, doubt], await ask(file, doubt))),
      confirmMapping: confirmMapping && (async (file, review) => record([file], await confirmMapping(file, review))),
    },
    answered: {
      ask: ask && ((file, doubt) => recall([file, doubt])),
      confirmMapping: confirmMapping && ((file) => recall([file])),
    },
  };
}
