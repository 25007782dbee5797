import type { ReactNode } from "react";
import { Button, FileDrop } from "../ui/index.ts";

/** Takes the table that a reader compares with a job's data. */
export function TableChoice({
  file,
  onChange,
}: {
  readonly file: File | undefined;
  readonly onChange: (file: File | undefined) => void;
}): ReactNode {
  return (
    <>
      <FileDrop
        isCompact
        label="Have the original table? It stays in this browser."
        button="Choose it"
        onFiles={([chosen]) => onChange(chosen)}
      />
      {file !== undefined && (
        <p className="row-apart">
          <code>{file.name}</code>
          <Button isSmall kind="quiet" onPress={() => onChange(undefined)}>
            Remove
          </Button>
        </p>
      )}
    </>
  );
}
