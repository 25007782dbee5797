import { lazy, type ReactNode, Suspense, useState } from "react";
import { toAppUrl } from "../lib/share.ts";
import { CopyTextButton } from "../ui/copy-text-button.tsx";
import { Button, Wait } from "../ui/index.ts";
import styles from "./shared-link.module.css";

const QrCode = lazy(() => import("../ui/qr-code.tsx"));

/** Phones can't read a denser code from a screen or from paper. */
export const MAX_QR_LENGTH = 1_850;

/** A QR code. Its encoder loads on demand. */
export function LinkCode({
  text,
  label,
}: {
  readonly text: string;
  /** Alternative text. */
  readonly label: string;
}): ReactNode {
  return (
    <Suspense fallback={<Wait>Drawing the code</Wait>}>
      <QrCode text={text} label={label} />
    </Suspense>
  );
}

/** A link to send to somebody, with a copy button. */
export function SharedLink({
  fragment,
  label,
  copyLabel,
  codeLabel,
  codeFragment = fragment,
  codeNote,
  children,
}: {
  /** As `#/consent/…`. */
  readonly fragment: string;
  readonly label: string;
  readonly copyLabel: string;
  /** Offers a QR code with this alternative text. For short links only. */
  readonly codeLabel?: string;
  /** A shorter link for the QR code. */
  readonly codeFragment?: string;
  /** Shown above the QR code. */
  readonly codeNote?: string | undefined;
  /** Other ways to share it. */
  readonly children?: ReactNode;
}): ReactNode {
  const address = toAppUrl(fragment);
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
      {codeNote !== undefined && isCodeShown ? <p className="small soft">{codeNote}</p> : undefined}
      {codeLabel !== undefined && isCodeShown ? (
        <LinkCode text={toAppUrl(codeFragment)} label={codeLabel} />
      ) : undefined}
    </>
  );
}
