import { lazy, type ReactNode, Suspense, useState } from "react";
import { addressOf } from "../lib/share.ts";
import { Button, type ButtonKind, Wait } from "../ui/index.ts";
import styles from "./shared-link.module.css";

const QrCode = lazy(() => import("./qr-code.tsx"));

/** A QR code, whose drawing loads when one is shown. */
export function LinkCode({
  text,
  label,
}: {
  readonly text: string;
  /** Where it leads, for those who can't see it. */
  readonly label: string;
}): ReactNode {
  return (
    <Suspense fallback={<Wait>Drawing the code</Wait>}>
      <QrCode text={text} label={label} />
    </Suspense>
  );
}

/** Copies a text, in words: it is what has to be done next. */
export function CopyTextButton({
  text,
  label,
  done,
  kind = "primary",
}: {
  readonly text: string;
  readonly label: string;
  /** Said once it is copied. */
  readonly done: string;
  readonly kind?: ButtonKind;
}): ReactNode {
  const [isCopied, setCopied] = useState(false);
  return (
    <Button
      kind={kind}
      onPress={() => {
        void navigator.clipboard.writeText(text).then(() => setCopied(true));
      }}
    >
      <span aria-live="polite">{isCopied ? done : label}</span>
    </Button>
  );
}

/** A link to hand to somebody, short, with the whole of it to copy. */
export function SharedLink({
  fragment,
  label,
  copyLabel,
  codeLabel,
  children,
}: {
  /** As `#/consent/…`. */
  readonly fragment: string;
  readonly label: string;
  readonly copyLabel: string;
  /** Says where the QR code leads, for who can't see it; none is offered without it. For short links only. */
  readonly codeLabel?: string;
  /** Other ways to hand it over. */
  readonly children?: ReactNode;
}): ReactNode {
  const address = addressOf(fragment);
  const [isCodeShown, setCodeShown] = useState(false);
  return (
    <>
      <div className={styles.shared}>
        <a href={fragment}>{label}</a>
        <code className={styles.sharedAddress}>{address}</code>
      </div>
      <div className="row">
        <CopyTextButton text={address} label={copyLabel} done="Copied: now send it" />
        {codeLabel === undefined || isCodeShown ? undefined : (
          <Button onPress={() => setCodeShown(true)}>Show a QR code</Button>
        )}
        {children}
      </div>
      {codeLabel !== undefined && isCodeShown ? <LinkCode text={address} label={codeLabel} /> : undefined}
    </>
  );
}
