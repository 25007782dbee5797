import { languages } from "@quorate/runtimes/internal";
import { SquarePen } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { programWords } from "../../parts/program-words.ts";
import { Button, Disclosure } from "../../ui/index.ts";
import { type Example, examples } from "./examples.ts";
import styles from "./request.module.css";

const FindProgram = lazy(() => import("./find-program.tsx"));

type Entry = { readonly key: string; readonly title: string; readonly note: string; readonly onPress: () => void };

/** The ready programs, the examples, and ways to bring a custom program. */
export function ChooseProgram({
  onReady,
  onPublished,
  onExample,
  onWrite,
}: {
  readonly onReady: (name: string) => void;
  /** Gets the signed file of a program that somebody else published. */
  readonly onPublished: (file: string) => void;
  readonly onExample: (example: Example) => void;
  readonly onWrite: () => void;
}): ReactNode {
  const [isSearching, setSearching] = useState(false);
  const listEntries = (isForOthers: boolean): readonly Entry[] =>
    programWords
      .filter((words) => words.isForOthers === isForOthers)
      .map(({ name, title, note }) => ({ key: name, title, note, onPress: () => onReady(name) }));
  return (
    <div className="stack">
      <Entries title="Others have to believe the result" entries={listEntries(true)} />
      <Entries title="Everyday" entries={listEntries(false)} />
      <div className="stack-tight">
        <h3>Something else</h3>
        <div className="row">
          <Button onPress={onWrite}>
            <SquarePen size={16} aria-hidden />
            Write a program
          </Button>
          <span className="soft small">
            Or drop your own above: {languages.map(({ title }) => title).join(", ")}, JavaScript or WebAssembly.
          </span>
        </div>
      </div>
      <Disclosure title="Examples with public data">
        <Entries
          entries={examples.map((example) => ({
            key: example.id,
            title: example.title,
            note: example.note,
            onPress: () => onExample(example),
          }))}
        />
      </Disclosure>
      <Disclosure title="A program that somebody else published" onOpen={() => setSearching(true)}>
        <Suspense>{isSearching && <FindProgram onTake={(_, file) => onPublished(file)} />}</Suspense>
      </Disclosure>
    </div>
  );
}

function Entries({ title, entries }: { readonly title?: string; readonly entries: readonly Entry[] }): ReactNode {
  return (
    <div className="stack-tight">
      {title === undefined ? undefined : <h3>{title}</h3>}
      <ul className={styles.programs}>
        {entries.map((entry) => (
          <li key={entry.key}>
            <button type="button" className={styles.program} onClick={entry.onPress}>
              <strong>{entry.title}</strong>
              <span className="soft small">{entry.note}</span>
            </button>
          </li>
        ))}
      </ul>
    </div>
  );
}
