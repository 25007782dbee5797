import { type TableMapping, withExemptId, withSpelling } from "@quorate/tables/internal";
import { type ReactNode, useState } from "react";
import { Button, Disclosure, Select, TextField } from "../../../ui/index.ts";
import styles from "./mapping-form.module.css";
import { listMeanings, nameMeaning, quote } from "./mapping-words.ts";
import type { AnswerProps } from "./question-note.tsx";

/** No candidate has a semicolon. */
const EXEMPT = ";exempt";

/** A count's other spellings, exempt IDs and confirmed texts. Those that were announced can't be removed. */
export function SpellingsForm({ shown, announced, onChange }: AnswerProps): ReactNode {
  const { mapping } = shown;
  const [text, setText] = useState("");
  const [meaning, setMeaning] = useState("");

  const add = (): void => {
    onChange(meaning === EXEMPT ? withExemptId(mapping, text.trim()) : withSpelling(mapping, text.trim(), meaning));
    setText("");
  };

  const rules = listRules(shown);
  const fixed = new Set(announced && listRules({ ...shown, mapping: announced }).map(({ words }) => words));
  const exempting = mapping.unique === undefined ? [] : [{ id: EXEMPT, label: "An ID that different voters share" }];

  return (
    <>
      {rules.length > 0 && (
        <ul className={`small ${styles.rules}`} aria-label="Spellings and answers">
          {rules.map(({ words, without }) => (
            <li key={words}>
              {words}
              {!fixed.has(words) && (
                <Button isSmall kind="quiet" onPress={() => onChange(without)}>
                  Remove
                </Button>
              )}
            </li>
          ))}
        </ul>
      )}
      <Disclosure title="Other spellings, and words for an overvote">
        <div className="stack-tight">
          <p className="soft small">
            {announced === undefined
              ? "Your export may spell a candidate in another way, or have its own word for equal ranks. State that now, and it becomes part of the announced rules."
              : "If something that you add now changes a ballot, readers see it, and the result is “Not fully verified”."}
          </p>
          <div className="grid-2">
            <TextField label="Text in the export" value={text} onChange={setText} />
            <Select
              label="It means"
              value={meaning}
              options={[...listMeanings(shown), ...exempting]}
              onChange={setMeaning}
            />
          </div>
          <div className="row">
            <Button isSmall isDisabled={text.trim() === "" || meaning === ""} onPress={add}>
              Add
            </Button>
          </div>
        </div>
      </Disclosure>
    </>
  );
}

function listRules(shown: AnswerProps["shown"]): readonly { readonly words: string; readonly without: TableMapping }[] {
  const { mapping } = shown;
  const remove = (member: "exemptIds" | "confirmed", text: string): TableMapping => {
    const rest = mapping[member]?.filter((other) => other !== text);
    return { ...mapping, [member]: rest?.length ? rest : undefined };
  };

  return [
    ...Object.entries(mapping.spellings ?? {}).flatMap(([meaning, texts]) =>
      texts.map((text) => ({
        words: `${quote(text)} counts as: ${nameMeaning(meaning, shown)}`,
        without: withSpelling(mapping, text, undefined),
      })),
    ),
    ...(mapping.exemptIds ?? []).map((id) => ({
      words: `Every row with the voter ${quote(id)} counts.`,
      without: remove("exemptIds", id),
    })),
    ...(mapping.confirmed ?? []).map((text) => ({
      words: `${quote(text)} is left as it is.`,
      without: remove("confirmed", text),
    })),
  ];
}
