import { Wallet } from "lucide-react";
import { type ReactNode, useState } from "react";
import { type Connector, useConnect, useConnectors, useDisconnect } from "wagmi";
import { fundFromFaucet, isBurner } from "../connection/burner.ts";
import { AddressName, useSession } from "../connection/index.ts";
import { shortHex } from "../lib/format.ts";
import { useTask } from "../lib/use-task.ts";
import { routes } from "../routes.ts";
import { Button, ButtonLink, Dialog, ErrorNote, Facts, Note, Wait } from "../ui/index.ts";

/** The wallet button and its dialog. */
export function Connect({ kind = "secondary" }: { readonly kind?: "primary" | "secondary" }): ReactNode {
  const { account } = useSession();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button kind={account === undefined ? kind : "secondary"} isSmall onPress={() => setOpen(true)}>
        <Wallet size={16} aria-hidden />
        {account === undefined ? "Connect a wallet" : account.isBurner ? "Test wallet" : shortHex(account.address)}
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

/** One button for each wallet in this browser, and one for a test wallet. A single press connects. */
export function WalletButtons({ onDone }: { readonly onDone?: () => void }): ReactNode {
  const { network, isLocal, publicClient } = useSession();
  const connectors = useConnectors();
  const { mutateAsync: connect } = useConnect();
  const [step, setStep] = useState<string>();
  const { run, isBusy, error } = useTask();
  const wallets = connectors.filter((connector) => !isBurner(connector));
  const burner = connectors.find(isBurner);

  const choose = (connector: Connector): void =>
    void run(async () => {
      setStep(isBurner(connector) ? "Getting test dollars" : `Waiting for ${connector.name} to answer`);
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
      {connectors.length === 0 ? (
        <Note>
          <p>There's no wallet in this browser. Install one, unlock it, and load this page again.</p>
        </Note>
      ) : undefined}
      {wallets.map((connector) => (
        <Button key={connector.uid} kind="primary" isDisabled={isBusy} onPress={() => choose(connector)}>
          {connector.icon === undefined ? undefined : <img src={connector.icon.trim()} width={20} height={20} alt="" />}
          Connect {connector.name}
        </Button>
      ))}
      {burner === undefined ? undefined : (
        <>
          <Button
            kind={wallets.length === 0 ? "primary" : "secondary"}
            isDisabled={isBusy}
            onPress={() => choose(burner)}
          >
            Use a test wallet
          </Button>
          <p className="soft small">It comes with 5,000 test dollars. This browser keeps its key, unprotected.</p>
        </>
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
