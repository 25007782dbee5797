import { type OtherText, withConfirmed, withExemptId, withSpelling } from "@quorate/tables/internal";
import type { ReactNode } from "react";
import { count, formatInteger } from "../../../lib/format.ts";
import { Button, Select } from "../../../ui/index.ts";
import { isGrid, listMeanings, nameMeaning, quote } from "./mapping-words.ts";
import { pickQuestions } from "./open-questions.ts";
import { type AnswerProps, QuestionNote } from "./question-note.tsx";

/** Voters can write any number of texts. The next ones follow as these are answered. */
const SHOWN_TEXTS = 3;

/** The open questions about a count's ballots. Each that a voter can raise has an answer that changes no rule. */
export function BallotQuestions(props: AnswerProps): ReactNode {
  const { shown, onChange } = props;
  const { mapping, open } = shown;
  const others = pickQuestions(open, "otherText");
  const confirm = (...texts: readonly string[]): void => onChange(texts.reduce(withConfirmed, mapping));

  return (
    <>
      {pickQuestions(open, "noColumn").flatMap(({ candidates, headings }) =>
        candidates.map((name) => <MissingColumn key={name} name={name} headings={headings} {...props} />),
      )}
      {others.slice(0, SHOWN_TEXTS).map((other) => (
        <OtherTextQuestion key={other.text} other={other} {...props} />
      ))}
      {others.length > SHOWN_TEXTS && (
        <QuestionNote
          text={`Also on ballots: ${others
            .slice(SHOWN_TEXTS)
            .map(({ text }) => quote(text))
            .join(", ")}.`}
        >
          <Button isSmall onPress={() => confirm(...others.map(({ text }) => text))}>
            Leave them all as other text
          </Button>
        </QuestionNote>
      )}
      {pickQuestions(open, "sharedId").map(({ text, count: times, rows }) => (
        <QuestionNote
          key={text}
          text={`${formatInteger(times)} of ${formatInteger(rows)} rows have the voter ${quote(text)}. Is that one person?`}
        >
          <Button isSmall onPress={() => confirm(text)}>
            One person: at most one row counts
          </Button>
          <Button isSmall onPress={() => onChange(withExemptId(mapping, text))}>
            Different people: all of them count
          </Button>
        </QuestionNote>
      ))}
      {pickQuestions(open, "times").map(({ text, count: times }) => (
        <QuestionNote
          key={text}
          text={`Some times under ${quote(text)} can't be read, so a voter's latest ballot is unknown. That voids ${count(times, "ballot")}. To avoid that, write the times like 2027-01-31 15:04:05, and add the file again.`}
        >
          <Button isSmall onPress={() => confirm(text)}>
            Leave them void
          </Button>
        </QuestionNote>
      ))}
      {pickQuestions(open, "noIds").map(({ text, count: times }) => (
        <QuestionNote
          key={text}
          text={`${formatInteger(times)} rows have nothing under ${quote(text)}, so each counts, even a voter's second one. Readers will see that number.`}
        >
          <Button isSmall onPress={() => confirm(text)}>
            Count them all
          </Button>
        </QuestionNote>
      ))}
    </>
  );
}

function OtherTextQuestion({ other, shown, onChange }: AnswerProps & { readonly other: OtherText }): ReactNode {
  const { text, count: times, resembles } = other;
  const { mapping } = shown;
  const readAs = (meaning: string): void => onChange(withSpelling(mapping, text, meaning));

  // A grid's cell has a rank, and its heading has the candidate.
  const meanings = listMeanings(shown).filter(({ id }) => !(isGrid(mapping) && shown.named.includes(id)));
  return (
    <QuestionNote text={`${quote(text)} is on ${count(times, "ballot")}, and counts for nobody. What does it mean?`}>
      {resembles !== undefined && (
        <Button isSmall onPress={() => readAs(resembles)}>
          {`Count it as: ${nameMeaning(resembles, shown)}`}
        </Button>
      )}
      <Button isSmall onPress={() => onChange(withConfirmed(mapping, text))}>
        Leave it as other text
      </Button>
      <Select label="Or count it as" value="" options={meanings} onChange={readAs} />
    </QuestionNote>
  );
}

function MissingColumn({
  name,
  headings,
  shown: { mapping, review },
  announced,
  onChange,
}: AnswerProps & { readonly name: string; readonly headings: readonly string[] }): ReactNode {
  const text = `No column is for ${quote(name)}, who would get no votes.`;
  if (announced !== undefined)
    return <QuestionNote text={`${text} Give their column its announced heading, and add the file again.`} />;

  const assign = (heading: string): void =>
    onChange(withSpelling(review.setRole(mapping, heading, mapping.ranking?.layout ?? "ranks"), heading, name));
  const options = headings.map((heading) => ({ id: heading, label: heading }));
  return (
    <QuestionNote text={`${text} Choose their column, correct their name, or list them as withdrawn.`}>
      {options.length > 0 && <Select label="Their column" value="" options={options} onChange={assign} />}
    </QuestionNote>
  );
}
