import { type ComponentType, type ReactNode, Suspense } from "react";
import { useSession } from "../connection/index.ts";
import { type Purchase, submission, usePurchases } from "../data/purchases.ts";
import { useStore } from "../lib/store.ts";
import { routes } from "../routes.ts";
import { Badge, type Tone } from "../ui/index.ts";
import styles from "./shell.module.css";

/** The header's entry for each kind of purchase. */
export type ActivityItems = Readonly<Record<Purchase["kind"], ComponentType<{ readonly id: string }>>>;

/** The header's row of purchases that are under way, or whose results haven't been seen. */
export function Activity({ items }: { readonly items: ActivityItems }): ReactNode {
  const purchases = usePurchases(useSession().networkKey);
  const { isBusy, error } = useStore(submission);
  return (
    <ul className={styles.activity} aria-label="Your purchases">
      {isBusy && <ActivityLink href={routes.request} label="New job" text="Sending" tone="info" />}
      {error !== undefined && <ActivityLink href={routes.request} label="New job" text="Not sent" tone="warn" />}
      {purchases.map(({ kind, id }) => {
        const Item = items[kind];
        return (
          <Suspense key={id}>
            <Item id={id} />
          </Suspense>
        );
      })}
    </ul>
  );
}

/** One entry of {@link Activity}. */
export function ActivityLink({
  href,
  label,
  text,
  tone,
}: {
  readonly href: string;
  readonly label: string;
  readonly text: string;
  readonly tone: Tone | "neutral";
}): ReactNode {
  return (
    <li>
      <a href={href}>
        <Badge tone={tone}>{text}</Badge> {label}
      </a>
    </li>
  );
}
