import type { Hex } from "@quorate/core";
import type { SubjectClient } from "@quorate/sdk/queries";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useSession } from "../../connection/index.ts";
import { type SubjectDomain, useSubject } from "../../connection/subject.ts";
import { Button, Card, ErrorNote, Wait } from "../../ui/index.ts";
import { NeedsWallet, useCanSign } from "./parts.tsx";

/** Derives the visitor's key for a data provider from their wallet, then renders its children. */
export function Unlock({
  domain,
  dataset,
  title,
  label,
  words,
  wallet,
  actions,
  children,
}: {
  readonly domain: SubjectDomain;
  /** Default: the provider's only one. */
  readonly dataset?: Hex;
  readonly title: string;
  /** Of the button. */
  readonly label: string;
  /** What the key is needed for. */
  readonly words: ReactNode;
  /** Which wallet to connect. */
  readonly wallet: string;
  /** Beside the button. */
  readonly actions?: ReactNode;
  readonly children: (subject: SubjectClient) => ReactNode;
}): ReactNode {
  const { account } = useSession();
  const { subject, unlock } = useSubject(domain, dataset);
  const canSign = useCanSign();
  const unlocking = useMutation({ mutationFn: unlock });
  if (subject !== undefined) return children(subject);
  return (
    <Card title={title}>
      <div className="stack">
        <p>{words}</p>
        <NeedsWallet>{wallet}</NeedsWallet>
        {account === undefined ? undefined : (
          <div className="row">
            <Button kind="primary" isDisabled={!canSign || unlocking.isPending} onPress={() => unlocking.mutate()}>
              {label}
            </Button>
            {actions}
            {unlocking.isPending ? <Wait>Confirm twice in {account.wallet}</Wait> : undefined}
          </div>
        )}
        {unlocking.error === null ? undefined : <ErrorNote error={unlocking.error} />}
      </div>
    </Card>
  );
}
