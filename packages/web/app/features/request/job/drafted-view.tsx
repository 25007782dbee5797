import type { ReactNode } from "react";
import type { Hex } from "viem";
import { jobStore } from "../../../data/stores.ts";
import { useTask } from "../../../lib/use-task.ts";
import { routes } from "../../../routes.ts";
import { Button, Card, ErrorNote } from "../../../ui/index.ts";

/**
 * Keys are stored, but nothing was published. A form is kept until its request is published, so it can be sent again.
 */
export function DraftedView({ jobId }: { readonly jobId: Hex }): ReactNode {
  const { error, run } = useTask();
  const discard = async (): Promise<void> => {
    await jobStore.delete(jobId);
    location.hash = routes.request;
  };
  return (
    <Card title="This job didn't reach anybody">
      <div className="stack">
        <p>The page was closed too early, or there was no connection. You haven't paid. Send the form again.</p>
        {error ? <ErrorNote error={error} /> : undefined}
        <div className="row">
          <Button kind="primary" onPress={() => void run(discard)}>
            Discard it and go to the form
          </Button>
        </div>
      </div>
    </Card>
  );
}
