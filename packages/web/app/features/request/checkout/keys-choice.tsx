import type { ReactNode } from "react";
import { unlockSecret, useSecret, useSession } from "../../../connection/index.ts";
import { useTask } from "../../../lib/use-task.ts";
import { Button, Checkbox, ErrorNote, Note, Wait } from "../../../ui/index.ts";

/** Where the keys of the job come from. */
export function KeysChoice({
  derivedKeys,
  onDerivedKeys,
}: {
  readonly derivedKeys: boolean;
  readonly onDerivedKeys: (derived: boolean) => void;
}): ReactNode {
  const { jobs, account } = useSession();
  const secret = useSecret();
  const asking = useTask();
  const unlock = (): Promise<void> =>
    asking.run(async () => {
      try {
        await unlockSecret(jobs);
      } catch (thrown) {
        onDerivedKeys(false);
        throw thrown;
      }
    });
  const isRandomOnly = account?.signsPrivately === false;

  const renderSigning = (): ReactNode => {
    if (!derivedKeys || isRandomOnly) return undefined;
    if (secret !== undefined)
      return (
        <Note tone="good">
          <p>Your wallet can open this job in any browser.</p>
        </Note>
      );

    if (asking.isBusy) return <Wait>Waiting for your wallet to sign the same message twice</Wait>;

    return (
      <div>
        <Button isDisabled={!account?.signsPrivately} onPress={() => void unlock()}>
          Sign now
        </Button>
      </div>
    );
  };

  return (
    <div className="stack">
      <h3>Who can open the result</h3>
      <p className="soft">This browser keeps the keys of the job. If you lose them, you lose the result.</p>
      {isRandomOnly ? (
        <Note>
          <p>Others may see what your wallet signs, so the keys are random. Save a copy of them on the account page.</p>
        </Note>
      ) : (
        <Checkbox isSelected={derivedKeys} onChange={onDerivedKeys}>
          Let my wallet open it in other browsers too.{" "}
          <span className="soft">
            You sign the same message twice, for free. Never sign it on another site, which could then read your jobs.
            Leave this off if you ever signed it over WalletConnect.
          </span>
        </Checkbox>
      )}
      {renderSigning()}
      {asking.error === undefined ? undefined : <ErrorNote error={asking.error} />}
    </div>
  );
}
