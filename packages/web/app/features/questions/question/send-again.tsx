import type { QueryRecord } from "@quorate/sdk/queries";
import type { ReactNode } from "react";
import { Button, Card, ErrorNote, Wait } from "../../../ui/index.ts";
import { useIsAsker } from "./use-is-asker.tsx";
import { useQuoting } from "./use-quoting.ts";

/** For a question that left, and of which nothing is known since. */
export function SendAgain({ record }: { readonly record: QueryRecord }): ReactNode {
  const { canSign, notice } = useIsAsker(record);
  const quoting = useQuoting(record);
  return (
    <Card title="Send it again">
      <div className="stack">
        <p>Your question was sent, but no reply came. Sending it again is safe. The data provider counts it once.</p>
        {notice}
        <div className="row">
          <Button kind="primary" isDisabled={!canSign || quoting.isPending} onPress={() => quoting.mutate(undefined)}>
            Send it again
          </Button>
          {quoting.isPending ? <Wait>Waiting for the price</Wait> : undefined}
        </div>
        {quoting.error === null ? undefined : <ErrorNote error={quoting.error} />}
      </div>
    </Card>
  );
}
