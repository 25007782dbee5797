import encodeQr from "qr";
import { type ReactNode, useMemo } from "react";
import styles from "./qr-code.module.css";

/**
 * A link as a QR code. Load it with `lazy`, so that only pages that show one carry the code.
 * Dark on light in both themes: many cameras read nothing else.
 */
export default function QrCode({
  text,
  label,
}: {
  readonly text: string;
  /** Alternative text that says where the link leads. */
  readonly label: string;
}): ReactNode {
  // Less error correction keeps a long link's code from getting denser.
  const rows = useMemo(() => encodeQr(text, "raw", { ecc: text.length > 1_500 ? "low" : "medium" }), [text]);
  const path = rows.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : []))).join("");
  return (
    <svg className={styles.code} viewBox={`0 0 ${rows.length} ${rows.length}`} role="img" aria-label={label}>
      <path d={path} />
    </svg>
  );
}
