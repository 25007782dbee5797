import type { ReactNode } from "react";
import styles from "./request.module.css";

/** What a program wrote to standard error. It isn't part of the result. */
export function Logs({ text }: { readonly text: string }): ReactNode {
  return (
    <div className="stack-tight">
      <h3>Logs</h3>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard */}
      <section className={styles.source} aria-label="Logs" tabIndex={0}>
        {text === "" ? <p className="soft">Nothing was logged.</p> : <pre>{text}</pre>}
      </section>
    </div>
  );
}
