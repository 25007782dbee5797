import { utf8 } from "@quorate/core/internal";
import type { ReactNode } from "react";
import { count } from "../../lib/format.ts";
import { TextField } from "../../ui/index.ts";
import styles from "./request.module.css";
import type { StoredDraft } from "./use-draft.ts";

/** A draw's list, typed or pasted. It becomes the form's table. */
export default function TypedNames({
  stored: { draft, files, change, changeFiles },
  isLocked,
}: {
  readonly stored: StoredDraft;
  readonly isLocked: boolean;
}): ReactNode {
  const { typedNames = "" } = draft;
  const { length } = splitNames(typedNames);

  const type = (text: string): void => {
    // In quotes, no character of a name can pass for a delimiter.
    const rows = splitNames(text).map((name) => `"${name.replaceAll('"', '""')}"\n`);
    const data = rows.length === 0 ? [] : [{ name: "names.csv", bytes: utf8(`name\n${rows.join("")}`) }];
    changeFiles({ ...files, data });
    change({ typedNames: text, columns: {}, reading: draft.link?.reading, mapped: undefined });
  };

  return (
    <div className={styles.names}>
      <TextField
        label="Names"
        hint={length === 0 ? "Type or paste one name on each line." : `${count(length, "name")}, one on each line.`}
        rows={7}
        value={typedNames}
        isDisabled={isLocked}
        onChange={type}
      />
    </div>
  );
}

/** Cells that are pasted from one row of a spreadsheet make one name. */
function splitNames(text: string): readonly string[] {
  return text.split("\n").flatMap((line) => line.replaceAll(/\s+/g, " ").trim() || []);
}
