import { type ReactNode, useEffect, useId } from "react";
import styles from "./card.module.css";

/** A section of a page, with an optional heading. */
export function Card({
  title,
  aside,
  isPlain = false,
  children,
}: {
  readonly title?: ReactNode;
  /** Beside the heading: a link or a badge. */
  readonly aside?: ReactNode;
  /** Leaves out the box. */
  readonly isPlain?: boolean;
  readonly children: ReactNode;
}): ReactNode {
  const id = useId();
  const className = isPlain ? styles.plain : styles.card;
  if (title === undefined) return <div className={className}>{children}</div>;
  return (
    <section className={className} aria-labelledby={id}>
      <div className={styles.head}>
        <h2 id={id}>{title}</h2>
        {aside}
      </div>
      {children}
    </section>
  );
}

/** A page with its heading, introduction and actions. */
export function Page({
  title,
  tab,
  lead,
  actions,
  width = "wide",
  children,
}: {
  readonly title: ReactNode;
  /** Title of the browser tab. Defaults to `title`. */
  readonly tab?: string | undefined;
  readonly lead?: ReactNode;
  readonly actions?: ReactNode;
  /** `narrow` suits forms and prose. */
  readonly width?: "wide" | "narrow";
  readonly children: ReactNode;
}): ReactNode {
  const name = tab ?? (typeof title === "string" ? `${title} · Quorate` : "Quorate");
  useEffect(() => {
    document.title = name;
  }, [name]);
  return (
    <div className={width === "narrow" ? `${styles.page} ${styles.narrow}` : styles.page}>
      <header className="row-apart">
        <div>
          <h1>{title}</h1>
          {lead === undefined ? undefined : <p className={styles.lead}>{lead}</p>}
        </div>
        {actions === undefined ? undefined : <div className="row">{actions}</div>}
      </header>
      {children}
    </div>
  );
}

/** A labeled figure. */
export function Stat({
  label,
  value,
  note,
}: {
  readonly label: string;
  readonly value: ReactNode;
  readonly note?: ReactNode;
}): ReactNode {
  return (
    <div className={styles.stat}>
      <span className="soft small">{label}</span>
      <span className={styles.statValue}>{value}</span>
      {note === undefined ? undefined : <span className="soft small">{note}</span>}
    </div>
  );
}

/** A description list. */
export function Facts({
  rows,
}: {
  readonly rows: readonly (readonly [name: ReactNode, value: ReactNode])[];
}): ReactNode {
  return (
    <dl className={styles.facts}>
      {rows.map(([name, value], place) => (
        <Fact key={typeof name === "string" ? name : place} name={name} value={value} />
      ))}
    </dl>
  );
}

function Fact({ name, value }: { readonly name: ReactNode; readonly value: ReactNode }): ReactNode {
  return (
    <>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </>
  );
}
