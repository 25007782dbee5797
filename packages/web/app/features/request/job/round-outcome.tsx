import type { AttemptOutcome, RunAttempt } from "@quorate/sdk/internal/jobs";
import type { ReactNode } from "react";
import { type Address, isAddressEqual } from "viem";
import { AddressName, type Trust, useNames } from "../../../connection/index.ts";
import { shortHex } from "../../../lib/format.ts";
import { useTask } from "../../../lib/use-task.ts";
import { Badge, Button, ErrorNote, Note } from "../../../ui/index.ts";

/** How a settled job of a run ended. */
export type End = NonNullable<RunAttempt["end"]>;

// A browser isn't the providers' pinned engine, so these say what was seen, and don't call anybody a liar.
const outcomeWords: Readonly<Partial<Record<AttemptOutcome, string>>> = {
  wrong:
    "The providers agreed on an answer that differs from your own run in this browser. It isn't shown, and it can't be certified. The contract has paid them.",
  inconclusive: "Too few providers gave the same answer in time.",
  reported: "The providers reported that they couldn't run your program.",
};

/** Why a job has no result, and who contradicted the local run. */
export function RoundOutcome({ end, trust }: { readonly end: End; readonly trust: Trust }): ReactNode {
  return (
    <div className="stack">
      <Note tone={end.outcome === "wrong" ? "bad" : "warn"}>
        <p>{outcomeWords[end.outcome]}</p>
      </Note>
      <Dissenters providers={end.dishonest} trust={trust} />
    </div>
  );
}

/** Providers whose answer differs from the local run, each with a button that blocks it. */
export function Dissenters({
  providers,
  trust,
}: {
  readonly providers: readonly Address[];
  readonly trust: Trust;
}): ReactNode {
  const getName = useNames();
  const { error, run } = useTask();
  if (providers.length === 0) return;
  return (
    <div className="stack-tight">
      <p>
        These providers gave an answer that differs from your own run. If you block one, it gets no more jobs from you.
      </p>
      <ul className="stack-tight" aria-label="Providers with a different answer">
        {providers.map((provider) => (
          <li key={provider} className="row">
            <AddressName address={provider} />
            {trust.policy.deny.some((entry) => isAddressEqual(entry.provider, provider)) ? (
              <Badge tone="bad">Blocked</Badge>
            ) : (
              <Button
                isSmall
                onPress={() => void run(() => trust.deny(provider, "Its answer differed from my own run"))}
              >
                {`Block ${getName(provider).name ?? shortHex(provider)}`}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {error ? <ErrorNote error={error} /> : undefined}
    </div>
  );
}
