import { Check, Copy } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Button } from "react-aria-components";
import { copyText } from "../lib/clipboard.ts";
import { shortHex } from "../lib/format.ts";
import styles from "./hash.module.css";

const SHOWN_MS = 1_500;

/** Copies text to the clipboard. */
export function CopyButton({ text, label }: { readonly text: string; readonly label: string }): ReactNode {
  const [isCopied, setCopied] = useState(false);
  return (
    <Button
      className={styles.copy ?? ""}
      aria-label={isCopied ? "Copied" : label}
      onPress={() => {
        void copyText(text).then((isDone) => {
          setCopied(isDone);
          setTimeout(() => setCopied(false), SHOWN_MS);
        });
      }}
    >
      {isCopied ? <Check size={14} aria-hidden /> : <Copy size={14} aria-hidden />}
    </Button>
  );
}

/** A shortened ID, hash or address, with a button that copies it in full. */
export function Hash({ value, label }: { readonly value: `0x${string}`; readonly label: string }): ReactNode {
  return (
    <span className={styles.hash}>
      <code title={value}>{shortHex(value)}</code>
      <CopyButton text={value} label={`Copy ${label}`} />
    </span>
  );
}
