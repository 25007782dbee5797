import type { ReactNode } from "react";
import styles from "./sums.module.css";

/** Labels with right-aligned amounts, one per row. */
export function Sums({ rows }: { readonly rows: readonly (readonly [name: string, amount: ReactNode])[] }): ReactNode {
  return (
    <dl className={styles.sums}>
      {rows.map(([name, amount]) => (
        <div key={name} className={styles.sum}>
          <dt>{name}</dt>
          <dd>{amount}</dd>
        </div>
      ))}
    </dl>
  );
}
