import { type ReactNode, useState } from "react";
import { copyText } from "../lib/clipboard.ts";
import { Button, type ButtonKind } from "./button.tsx";

/** A labeled copy button, for when copying is the next step. */
export function CopyTextButton({
  text,
  label,
  done,
  kind = "primary",
  onCopied,
}: {
  readonly text: string;
  readonly label: string;
  /** Label after copying. */
  readonly done: string;
  readonly kind?: ButtonKind;
  readonly onCopied?: () => void;
}): ReactNode {
  const [isCopied, setCopied] = useState(false);
  return (
    <Button
      kind={kind}
      onPress={() => {
        void copyText(text).then((isDone) => {
          setCopied(isDone);
          if (isDone) onCopied?.();
        });
      }}
    >
      <span aria-live="polite">{isCopied ? done : label}</span>
    </Button>
  );
}
