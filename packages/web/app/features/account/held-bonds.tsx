import { claimQuarantine } from "@quorate/sdk/internal/actions";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { Amount, useSession } from "../../connection/index.ts";
import { useTask } from "../../lib/use-task.ts";
import { spending } from "../../market/index.ts";
import { useHeldBonds } from "../../parts/use-held-bonds.ts";
import { routes } from "../../routes.ts";
import { Button, Card, ErrorNote, Wait } from "../../ui/index.ts";

/** Bonds that wrong answers put on hold. They can be claimed once the probation ends. */
export function HeldBonds({ token, provider }: { readonly token: Address; readonly provider: Address }): ReactNode {
  const { jobs } = useSession();
  const { data = [], refetch } = useHeldBonds(provider, token);
  const { isBusy, error, run } = useTask();
  if (data.length === 0) return;
  const claim = async (number: number): Promise<void> => {
    await spending(`quarantine-${provider}-${number}`, () => claimQuarantine(jobs, { provider, token, number }));
    await refetch();
  };
  return (
    <Card title="Bonds on hold" aside={<a href={routes.provider(provider)}>Your track record</a>}>
      <div className="stack-tight">
        {data.map(({ number, amount, state }) => (
          <div key={number} className="row-apart">
            <Amount value={amount} token={token} />
            {state === "returnable" ? (
              <Button isSmall isDisabled={isBusy || !jobs.wallet} onPress={() => void run(() => claim(number))}>
                Take it back
              </Button>
            ) : (
              <span className="soft">On hold until your probation ends</span>
            )}
          </div>
        ))}
        {isBusy ? <Wait>Waiting for your wallet, then for the chain</Wait> : undefined}
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </Card>
  );
}
