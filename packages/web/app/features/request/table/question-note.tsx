import type { TableMapping } from "@quorate/tables/internal";
import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import styles from "./mapping-form.module.css";
import type { ShownMapping } from "./sheet.ts";

/** For a part of the form whose changes leave the columns' roles as they were accepted. */
export type AnswerProps = {
  readonly shown: ShownMapping;
  /** The mapping of the form's link. */
  readonly announced: TableMapping | undefined;
  readonly onChange: (mapping: TableMapping) => void;
};

/** An open question, with the controls that answer it. */
export function QuestionNote({ text, children }: { readonly text: string; readonly children?: ReactNode }): ReactNode {
  return (
    <Note tone="warn">
      <fieldset className={styles.question}>
        <legend>{text}</legend>
        {children}
      </fieldset>
    </Note>
  );
}
