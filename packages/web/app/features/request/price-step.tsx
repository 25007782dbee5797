import type { JobWishes } from "@quorate/sdk";
import { estimateCost, resolveRunTerms } from "@quorate/sdk/jobs";
import type { ReactNode } from "react";
import { Amount, useBalances, useSession } from "../../connection/index.ts";
import { amountText, count, formatDuration } from "../../lib/format.ts";
import { TokenChoice } from "../../parts/token-choice.tsx";
import { Card, Disclosure, Note, TextField } from "../../ui/index.ts";
import { Advanced } from "./advanced.tsx";
import { CompaniesCard } from "./companies/companies-card.tsx";
import { useCompanies } from "./companies/use-companies.ts";
import { LONGEST_NAME, nameOfJob, type Plan, type RequestDraft } from "./draft.ts";
import { KeysChoice } from "./keys-choice.tsx";
import styles from "./request.module.css";
import { SecondRoundChoice } from "./second-round-choice.tsx";
import { needsPurse } from "./tasks/paying.ts";
import { inToken, type ReadTerms, type TermsContext } from "./terms.ts";
import type { StoredDraft } from "./use-draft.ts";

/** Tasks and their jobs. */
type Many = { readonly count: number; readonly jobs: number; readonly plan: Plan | undefined };

/** Second step: one price, and who may compute. */
export function PriceStep({
  stored,
  many,
  terms,
  context,
  hasRun,
  children,
}: {
  readonly stored: StoredDraft;

  /** Unless the program runs once. */
  readonly many: Many | undefined;
  readonly terms: ReadTerms;
  readonly context: TermsContext;
  readonly hasRun: boolean;
  /** What sends it. */
  readonly children: ReactNode;
}): ReactNode {
  const { draft, change } = stored;
  const { wishes } = terms;
  const advanced = (
    <Advanced
      key={context.token}
      terms={terms}
      context={context}
      typed={draft.terms}
      onChange={(changed) => change({ terms: { ...draft.terms, ...changed } })}
    >
      {many === undefined ? (
        <KeysChoice derivedKeys={draft.derivedKeys} onDerivedKeys={(derivedKeys) => change({ derivedKeys })} />
      ) : undefined}
    </Advanced>
  );
  return (
    <div className="stack-wide">
      <TokenChoice
        label="Pay with"
        token={context.token}
        onChange={(token) => change({ terms: inToken(draft.terms, token) })}
      />
      {wishes === undefined ? (
        <Card title="The price">
          <p className="soft">Fill in what's marked below to see the price.</p>
        </Card>
      ) : (
        <PriceCard wishes={wishes} context={context} many={many} draft={draft} />
      )}
      {terms.warnings.map((words) => (
        <Note key={words} tone="warn">
          <p>{words}</p>
        </Note>
      ))}
      {wishes === undefined ? undefined : (
        <CompaniesCard
          context={context}
          wishes={wishes}
          chosen={many === undefined ? draft.companies : undefined}
          onChange={many === undefined ? (companies) => change({ companies }) : undefined}
        />
      )}
      {wishes === undefined || many !== undefined ? undefined : (
        <SecondRoundChoice stored={stored} context={context} wishes={wishes} />
      )}
      <Card>
        <div className="stack">
          <TextField
            label="Name of the job"
            hint="Only you see it."
            placeholder={nameOfJob(stored)}
            value={draft.label}
            onChange={(label) => change({ label: label.slice(0, LONGEST_NAME) })}
          />
          <Disclosure title="Who sees what">
            <ul className="stack-tight">
              <li>Your program and data leave this browser encrypted. Only the providers you choose can read them.</li>
              <li>Everybody can see the price, who takes part, and whether they agreed.</li>
              <li>The result comes back encrypted, and only this browser can open it.</li>
              {hasRun ? undefined : <li>You haven't finished a trial run here. You pay even if it fails.</li>}
            </ul>
          </Disclosure>
          {advanced}
        </div>
      </Card>
      {children}
    </div>
  );
}

function PriceCard({
  wishes,
  context,
  many,
  draft: { companies, secondPanel },
}: {
  readonly wishes: JobWishes;
  readonly context: TermsContext;
  readonly many: Many | undefined;
  readonly draft: RequestDraft;
}): ReactNode {
  const { account, isLocal } = useSession();
  const { balances } = useBalances(account?.address, context.token);
  const jobs = many?.jobs ?? 1;
  const { seats = 0, quorum = 0 } = wishes;
  const { likelyCost, maxCost: most } = estimateCost(context.asking, { options: wishes, jobs });
  const { panel } = useCompanies(context.supply, wishes, companies);
  const cost = many === undefined ? panel?.cost : undefined;
  const likely = cost?.total ?? likelyCost;
  const plain = (amount: bigint): string => amountText(amount, context.decimals);
  // What is in the market already is the owner's alone.
  const free = account !== undefined && needsPurse(account, jobs) ? 0n : (balances?.jobs.free ?? 0n);
  const owned = free + (balances?.wallet ?? 0n);
  const run = resolveRunTerms({ options: wishes, secondPanel });
  const isShort = balances !== undefined && most > owned;
  return (
    <Card>
      <div className="stack">
        <h2>{seats} providers check each other</h2>
        <p className={styles.price}>
          At most{" "}
          <strong>
            <Amount value={cost?.escrow ?? most} token={context.token} />
          </strong>
          {likely === undefined ? undefined : (
            <>
              , usually <Amount value={likely} token={context.token} />
            </>
          )}
        </p>
        {cost === undefined ? undefined : (
          <p>
            The usual price is {cost.seats.map(plain).join(" + ")}
            {cost.standby === 0n ? "" : `, ${plain(cost.standby)} for standing by`}, and a settlement fee of{" "}
            {plain(cost.settlementFee)}.
          </p>
        )}
        {many === undefined && run.secondPanel ? (
          <p>
            If a second round is needed, both together cost at most{" "}
            <Amount value={run.maxTotal} token={context.token} />.
          </p>
        ) : undefined}
        <p className="soft">
          {quorum} of them must agree, or there's no result. The contract holds your money until then, and you get back
          what they don't earn.{isLocal ? " This market has test dollars, which are worth nothing." : ""}
        </p>
        {many === undefined ? undefined : (
          <p className="soft">
            That's for {count(many.count, "run")}, in {count(many.jobs, "job")}
            {many.plan === undefined ? "" : ` of about ${formatDuration(many.plan.seconds)} each`}.
          </p>
        )}
        {isShort ? (
          <Note tone="warn">
            <p>
              You have <Amount value={owned} token={context.token} />. Providers won't answer unless you can pay{" "}
              <Amount value={most} token={context.token} />, the most they may charge.
            </p>
          </Note>
        ) : undefined}
      </div>
    </Card>
  );
}
