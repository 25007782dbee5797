import { Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatBytes } from "../../lib/format.ts";
import { Button } from "../../ui/index.ts";
import type { DraftFile } from "./draft.ts";
import styles from "./request.module.css";

/** A file in the form, with a button that removes it. */
export function FileRow({
  file,
  note,
  icon,
  onRemove,
}: {
  readonly file: DraftFile;
  readonly note?: string | undefined;
  readonly icon: ReactNode;
  /** Absent if another control removes the file. */
  readonly onRemove?: () => void;
}): ReactNode {
  return (
    <div className={styles.file}>
      {icon}
      <code className={styles.fileName}>{file.givenName ?? file.name}</code>
      <span className="soft small numeric">
        {formatBytes(file.bytes.length)}
        {note === undefined ? "" : `, ${note}`}
      </span>
      {onRemove === undefined ? undefined : (
        <Button kind="quiet" isSmall onPress={onRemove} aria-label={`Remove ${file.givenName ?? file.name}`}>
          <Trash2 size={16} aria-hidden />
        </Button>
      )}
    </div>
  );
}

/** Reads a dropped or chosen file. */
export async function readFile(file: File): Promise<DraftFile> {
  return { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
}
