import { useQuery } from "@tanstack/react-query";
import { Wallet } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { type Connector, useConnect, useConnectors, useDisconnect } from "wagmi";
import { fundFromFaucet, isBurner } from "../connection/burner.ts";
import { AddressName, useSession } from "../connection/index.ts";
import { shortHex } from "../lib/format.ts";
import { useTask } from "../lib/use-task.ts";
import { routes } from "../routes.ts";
import { Button, ButtonLink, Dialog, ErrorNote, Facts, Note, Wait } from "../ui/index.ts";
import type { PairingState } from "./other-wallets.tsx";

const OtherWallets = lazy(() => import("./other-wallets.tsx"));

/** The wallet button and its dialog. */
export function Connect({ kind = "secondary" }: { readonly kind?: "primary" | "secondary" }): ReactNode {
  const { account } = useSession();
  const [isOpen, setOpen] = useState(false);

  const getLabel = () => {
    if (account === undefined) return "Connect a wallet";
    if (account.isBurner) return "Test wallet";
    return shortHex(account.address);
  };

  return (
    <>
      <Button kind={account === undefined ? kind : "secondary"} isSmall onPress={() => setOpen(true)}>
        <Wallet size={16} aria-hidden />
        {getLabel()}
      </Button>
      <Dialog
        title={account === undefined ? "Connect a wallet" : "Your wallet"}
        isOpen={isOpen}
        onClose={() => setOpen(false)}
      >
        {account === undefined ? (
          <WalletButtons onDone={() => setOpen(false)} />
        ) : (
          <Connected onDone={() => setOpen(false)} />
        )}
      </Dialog>
    </>
  );
}

/** The wallets in this browser: a Safe around the page, those that announce themselves, or else `window.ethereum`. */
function useBrowserWallets(): readonly Connector[] {
  const connectors = useConnectors();
  const safe = connectors.find(({ type }) => type === "safe");
  const { data: isInSafe } = useQuery({
    queryKey: ["safe", safe?.uid],
    queryFn: async () => (await safe?.getProvider()) !== undefined,
    enabled: safe !== undefined,
    retry: false,
  });
  const announced = connectors.filter(({ type, id }) => type === "injected" && id !== "injected");
  const plain = announced.length === 0 && "ethereum" in window ? connectors.filter(({ id }) => id === "injected") : [];
  return [...(safe && isInSafe ? [safe] : []), ...announced, ...plain];
}

/** One button for each wallet in this browser and for a test wallet, and the ways to other wallets. */
export function WalletButtons({
  onDone,
  isCompact = false,
}: {
  readonly onDone?: () => void;
  /** Leaves out the links to wallet apps if there is a test wallet. */
  readonly isCompact?: boolean;
}): ReactNode {
  const { network, networks, isLocal, publicClient } = useSession();
  const connectors = useConnectors();
  const { mutateAsync: connect } = useConnect();
  const [step, setStep] = useState<string>();
  const [pairing, setPairing] = useState<PairingState>();
  const { run, isBusy, error } = useTask();
  const wallets = useBrowserWallets();
  const burner = connectors.find(isBurner);
  const isPhone = matchMedia("(pointer: coarse)").matches;
  // A local market's test wallet is all that its desktop visitors need.
  const hasWallet = wallets.length > 0 || (burner !== undefined && (isCompact || !isPhone));

  const choose = (connector: Connector): void =>
    void run(async () => {
      setStep(isBurner(connector) ? "Getting test dollars" : "Waiting for your wallet to answer");
      // The money comes first: providers ignore a request from an empty wallet.
      const [address] = isBurner(connector) ? await connector.getAccounts() : [];
      const [token] = network.tokens;
      if (isLocal && address && token && (await publicClient.getBalance({ address })) === 0n) {
        await fundFromFaucet(publicClient, address, token.address, token.decimals).catch(async (thrown: unknown) => {
          // They need its address to fill it themselves.
          await connect({ connector });
          throw thrown;
        });
      }
      await connect({ connector });
      onDone?.();
    });

  return (
    <div className="stack-tight">
      {(pairing ? [] : wallets).map((connector) => (
        <Button key={connector.uid} kind="primary" isDisabled={isBusy} onPress={() => choose(connector)}>
          {connector.icon === undefined ? undefined : <img src={connector.icon.trim()} width={20} height={20} alt="" />}
          {connector.id === "injected" ? "Connect this browser's wallet" : `Connect ${connector.name}`}
        </Button>
      ))}
      {burner === undefined || pairing ? undefined : (
        <>
          <Button
            kind={wallets.length === 0 ? "primary" : "secondary"}
            isDisabled={isBusy}
            onPress={() => choose(burner)}
          >
            Use a test wallet
          </Button>
          <p className="soft small">It comes with 5,000 test dollars. Only this browser has its key.</p>
        </>
      )}
      {hasWallet && networks.walletConnect === undefined ? undefined : (
        <Suspense fallback={<Wait>Looking for wallets</Wait>}>
          <OtherWallets
            isPhone={isPhone}
            hasWallet={hasWallet}
            pairing={pairing}
            setPairing={setPairing}
            onDone={onDone}
          />
        </Suspense>
      )}
      {isBusy ? <Wait>{step}</Wait> : undefined}
      {error === undefined ? undefined : <ErrorNote error={error} />}
    </div>
  );
}

function Connected({ onDone }: { readonly onDone: () => void }): ReactNode {
  const { account, network } = useSession();
  const { mutate: disconnect } = useDisconnect();
  if (account === undefined) return;
  return (
    <div className="stack">
      <Facts
        rows={[
          ["Account", <AddressName key="a" address={account.address} isLinked={false} />],
          ["Wallet", account.wallet],
          ["Kind", describeKind(account)],
          ["Network", `${network.name} (chain ID ${network.chainId})`],
        ]}
      />
      {account.isContract ? (
        <Note>
          <p>This account is a contract, so jobs are announced on the chain, and payments take one more transaction.</p>
        </Note>
      ) : undefined}
      <div className="row">
        <ButtonLink isSmall href={routes.account}>
          Money and keys
        </ButtonLink>
        <Button
          isSmall
          onPress={() => {
            disconnect({});
            onDone();
          }}
        >
          Disconnect
        </Button>
      </div>
    </div>
  );
}

function describeKind({
  isBurner: burner,
  isContract,
}: {
  isBurner: boolean;
  isContract: boolean | undefined;
}): string {
  if (burner) return "Test wallet of this browser";
  if (isContract === undefined) return "Looking it up";
  return isContract ? "Contract" : "Wallet";
}
