import type { LoadOptions } from "./types.ts";

type Prompts = Pick<LoadOptions, "ask" | "confirmMapping">;

/** Wraps a load's prompts, to collect their `answers`. */
export function recordAnswers({ ask, confirmMapping }: Prompts): {
  readonly prompts: Prompts;
  readonly answers: readonly unknown[];
} {
  const answers: unknown[] = [];
  const record = <Answer>(answer: Answer): Answer => {
    answers.push(answer);
    return answer;
  };

  return {
    answers,
    prompts: {
      ask: ask && (async (file, doubt) => record(await ask(file, doubt))),
      confirmMapping: confirmMapping && (async (file, review) => record(await confirmMapping(file, review))),
    },
  };
}
