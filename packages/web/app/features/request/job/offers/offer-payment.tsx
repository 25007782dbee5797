import { isQuorateError } from "@quorate/core";
import { getSelectionCost } from "@quorate/sdk/internal/jobs";
import type { JobRecord, Selection } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import {
  AddressName,
  Amount,
  promptsInWords,
  useBalances,
  useNames,
  useSession,
} from "../../../../connection/index.ts";
import { count, shortHex } from "../../../../lib/format.ts";
import { WalletButtons } from "../../../../shell/connect.tsx";
import { Button, ErrorNote, Note, Sums } from "../../../../ui/index.ts";
import { RunAgain } from "../run-again.tsx";
import type { PageRun } from "../use-run.ts";

/** What the selected offers cost, and the button that pays for them. */
export function OfferPayment({
  record: { request, jobId },
  selection,
  page: { run, error, canSend, resume },
  isExpired,
}: {
  readonly record: JobRecord;
  readonly selection: Selection;
  readonly page: PageRun;
  readonly isExpired: boolean;
}): ReactNode {
  const { account } = useSession();
  const { balances } = useBalances(request.requester, request.token);
  const getLabel = useNames();
  if (isExpired) return <RunAgain jobId={jobId} label="Request it again" />;
  const offers = selection.chosen.map(({ offer }) => offer);
  const providers = offers.map(({ provider }) => provider);
  const cost = selection.complete ? getSelectionCost(request, { ...selection, offers }) : undefined;
  const seated = selection.chosen.filter(({ role }) => role === "seat").length;
  const free = balances?.jobs.free;
  const totals = [
    ["If all agree", cost?.total],
    ["Taken now", cost?.escrow],
    ["With a second round, at most", run?.secondPanel ? run.maxTotal : undefined],
  ] as const;

  const renderError = (): ReactNode => {
    if (isQuorateError(error, "RUN_DECLINED"))
      return (
        <Note tone="warn">
          <p>The offers have changed since you saw the price. You haven't paid. Check them and pay again.</p>
        </Note>
      );

    if (error === undefined || (isQuorateError(error, "TOO_FEW_OFFERS") && !selection.complete)) return undefined;
    return <ErrorNote error={error} />;
  };

  return (
    <>
      {providers.length === 0 ? undefined : (
        <p className="small">
          {count(providers.length, "provider")} will see your data:{" "}
          {providers.map((provider) => getLabel(provider).name ?? shortHex(provider)).join(", ")}.
        </p>
      )}
      {cost === undefined ? (
        <p className="soft small">It needs {count(request.seats - seated, "more provider")}. You haven't paid.</p>
      ) : (
        <Sums
          rows={totals.flatMap(([name, value]) =>
            value === undefined ? [] : [[name, <Amount key={name} value={value} token={request.token} />] as const],
          )}
        />
      )}
      {renderError()}
      {account !== undefined && account.address.toLowerCase() !== request.requester.toLowerCase() ? (
        <Note tone="warn">
          <p>
            <AddressName address={request.requester} /> requested this job. Connect that account to pay for it.
          </p>
        </Note>
      ) : undefined}
      {account === undefined ? (
        <WalletButtons />
      ) : (
        <Button
          kind="primary"
          isDisabled={cost === undefined || !canSend}
          onPress={() => resume({ pay: { escrow: cost?.escrow ?? 0n, providers } })}
        >
          Pay and start
        </Button>
      )}
      {cost === undefined || free === undefined || account?.isBurner ? undefined : (
        <p className="soft small">
          Your wallet will ask {promptsInWords(account, cost.escrow > free ? cost.escrow - free : 0n, "start the job")}.
        </p>
      )}
    </>
  );
}
