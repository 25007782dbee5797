import { Wallet } from "lucide-react";
import { type ReactNode, useState } from "react";
import { type Connector, useConnect, useConnectors, useDisconnect } from "wagmi";
import { fundFromFaucet, isBurner } from "../connection/burner.ts";
import { AddressName, useSession } from "../connection/index.ts";
import { shortHex } from "../lib/format.ts";
import { routes } from "../routes.ts";
import { Button, ButtonLink, Dialog, ErrorNote, Facts, Note, Wait } from "../ui/index.ts";
import styles from "./connect.module.css";

/** Who is connected, and how to change it. */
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
        {account === undefined ? <Choose onDone={() => setOpen(false)} /> : <Connected onDone={() => setOpen(false)} />}
      </Dialog>
    </>
  );
}

function Choose({ onDone }: { readonly onDone: () => void }): ReactNode {
  const { network, isLocal, publicClient } = useSession();
  const connectors = useConnectors();
  const { mutateAsync: connect, error, isPending, variables, reset } = useConnect();
  const [step, setStep] = useState<string>();
  const [failure, setFailure] = useState<unknown>();
  const wallets = connectors.filter((connector) => !isBurner(connector));
  const burner = connectors.find(isBurner);

  const choose = async (connector: Connector): Promise<void> => {
    reset();
    setFailure(undefined);
    try {
      // The money comes first: providers ignore a request from an empty wallet.
      const [address] = isBurner(connector) ? await connector.getAccounts() : [];
      const [token] = network.tokens;
      if (isLocal && address !== undefined && token !== undefined) {
        setStep("Getting test dollars");
        const hasGas = (await publicClient.getBalance({ address })) > 0n;
        if (!hasGas)
          await fundFromFaucet(publicClient, address, token.address, token.decimals).catch(async (thrown: unknown) => {
            // They need its address to fill it themselves.
            await connect({ connector });
            throw thrown;
          });
      }
      await connect({ connector });
      onDone();
    } catch (thrown) {
      setFailure(thrown);
    } finally {
      setStep(undefined);
    }
  };

  return (
    <div className="stack">
      {wallets.length === 0 ? (
        burner === undefined && (
          <Note>
            <p>There's no wallet in this browser. Install one, unlock it, and load this page again.</p>
          </Note>
        )
      ) : (
        <ul className="stack-tight" aria-label="Wallets in this browser">
          {wallets.map((connector) => (
            <li key={connector.uid} className={styles.wallet}>
              {connector.icon === undefined ? (
                <Wallet size={24} aria-hidden />
              ) : (
                <img src={connector.icon.trim()} width={24} height={24} alt="" />
              )}
              <strong>{connector.name}</strong>
              <Button isSmall isDisabled={isPending || step !== undefined} onPress={() => void choose(connector)}>
                Connect {connector.name}
              </Button>
            </li>
          ))}
        </ul>
      )}
      {burner === undefined ? undefined : (
        <Note>
          <p>
            This is a test market. A test wallet comes with 5,000 test dollars. This browser keeps its key, unprotected.
          </p>
          <Button
            kind={wallets.length === 0 ? "primary" : "secondary"}
            isDisabled={isPending || step !== undefined}
            onPress={() => void choose(burner)}
          >
            Use a test wallet
          </Button>
        </Note>
      )}
      {isPending && step === undefined ? (
        <Wait>Waiting for {(variables?.connector as Connector | undefined)?.name ?? "the wallet"} to answer</Wait>
      ) : undefined}
      {step === undefined ? undefined : <Wait>{step}</Wait>}
      {(failure ?? error) ? <ErrorNote error={failure ?? error} /> : undefined}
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
          ["Kind", kindOf(account)],
          ["Network", `${network.name} (chain id ${network.chainId})`],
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

function kindOf({ isBurner: burner, isContract }: { isBurner: boolean; isContract: boolean | undefined }): string {
  if (burner) return "Test wallet of this browser";
  if (isContract === undefined) return "Looking it up";
  return isContract ? "Contract" : "Wallet";
}
