import { FatalError } from "@quorate/core";
import { parseLink, parseLinkFile } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { blocksFromFiles } from "../../data/links.ts";
import { useTask } from "../../lib/use-task.ts";
import { ErrorNote, FileDrop } from "../../ui/index.ts";

/** Takes the file of a link that the servers lack. */
export default function LinkFileDrop({
  part,
  onTaken,
}: {
  readonly part: string;
  readonly onTaken: () => void;
}): ReactNode {
  const reading = useTask();

  const takeFile = async (file: File): Promise<void> => {
    const { hash, blocks } = parseLinkFile(await file.text());
    if (hash !== parseLink(part).hash) throw new FatalError("FORM_INCOMPLETE", "That's the file of another link.");
    blocksFromFiles.set(hash, blocks);
    onTaken();
  };

  return (
    <>
      <FileDrop
        label="Have the link's file? Drop it here."
        button="Choose a file"
        accept={[".json", "application/json"]}
        onFiles={([file]) => file && void reading.run(() => takeFile(file))}
      />
      {reading.error !== undefined && <ErrorNote error={reading.error} />}
    </>
  );
}
