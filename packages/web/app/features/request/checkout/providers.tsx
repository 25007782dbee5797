import { type ReactNode, useState } from "react";
import { markChosen, useTrust } from "../../../connection/index.ts";
import { count, formatAmount } from "../../../lib/format.ts";
import { locale } from "../../../lib/locale.ts";
import { useTask } from "../../../lib/use-task.ts";
import { type Candidate, hasProvider } from "../../../parts/supply.ts";
import { Button, Checkbox, ErrorNote, Note } from "../../../ui/index.ts";
import type { Quote } from "../terms/quote.ts";
import type { Terms } from "../terms/use-terms.ts";
import { describeNeed } from "../terms/warnings.ts";
import type { StoredDraft } from "../use-draft.ts";
import { ProviderRow } from "./provider-row.tsx";

/** The providers that would run the job, and the list to change them. */
export function Providers({
  stored: { draft, change },
  terms: { candidates, selection, context },
  quote: { options, panel, reserve },
}: {
  readonly stored: StoredDraft;
  readonly terms: Terms;
  readonly quote: Quote;
}): ReactNode {
  const trust = useTrust();
  const { run, error } = useTask();
  const [wantsList, setWantsList] = useState(false);
  const { seats, token } = options;
  const { agreed } = selection;
  const isShort = panel.length < seats;
  // A batch has no selection of its own, so changes go to the trust list.
  const isBatch = draft.each !== undefined;
  const isOwnChoice = !isBatch && draft.companies !== undefined;
  const toggle = ({ provider, name }: Candidate, isOn: boolean): void => {
    setWantsList(true);
    const entries = [{ provider, organization: name }];
    const others = agreed.filter((entry) => !hasProvider(entries, entry));
    if (isBatch) void run(() => (isOn ? trust.allow(provider, name) : trust.forget(provider)));
    else change({ companies: markChosen(isOn ? [...others, ...entries] : others) });
  };
  const remember = async (isOn: boolean): Promise<void> => {
    if (isOn) return await trust.allowAll(agreed);

    // They stay chosen for this job.
    const at = Date.now();
    change({ companies: markChosen(agreed, at) });
    for (const { provider } of agreed) await trust.forget(provider, at);
  };
  const explain = ({ needs, isOverLimit }: Candidate): string | undefined => {
    if (isOverLimit) return "It asks more than your trust settings allow.";
    return needs?.length
      ? `It needs other settings. ${needs.map((need) => describeNeed(need, context)).join(", ")}.`
      : needs && "It won't take the job with these settings.";
  };
  const describeRole = (role: Quote["panel"][number]["role"], { provider }: Candidate): string | undefined => {
    if (role !== "spare") return role === "shadow" ? "Doesn't vote" : undefined;
    // The panel lists a spare with its standby fee.
    const price = candidates.find((candidate) => candidate.provider === provider)?.price;
    return price === undefined ? "Spare" : `Spare: ${formatAmount(price, context)} if it steps in`;
  };
  return (
    <div className="stack-tight">
      <div className="row-apart">
        <h3>Providers</h3>
        {isShort ? undefined : (
          <Button kind="quiet" isSmall aria-expanded={wantsList} onPress={() => setWantsList(!wantsList)}>
            {wantsList ? "Done" : "Change"}
          </Button>
        )}
      </div>
      {wantsList || isShort ? (
        <>
          <p className="soft small">
            {isBatch
              ? "These jobs go by your trust list, so changes here apply to later jobs too."
              : "Choose providers that wouldn't help each other cheat. The cheapest of them run the job."}
          </p>
          <ul className="stack-tight" aria-label="Providers that are online">
            {candidates.map((candidate) => (
              <ProviderRow
                key={candidate.provider}
                {...candidate}
                token={token}
                note={explain(candidate)}
                isSelected={hasProvider(agreed, candidate)}
                onChange={(isOn) => toggle(candidate, isOn)}
              />
            ))}
          </ul>
          {isOwnChoice && agreed.length >= seats ? (
            <Checkbox
              isSelected={agreed.every((entry) => hasProvider(trust.policy.allow, entry))}
              onChange={(isOn) => void run(() => remember(isOn))}
            >
              Trust them with my next jobs too
            </Checkbox>
          ) : undefined}
          {isOwnChoice ? (
            <Button kind="quiet" isSmall onPress={() => change({ companies: undefined })}>
              Reset the selection
            </Button>
          ) : undefined}
        </>
      ) : (
        <>
          <ul className="stack-tight" aria-label="Selected providers">
            {panel.map(({ role, ...candidate }) => (
              <ProviderRow key={candidate.provider} {...candidate} token={token} note={describeRole(role, candidate)} />
            ))}
          </ul>
          {reserve.length === 0 ? undefined : (
            <p className="soft small">Next in line if one is unavailable: {listNames(reserve)}.</p>
          )}
        </>
      )}
      <Checkbox
        isSelected={options.welcomeNewcomers === true}
        onChange={(welcomeNewcomers) => change({ terms: { ...draft.terms, welcomeNewcomers } })}
      >
        Welcome newcomers.{" "}
        <span className="soft">
          Up to two can read your program, data and result, but can't decide it. You pay for one more provider.
        </span>
      </Checkbox>
      {candidates.length >= seats ? undefined : (
        <Note tone="warn">
          {candidates.length === 0 ? (
            <p>No provider online can run this for {context.symbol}.</p>
          ) : (
            <p>Only {count(candidates.length, "provider")} can run this right now. Others may join later.</p>
          )}
        </Note>
      )}
      {error === undefined ? undefined : <ErrorNote error={error} />}
    </div>
  );
}

/** Joins names as the reader's language does. */
export function listNames(providers: readonly { readonly name: string }[]): string {
  return new Intl.ListFormat(locale).format(providers.map(({ name }) => name));
}
