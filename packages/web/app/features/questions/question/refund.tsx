import { isQuorateError } from "@quorate/core";
import type { QueryClient } from "@quorate/sdk/queries";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { Amount } from "../../../connection/index.ts";
import { useQueryClient } from "../../../connection/query-client.ts";
import { routes } from "../../../routes.ts";
import { Button, Card, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { Again } from "./again.tsx";
import { useIsAsker } from "./use-is-asker.tsx";

/** Offers the refund once the data provider has missed its deadline. */
export function Overdue({ record, view }: OwnQuestion): ReactNode {
  const client = useQueryClient();
  const { canSign, notice } = useIsAsker(record);
  const refunding = useMutation({
    mutationFn: async () => {
      const { finishQuery } = await import("../workflow.ts");
      await finishQuery(client as QueryClient, record.queryId, { withoutKey: true }).catch((error: unknown) => {
        if (!isQuorateError(error, "QUERY_EXPIRED")) throw error;
      });
    },
  });
  const { price = 0n } = view;
  const { token } = record.offer;
  return (
    <Card title="No answer came">
      <div className="stack">
        <p>
          Take back the <Amount value={price} token={token} /> you paid. The money goes to your market balance. The data
          provider loses its bond.
        </p>
        {notice}
        <div className="row">
          <Button kind="primary" isDisabled={!canSign || refunding.isPending} onPress={() => refunding.mutate()}>
            Get my money back
          </Button>
          {refunding.isPending ? <Wait>Confirm in your wallet, then wait for the chain</Wait> : undefined}
        </div>
        {refunding.error === null ? undefined : <ErrorNote error={refunding.error} />}
      </div>
    </Card>
  );
}

/** A question that ended without an answer. */
export function Unanswered({ record, view }: OwnQuestion): ReactNode {
  const renderReason = (): ReactNode => {
    if (view.stage === "expired")
      return (
        <p>
          The data provider didn't answer and lost its bond. Your{" "}
          <Amount value={view.price ?? 0n} token={record.offer.token} /> came back. Withdraw the money under{" "}
          <a href={routes.account}>Account</a>, or use it for another question.
        </p>
      );

    if (view.stage === "refused")
      return (
        <p>
          The data provider can't answer, and never says why. You haven't paid. The person can ask it for the reason.
        </p>
      );

    return <p>Time ran out, so there's no answer. You haven't paid. You can ask again.</p>;
  };

  return (
    <>
      <Note tone={view.stage === "refused" ? "warn" : "info"}>{renderReason()}</Note>
      <Again record={record} />
    </>
  );
}
