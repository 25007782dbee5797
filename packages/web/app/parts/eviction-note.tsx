import type { ReactNode } from "react";
import { useMayBeEvicted } from "../data/persistence.ts";
import { routes } from "../routes.ts";
import { ButtonLink, Note } from "../ui/index.ts";

/** Warns that a result's key may be evicted. Its children offer the file, unless the page already does. */
export function EvictionNote({ children }: { readonly children?: ReactNode }): ReactNode {
  if (!useMayBeEvicted()) return undefined;

  return (
    <Note tone="warn">
      <p>
        <strong>Keep a copy.</strong> The key to this result is stored in this browser, which may delete it without
        asking. Safari does so after a week without a visit.
      </p>
      <div className="row">
        {children}
        <ButtonLink isSmall kind="quiet" href={routes.keys("backup")}>
          Back up all keys
        </ButtonLink>
      </div>
    </Note>
  );
}
