import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import type { Hex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { useDisconnect } from "wagmi";
import { onChange } from "../../data/db.ts";
import { BURNER_SETTING, burnerKey, deleteBurner, listOtherBurners, switchBurner } from "../../data/test-wallets.ts";
import { Button, Card, CopyButton, ErrorNote, Hash, Note } from "../../ui/index.ts";

/** The burner wallet's key: shown, copied, replaced. */
export function BurnerCard(): ReactNode {
  const { mutateAsync: disconnect } = useDisconnect();
  const [key, setKey] = useState<string>();
  const [isSure, setSure] = useState(false);
  const [error, setError] = useState<unknown>();
  const replace = async (): Promise<void> => {
    try {
      await disconnect({});
      await deleteBurner();
    } catch (thrown) {
      setError(thrown);
    }
  };
  return (
    <Card isPlain title="Test wallet">
      <div className="stack">
        <p className="soft">Its key is in this browser and in your backups. Use it only with test dollars.</p>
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
        <OtherWallets onError={setError} />
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </Card>
  );
}

function OtherWallets({ onError }: { readonly onError: (error: unknown) => void }): ReactNode {
  const { data: keys = [], refetch } = useQuery({
    queryKey: ["test wallets"],
    queryFn: listOtherBurners,
    networkMode: "always",
    gcTime: 0,
  });
  useEffect(() => onChange(({ key }) => void (key.startsWith(BURNER_SETTING) && refetch())), [refetch]);
  if (keys.length === 0) return undefined;

  // Every client on the page has the current key.
  const choose = (key: Hex): void => void switchBurner(key).then(() => location.reload(), onError);
  return (
    <>
      <p>This browser has other test wallets too. You can switch back at any time.</p>
      {keys.map((key) => (
        <div className="row" key={key}>
          <Hash value={privateKeyToAddress(key)} label="address" />
          <Button isSmall onPress={() => choose(key)}>
            Switch to this wallet
          </Button>
        </div>
      ))}
    </>
  );
}
