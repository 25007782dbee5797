import type { Address } from "@quorate/core/internal";
import { JOB_LIMITS, type JobOptions } from "@quorate/sdk/internal/jobs";
import type { ReactNode } from "react";
import { Amount, useToken } from "../../../connection/index.ts";
import { formatAmount, formatDuration, wholeNumber } from "../../../lib/format.ts";
import { Term } from "../../../parts/term.tsx";
import { Checkbox, Table, TextField } from "../../../ui/index.ts";
import { type DraftTerms, getJobName, MAX_NAME_LENGTH } from "../draft.ts";
import { describeEndings } from "../terms/endings.ts";
import type { TermsContext } from "../terms/read-terms.ts";
import type { Terms } from "../terms/use-terms.ts";
import { KeysChoice } from "./keys-choice.tsx";
import type { Order } from "./order.ts";
import { TwoFirstChoice } from "./second-round-choice.tsx";

/** The fields under Advanced. */
export default function AdvancedOptions({
  order: { stored, batch },
  terms,
}: {
  readonly order: Order;
  readonly terms: Terms;
}): ReactNode {
  const { draft, change } = stored;
  const typed = draft.terms;
  const onChange = (changed: Partial<DraftTerms>): void => change({ terms: { ...typed, ...changed } });
  const { fields, problems, context } = terms;
  const { symbol } = context;
  const field = (
    name: keyof typeof fields,
  ): { value: string; error: string | undefined; onChange: (v: string) => void } => ({
    value: fields[name] ?? "",
    error: problems[name],
    onChange: (value) => onChange({ [name]: value }),
  });
  return (
    <div className="stack-wide">
      <TextField
        label="Name of the job"
        hint="Providers don't see it. It's the suggested title of a certificate."
        placeholder={getJobName(stored)}
        value={draft.label}
        onChange={(label) => change({ label: label.slice(0, MAX_NAME_LENGTH) })}
      />
      <TwoFirstChoice stored={stored} terms={terms} />
      <section className="stack">
        <h3>Providers</h3>
        <div className="grid-2">
          <TextField
            label="Maximum price per provider"
            unit={symbol}
            inputMode="decimal"
            hint={<AskingHint context={context} />}
            {...field("priceCeiling")}
          />
          <TextField
            label="Providers"
            inputMode="numeric"
            hint={
              <>
                From {JOB_LIMITS.seats.min} to {JOB_LIMITS.seats.max}. Each computes on its own, and has a{" "}
                <Term of="seat">seat</Term> in this job.
              </>
            }
            {...field("seats")}
          />
          <TextField
            label="How many must agree"
            inputMode="numeric"
            hint={
              <>
                The <Term of="quorum">quorum</Term>. More than half, so two answers can't both win. More is safer, but
                you may get no result.
              </>
            }
            {...field("quorum")}
          />
          <TextField
            label="Bond per provider"
            unit={symbol}
            inputMode="decimal"
            hint={
              <>
                A provider loses its <Term of="bond">bond</Term> if it's late. If it's outvoted, the bond is{" "}
                <Term of="quarantine">put on hold</Term>.
              </>
            }
            {...field("bond")}
          />
          <TextField
            label="Spare providers"
            inputMode="numeric"
            hint={
              <>
                A <Term of="spare">spare</Term> takes over if another provider is late or declines. It can read your
                data too.
              </>
            }
            {...field("spares")}
          />
          <TextField
            label="Non-voting providers"
            inputMode="numeric"
            hint={
              <>
                A <Term of="shadow">non-voting provider</Term> is paid to compute, but its answer doesn't count. That's
                how a provider on <Term of="probation">probation</Term> earns back trust.
              </>
            }
            {...field("shadows")}
          />
        </div>
        <Checkbox
          isSelected={typed.acceptProbation === true}
          onChange={(acceptProbation) => onChange({ acceptProbation })}
        >
          Allow providers on probation.{" "}
          <span className="soft">They recently gave an answer that most others contradicted.</span>
        </Checkbox>
        {batch === undefined ? (
          <Checkbox isSelected={draft.reviewOffers === true} onChange={(reviewOffers) => change({ reviewOffers })}>
            Show me the offers before I pay.
          </Checkbox>
        ) : undefined}
      </section>
      <section className="stack">
        <h3>Time</h3>
        <div className="grid-2">
          <TextField
            label="Time for offers"
            unit="s"
            inputMode="numeric"
            hint={
              <InWords seconds={fields.offerWindow}>until providers have made their offers, and you've paid.</InWords>
            }
            {...field("offerWindow")}
          />
          <TextField
            label="Time to compute"
            unit="s"
            inputMode="numeric"
            hint={<InWords seconds={fields.commitWindow}>until each has locked in its answer.</InWords>}
            {...field("commitWindow")}
          />
          <TextField
            label="Time to reveal answers"
            unit="s"
            inputMode="numeric"
            hint={<InWords seconds={fields.revealWindow}>to show them. It ends early once all have.</InWords>}
            {...field("revealWindow")}
          />
        </div>
        <Checkbox
          isSelected={terms.options?.setVotes ?? typed.setVotes === true}
          onChange={(setVotes) => onChange({ setVotes })}
        >
          Let them lock in their answers together.{" "}
          <span className="soft">It saves transactions. If they can't, each does it on its own.</span>
        </Checkbox>
      </section>
      <section className="stack">
        <h3>Fees</h3>
        <div className="grid-2">
          <TextField
            label="Settlement fee"
            unit={symbol}
            inputMode="decimal"
            hint={
              <>
                For whoever <Term of="settle">finishes the job</Term> on the chain, so everybody gets paid.
              </>
            }
            {...field("carrierFee")}
          />
          <TextField
            label="No-result fee"
            unit="% of the price"
            inputMode="decimal"
            hint="For a provider that did its work, though there's no result in the end."
            {...field("calloutPercent")}
          />
          <TextField
            label="Standby fee"
            unit="% of the price"
            inputMode="decimal"
            hint="For a spare provider that wasn't needed."
            {...field("standbyPercent")}
          />
        </div>
      </section>
      {terms.options === undefined ? undefined : <Endings options={terms.options} token={context.token} />}
      <section className="stack-tight">
        <h3>Who sees what</h3>
        <p className="soft">
          Your program, data and result travel encrypted. Anyone can see the price, who took part, and whether they
          agreed.
        </p>
      </section>
      {batch === undefined ? (
        <KeysChoice derivedKeys={draft.derivedKeys} onDerivedKeys={(derivedKeys) => change({ derivedKeys })} />
      ) : undefined}
    </div>
  );
}

function AskingHint({ context }: { readonly context: TermsContext }): ReactNode {
  const unit = useToken(context.token);
  const asking = context.quoted ?? context.asking;
  const [lowest] = asking;
  const highest = asking.at(-1);
  if (lowest === undefined || highest === undefined) {
    return "No provider online has published a price. Enter what the work is worth to you.";
  }
  const [from, to] = [lowest, highest].map((price) => formatAmount(price, unit));
  const hint = `Published prices range from ${from} to ${to}. You pay what providers offer, never more than this.`;
  return unit.isConfigured ? hint : `${hint} Nobody has checked this token's name and unit.`;
}

function InWords({
  seconds,
  children,
}: {
  readonly seconds: string | undefined;
  readonly children: ReactNode;
}): ReactNode {
  const value = wholeNumber(seconds ?? "");
  return (
    <>
      {Number.isFinite(value) && value > 0 ? `${formatDuration(value)} ` : ""}
      {children}
    </>
  );
}

function Endings({ options, token }: { readonly options: JobOptions; readonly token: Address }): ReactNode {
  return (
    <section className="stack">
      <h3>How it can end</h3>
      <p className="soft small">
        The rules of the contract, with every provider at the maximum price. What they don't earn returns to your
        balance.
      </p>
      <Table
        label="How the job can end, and what that costs"
        rows={describeEndings(options)}
        keyOf={({ title }) => title}
        columns={[
          {
            title: "Ending",
            cell: ({ title, note }) => (
              <>
                <strong>{title}</strong>
                <div className="soft small">{note}</div>
              </>
            ),
          },
          { title: "To providers", isNumber: true, cell: ({ paid }) => <Amount value={paid} token={token} /> },
          {
            title: "Settlement",
            isNumber: true,
            cell: ({ settlementFee }) => <Amount value={settlementFee} token={token} />,
          },
          { title: "Back to you", isNumber: true, cell: ({ refunded }) => <Amount value={refunded} token={token} /> },
          { title: "Bonds", cell: ({ bonds }) => bonds },
        ]}
      />
    </section>
  );
}
