import type { ReactNode } from "react";
import type { Address } from "viem";
import styles from "./certificate-view.module.css";

/** Whose job or link this is. Nothing else tells it from an imitation. */
export function AccountLine({ account, isLink }: { readonly account: Address; readonly isLink: boolean }): ReactNode {
  return (
    <div className={styles.account}>
      <p>
        <strong>Account</strong> <code>{account}</code>
      </p>
      <p className="small">
        {isLink
          ? "Compare it with the organizer's post. Anyone can make a link with this name."
          : "Compare it with the organizer's post."}
      </p>
    </div>
  );
}
