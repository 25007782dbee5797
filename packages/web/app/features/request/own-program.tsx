import { runtimeOf } from "@quorate/runtimes/internal";
import { FileCode2 } from "lucide-react";
import { lazy, type ReactNode, Suspense } from "react";
import { Button, Choices, Disclosure, Wait } from "../../ui/index.ts";
import type { DraftFile } from "./draft.ts";
import { FileRow } from "./file-row.tsx";
import { BLANK_PROGRAMS, describeEngine, isSource } from "./files.ts";
import { getDefaultLimits } from "./limits.ts";
import styles from "./request.module.css";
import type { StoredDraft } from "./use-draft.ts";

const Editor = lazy(() => import("./editor.tsx"));
const HintList = lazy(() => import("./hint-list.tsx"));

type Written = keyof typeof BLANK_PROGRAMS;

/** The program's file, and its text to read or to write. */
export function OwnProgram({
  stored,
  onEdit,
  preview,
}: {
  readonly stored: StoredDraft;
  /** Copies the program into the editor. */
  readonly onEdit: () => void;
  /** Stands below the editor. */
  readonly preview: ReactNode;
}): ReactNode {
  const { draft, files, change, changeFiles } = stored;
  const { program } = files;
  if (program === undefined) return undefined;
  const language = runtimeOf(program.name)?.name ?? "javascript";
  const isWritten = draft.source === "editor";
  const isUntouched = isWritten && Object.values(BLANK_PROGRAMS).includes(textOf(program) as never);
  const engine = describeEngine(program.name, new Map([[program.name, program.bytes]]));
  const fileRow = <FileRow file={program} note={engine} icon={<FileCode2 size={18} aria-hidden />} />;
  return (
    <div className="stack">
      {isUntouched ? (
        <Choices<Written>
          label="Which language?"
          value={program.name as Written}
          onChange={(name) => {
            changeFiles({ ...files, program: written(BLANK_PROGRAMS[name], name) });
            change({ limits: getDefaultLimits(name) });
          }}
          options={[
            { id: "program.js", title: "JavaScript" },
            { id: "program.py", title: "Python" },
          ]}
        />
      ) : undefined}
      {draft.source === "ready" || isWritten ? undefined : fileRow}
      {isWritten ? (
        <>
          <div className="stack-tight">
            {isUntouched ? undefined : fileRow}
            <Suspense fallback={<Wait>Loading the editor</Wait>}>
              <Editor
                key={program.name}
                language={language}
                label={`Source of ${program.name}`}
                text={textOf(program)}
                onChange={(text) => changeFiles({ ...files, program: written(text, program.name) })}
              />
            </Suspense>
          </div>
          {preview}
          <Disclosure title="What a program can use">
            <Suspense>
              <HintList language={language} />
            </Suspense>
            <p className="soft small">There's no network, and no clock. So everybody gets the same result.</p>
          </Disclosure>
          <p className="soft small">
            The result is secret, but everybody can see if your program fails. Write a yes or no as output instead.
          </p>
        </>
      ) : undefined}
      {isWritten || !isSource(program.name) ? undefined : (
        <Disclosure title="Read the program">
          <div className="stack">
            {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard */}
            <section className={styles.source} aria-label={`Source of ${program.name}`} tabIndex={0}>
              <pre>{textOf(program)}</pre>
            </section>
            <div>
              <Button isSmall onPress={onEdit}>
                Change it
              </Button>
            </div>
          </div>
        </Disclosure>
      )}
    </div>
  );
}

/** A program as it is written. */
export function written(text: string, name: string): DraftFile {
  return { name, bytes: new TextEncoder().encode(text) };
}

function textOf({ bytes }: DraftFile): string {
  return new TextDecoder().decode(bytes);
}
