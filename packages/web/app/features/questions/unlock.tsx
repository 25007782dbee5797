import type { Hex } from "@quorate/core/internal";
import type { SubjectClient } from "@quorate/sdk/queries";
import { useMutation } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useSession } from "../../connection/index.ts";
import { type SubjectDomain, useSubject } from "../../connection/subject.ts";
import { Button, Card, ErrorNote, Wait } from "../../ui/index.ts";
import { NeedsWallet, useCanSign } from "./parts.tsx";

const RecoveryForm = lazy(() => import("./keys/recovery-form.tsx"));

/** Gets the visitor's key for a data provider from their recovery key or their wallet, then renders its children. */
export function Unlock({
  domain,
  dataset,
  title,
  label,
  words,
  wallet,
  actions,
  canEnroll = false,
  prefersKey = false,
  children,
}: {
  readonly domain: SubjectDomain;
  /** Default: the provider's only one. */
  readonly dataset?: Hex;
  readonly title: string;
  /** The button's label. */
  readonly label: string;
  /** What the key is needed for. */
  readonly words: ReactNode;
  /** Which wallet to connect. */
  readonly wallet: string;
  /** Beside the button. */
  readonly actions?: ReactNode;
  /** Whether the children take a code, so that a new recovery key is of use. */
  readonly canEnroll?: boolean;
  /** Starts with the recovery key unless a wallet is connected, for visitors who probably have none. */
  readonly prefersKey?: boolean;
  readonly children: (subject: SubjectClient) => ReactNode;
}): ReactNode {
  const { account } = useSession();
  const person = useSubject(domain, dataset);
  const { subject, recoveryKey, isLoaded, unlock } = person;
  const canDerive = useCanSign() && account?.signsPrivately === true;
  const [wantsForm, setWantsForm] = useState<boolean>();
  const unlocking = useMutation({ mutationFn: (key: string | undefined) => unlock(key) });
  if (subject !== undefined) return children(subject);

  const hasKey = recoveryKey !== undefined;
  const needsKey = isLoaded && !hasKey && account?.signsPrivately === false;
  const isBusy = !isLoaded || unlocking.isPending;
  const isSigning = unlocking.isPending && unlocking.variables === undefined;
  const startsWithForm = prefersKey && isLoaded && !hasKey && account === undefined;
  if (needsKey || (wantsForm ?? startsWithForm)) {
    return (
      <Card title={title}>
        <div className="stack">
          <p>{words}</p>
          <Suspense>
            <RecoveryForm label={label} canCreate={canEnroll && !hasKey} person={person}>
              {needsKey ? (
                actions
              ) : (
                <Button kind="quiet" onPress={() => setWantsForm(false)}>
                  {startsWithForm ? "Use my wallet instead" : "Back"}
                </Button>
              )}
            </RecoveryForm>
          </Suspense>
        </div>
      </Card>
    );
  }

  return (
    <Card title={title}>
      <div className="stack">
        <p>{words}</p>
        {hasKey ? <p className="soft">This browser has your recovery key.</p> : <NeedsWallet>{wallet}</NeedsWallet>}
        {canDerive && !hasKey ? <p className="soft">Your wallet signs twice, for free.</p> : undefined}
        {account === undefined && !hasKey ? undefined : (
          <div className="row">
            <Button
              kind="primary"
              isDisabled={isBusy || !(hasKey || canDerive)}
              onPress={() => unlocking.mutate(recoveryKey)}
            >
              {label}
            </Button>
            {actions}
            {isSigning && account ? <Wait>Confirm twice in {account.wallet}</Wait> : undefined}
          </div>
        )}
        {unlocking.error === null ? undefined : <ErrorNote error={unlocking.error} />}
        <div className="row">
          <Button isSmall onPress={() => setWantsForm(true)}>
            {hasKey ? "Use another recovery key" : "Use a recovery key instead"}
          </Button>
          {hasKey && canDerive ? (
            <Button isSmall isDisabled={isBusy} onPress={() => unlocking.mutate(undefined)}>
              Use my wallet instead
            </Button>
          ) : undefined}
        </div>
      </div>
    </Card>
  );
}
