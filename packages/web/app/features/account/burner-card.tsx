import { type ReactNode, useState } from "react";
import { useDisconnect } from "wagmi";
import { BURNER_KEY_SETTING, burnerKey } from "../../connection/burner.ts";
import { writeSetting } from "../../data/settings.ts";
import { Button, Card, CopyButton, ErrorNote, Note } from "../../ui/index.ts";

/** The burner wallet's key: shown, copied, replaced. */
export function BurnerCard(): ReactNode {
  const { mutateAsync: disconnect } = useDisconnect();
  const [key, setKey] = useState<string>();
  const [isSure, setSure] = useState(false);
  const [error, setError] = useState<unknown>();
  const replace = async (): Promise<void> => {
    try {
      await disconnect({});
      await writeSetting(BURNER_KEY_SETTING, undefined);
    } catch (thrown) {
      setError(thrown);
    }
  };
  return (
    <Card isPlain title="Test wallet">
      <div className="stack">
        <p className="soft">This browser stores its key unencrypted. Use it only with test dollars.</p>
        <div className="row">
          <Button
            isSmall
            onPress={() => {
              if (key !== undefined) setKey(undefined);
              else burnerKey().then(setKey, setError);
            }}
          >
            {key === undefined ? "Show the key" : "Hide the key"}
          </Button>
          <Button isSmall onPress={() => setSure(true)}>
            Replace the key
          </Button>
        </div>
        {key === undefined ? undefined : (
          <Note tone="warn">
            <p style={{ overflowWrap: "anywhere" }}>
              <code>{key}</code> <CopyButton text={key} label="Copy the private key" />
            </p>
          </Note>
        )}
        {isSure ? (
          <Note tone="bad">
            <p>
              You'll lose everything the old key owns: tokens, deposits, open jobs and bonds. Withdraw first, or copy
              the key.
            </p>
            <div className="row">
              <Button kind="danger" isSmall onPress={() => void replace()}>
                Delete the old key forever
              </Button>
              <Button isSmall onPress={() => setSure(false)}>
                Keep it
              </Button>
            </div>
          </Note>
        ) : undefined}
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </Card>
  );
}
