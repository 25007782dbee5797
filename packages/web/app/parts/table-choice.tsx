import { lazy, type ReactNode, Suspense } from "react";
import { Button, FileDrop } from "../ui/index.ts";

// It brings the table reader.
const EncodingChoice = lazy(() => import("./encoding-choice.tsx"));

/** A reader's file, with the encoding that they picked. */
export type ChosenTable = { readonly file: File; readonly encoding?: string };

/** What a check takes of it. */
export async function readChosenTable(
  chosen: ChosenTable | undefined,
): Promise<{ readonly table: Uint8Array | undefined; readonly encoding: string | undefined }> {
  return { table: chosen && new Uint8Array(await chosen.file.arrayBuffer()), encoding: chosen?.encoding };
}

/** Takes the table that a reader compares with a job's data. */
export function TableChoice({
  chosen,
  onChange,
}: {
  readonly chosen: ChosenTable | undefined;
  readonly onChange: (chosen: ChosenTable | undefined) => void;
}): ReactNode {
  const { file, encoding } = chosen ?? {};
  return (
    <>
      <FileDrop
        isCompact
        label="Have the original table? It stays in this browser."
        button="Choose it"
        onFiles={([first]) => onChange(first && { file: first })}
      />
      {file !== undefined && (
        <p className="row-apart">
          <code>{file.name}</code>
          <Button isSmall kind="quiet" onPress={() => onChange(undefined)}>
            Remove
          </Button>
        </p>
      )}
      {file !== undefined && (
        <Suspense>
          <EncodingChoice file={file} value={encoding} onChange={(picked) => onChange({ file, encoding: picked })} />
        </Suspense>
      )}
    </>
  );
}
