import { isQuorateError } from "@quorate/core";
import { type ReactNode, useEffect, useState } from "react";
import type { Hex } from "viem";
import { unlockSecret, useRequester, useSecret, useSession } from "../../../connection/index.ts";
import { useTask } from "../../../lib/use-task.ts";
import { SharedSignatures } from "../../../parts/shared-signatures.tsx";
import { routes } from "../../../routes.ts";
import { Button, ButtonLink, ErrorNote, Note, Wait } from "../../../ui/index.ts";

/** A settled job whose keys aren't in this browser. The requester's wallet may be able to derive them. */
export function FindKeys({
  jobId,
  requester,
}: {
  readonly jobId: Hex;
  readonly requester: Hex | undefined;
}): ReactNode {
  const { account } = useSession();
  const isMine = account !== undefined && account.address.toLowerCase() === requester?.toLowerCase();

  const renderRecovery = (): ReactNode => {
    if (!isMine) return undefined;
    if (account.isContract === true) return <Backup />;
    return <Derive jobId={jobId} />;
  };

  return (
    <Note>
      <p>Only whoever requested this job can read the result. This browser doesn't have the keys.</p>
      {renderRecovery()}
    </Note>
  );
}

function Derive({ jobId }: { readonly jobId: Hex }): ReactNode {
  const { jobs, account } = useSession();
  const secret = useSecret();
  const requester = useRequester();
  const asking = useTask();
  const [missing, setMissing] = useState<unknown>();
  const error = asking.error ?? missing;

  useEffect(() => {
    if (secret === undefined) return;
    let isHere = true;
    // Whatever needs the keys finds them; the page hears of the record from the key store.
    requester.resume(jobId).catch((thrown: unknown) => {
      if (isHere) setMissing(thrown);
    });
    return () => {
      isHere = false;
    };
  }, [secret, requester, jobId]);

  const ask = (): Promise<void> => {
    setMissing(undefined);
    return asking.run(async () => {
      await unlockSecret(jobs);
    });
  };

  if (account?.signsPrivately === false) {
    return (
      <>
        <Backup />
        <SharedSignatures />
      </>
    );
  }
  if (isQuorateError(error, "JOB_UNKNOWN")) {
    return (
      <>
        <p>Your wallet can't restore this job's keys: they were random.</p>
        <Backup />
      </>
    );
  }

  const renderAction = (): ReactNode => {
    if (asking.isBusy) return <Wait>Waiting for your wallet to sign the same message twice</Wait>;

    if (secret !== undefined && error === undefined) return <Wait>Looking for the job's keys</Wait>;

    return (
      <Button isSmall isDisabled={!account?.signsPrivately || jobs.wallet === undefined} onPress={() => void ask()}>
        Open it with my wallet
      </Button>
    );
  };

  return (
    <>
      <p>
        If you let your wallet open it in other browsers, you can read it here. You sign the same message twice, for
        free.
      </p>
      {error === undefined ? undefined : <ErrorNote error={error} />}
      {renderAction()}
    </>
  );
}

function Backup(): ReactNode {
  return (
    <>
      <p>Open it in the browser that requested it, or bring its keys here in a file.</p>
      <ButtonLink isSmall href={routes.keys("restore")}>
        Bring keys from a file
      </ButtonLink>
    </>
  );
}
