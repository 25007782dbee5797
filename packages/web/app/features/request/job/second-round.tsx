import { getRunCost } from "@quorate/sdk/internal/jobs";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type Address, isAddressEqual } from "viem";
import { useJobClient, useProfiles, useSession, useToken } from "../../../connection/index.ts";
import { formatAmount } from "../../../lib/format.ts";
import { useTask } from "../../../lib/use-task.ts";
import { isOnline } from "../../../parts/online.ts";
import { Connect } from "../../../shell/connect.tsx";
import { Button, Card, Checkbox, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { ProviderIdentity } from "../checkout/provider-row.tsx";
import { getJobSources } from "../payment/job-sources.ts";
import { mayHaveSecondPanel } from "../payment/paid-elsewhere.ts";
import type { End } from "./round-outcome.tsx";
import type { PageRun } from "./use-run.ts";

/** A second panel until it's paid for: who may be asked, what it can cost, and the press that a wallet needs. */
export function SecondRound({
  page,
  record,
  end,
}: {
  readonly page: PageRun;
  readonly record: JobRecord;
  readonly end: End;
}): ReactNode {
  const { run, plan, consent, error, canSend, resume } = page;
  const { account } = useSession();
  const unit = useToken(record.request.token);
  const client = useJobClient();
  const elsewhere = useQuery({
    queryKey: ["second panel elsewhere", record.jobId],
    enabled: consent === undefined,
    gcTime: 0,
    staleTime: 0,
    networkMode: "always",
    refetchOnWindowFocus: true,
    // A search that fails rules nothing out.
    queryFn: ({ signal }) => mayHaveSecondPanel(record, getJobSources(client, signal)).catch(() => true),
  });
  if (run === undefined) return;
  const left = formatAmount(run.maxTotal - getRunCost(run), unit);

  const renderAction = (): ReactNode => {
    if (consent !== undefined) return <Wait>{getWaitWords(page, account?.isBurner === true)}</Wait>;

    if (account === undefined) return <Connect kind="primary" />;

    if (elsewhere.isPending) return <Wait>Checking what has been paid for already</Wait>;

    const getHint = () => {
      if (!canSend) return "Connect the account that requested the job to continue.";
      if (account.isBurner) return "";
      return "Your wallet asks you to confirm the new request, and then the payment.";
    };

    return (
      <div className="row">
        <Button kind="primary" isDisabled={!canSend} onPress={() => resume({ secondPanel: true })}>
          {`Pay up to ${left} for a second round`}
        </Button>
        <span className="soft small">{getHint()}</span>
      </div>
    );
  };

  return (
    <Card title="A second round">
      <div className="stack">
        <p>
          Other providers can run it again, for at most {left}. That's what is left of the total you agreed to. They can
          read your program and data.
        </p>
        {consent === undefined || (consent.secondPanel !== true && account?.isBurner !== true) ? (
          <Candidates page={page} end={end} />
        ) : undefined}
        {plan?.obstacle === "providers" ? (
          <Note tone="warn">
            <p>Too few of the providers you chose can take part. Choose more, at least one of them new to this job.</p>
          </Note>
        ) : undefined}
        {page.draft === undefined ? (
          <Note tone="warn">
            <p>This job was started in another browser. If you paid for a second round there, you'd pay again here.</p>
          </Note>
        ) : undefined}
        {page.draft !== undefined && elsewhere.data === true ? (
          <Note tone="warn">
            <p>
              Your account may have paid for a second round in another browser, or after your backup. If it has, you'd
              pay again here.
            </p>
          </Note>
        ) : undefined}
        {error === undefined ? undefined : <ErrorNote error={error} />}
        {renderAction()}
      </div>
    </Card>
  );
}

function getWaitWords({ event, isQueued }: PageRun, isBurner: boolean): string {
  if (isQueued) return "Another tab is working on this job";
  if (event?.type === "requested" || event?.type === "offer") return "Waiting for providers to answer";
  if (event?.type !== "secondPanel" && event?.type !== "localRun" && event?.type !== "selected")
    return "Looking for providers";
  return isBurner ? "Starting the second round" : "Waiting for your wallet. Look for its window";
}

/** The providers that the second panel is selected from. */
function Candidates({ page: { trust }, end }: { readonly page: PageRun; readonly end: End }): ReactNode {
  const { profiles } = useProfiles();
  const { error, run } = useTask();
  const { allow, deny } = trust.policy;
  const has = (list: readonly Address[], provider: Address): boolean =>
    list.some((item) => isAddressEqual(item, provider));
  const chosen = allow.map(({ provider }) => provider);
  const excluded = [...end.dishonest, ...end.unable, ...deny.map(({ provider }) => provider)];
  const listed = [...profiles.values()]
    .filter((record) => isOnline(record, Date.now() / 1000) || has(chosen, record.profile.provider))
    .map(({ profile }) => ({ provider: profile.provider, organization: profile.body.name }))
    .filter(({ provider }) => !has(excluded, provider));
  return (
    <>
      <ul className="stack-tight" aria-label="Providers for a second round">
        {listed.map((candidate) => (
          <li key={candidate.provider} className="row-apart">
            <Checkbox
              isSelected={has(chosen, candidate.provider)}
              onChange={(isOn) => {
                const others = allow.filter(({ provider }) => !isAddressEqual(provider, candidate.provider));
                const next = isOn ? [...others, candidate] : others;
                void run(() => trust.choose(next.map(({ provider, organization }) => ({ provider, organization }))));
              }}
            >
              {candidate.organization}
            </Checkbox>
            <span className="soft small">
              <ProviderIdentity provider={candidate.provider} name={candidate.organization} isChoice />
            </span>
          </li>
        ))}
      </ul>
      {error ? <ErrorNote error={error} /> : undefined}
    </>
  );
}
