import type { ReactNode } from "react";
import { Button } from "../../../ui/index.ts";

/** How often to ask the data provider again while something is pending. */
export const POLL_INTERVAL_MS = 4_000;

/** A button that refetches a query. */
export function ReadAgain({
  query,
}: {
  readonly query: { readonly isFetching: boolean; readonly refetch: () => unknown };
}): ReactNode {
  return (
    <Button isSmall kind="quiet" isDisabled={query.isFetching} onPress={() => void query.refetch()}>
      Refresh
    </Button>
  );
}
