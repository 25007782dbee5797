import { lazy, type ReactNode, Suspense, useRef, useState } from "react";
import { type Config, type Connector, useConfig, useConnect } from "wagmi";
import type { WalletConnectConfig } from "../../src/config.ts";
import { useSession } from "../connection/index.ts";
import { CopyTextButton } from "../ui/copy-text-button.tsx";
import { Button, ButtonLink, ErrorNote, Wait } from "../ui/index.ts";
import { listBrowserLinks, listPairingLinks, type WalletLink } from "./wallet-links.ts";

const QrCode = lazy(() => import("../ui/qr-code.tsx"));

/** Set while pairing. The link follows once the relay has the proposal. */
export type PairingState = { readonly link?: string } | undefined;

/** The ways to a wallet that isn't in this browser. */
export default function OtherWallets({
  isPhone,
  hasWallet,
  pairing,
  setPairing,
  onDone,
}: {
  readonly isPhone: boolean;
  /** Whether this browser has a wallet of its own. */
  readonly hasWallet: boolean;
  readonly pairing: PairingState;
  readonly setPairing: (pairing: PairingState) => void;
  readonly onDone: (() => void) | undefined;
}): ReactNode {
  const { walletConnect } = useSession().networks;
  const config = useConfig();
  const { mutateAsync: connect } = useConnect();
  const [error, setError] = useState<unknown>();
  /** A canceled attempt runs until it expires, and mustn't disturb a later one. */
  const attempts = useRef(0);

  const pair = async (settings: WalletConnectConfig): Promise<void> => {
    const attempt = ++attempts.current;
    const isCurrent = (): boolean => attempt === attempts.current;
    const onMessage = ({ type, data }: { readonly type: string; readonly data?: unknown }): void => {
      if (type === "display_uri" && isCurrent()) setPairing({ link: String(data) });
    };
    setError(undefined);
    setPairing({});
    let connector: Connector | undefined;
    try {
      connector = await addWalletConnector(config, settings);
      connector.emitter.on("message", onMessage);
      await connect({ connector });
      onDone?.();
    } catch (thrown) {
      if (isCurrent()) setError(thrown);
    } finally {
      connector?.emitter.off("message", onMessage);
      if (isCurrent()) setPairing(undefined);
    }
  };
  const cancel = (): void => {
    attempts.current += 1;
    setPairing(undefined);
  };

  if (pairing !== undefined) return <Pairing link={pairing.link} isPhone={isPhone} onCancel={cancel} />;
  return (
    <>
      {walletConnect === undefined ? undefined : (
        <>
          <Button kind={hasWallet ? "secondary" : "primary"} onPress={() => void pair(walletConnect)}>
            Connect a wallet app
          </Button>
          <p className="soft small">Works with any wallet that supports WalletConnect.</p>
        </>
      )}
      {error === undefined ? undefined : <ErrorNote error={error} />}
      {hasWallet ? undefined : <Elsewhere isPhone={isPhone} isOnlyWay={walletConnect === undefined} />}
    </>
  );
}

/** Loads WalletConnect's connector. wagmi drops the connection of one that isn't in its list when it reconnects. */
async function addWalletConnector(config: Config, settings: WalletConnectConfig): Promise<Connector> {
  const { createWalletConnector } = await import("../connection/remote-connectors.ts");
  const known = config.connectors.find(({ type }) => type === "walletConnect");
  if (known !== undefined) return known;
  const { connectors } = config._internal;
  const added = connectors.setup(createWalletConnector(settings));
  connectors.setState((others) => [...others, added]);
  return added;
}

function Pairing({
  link,
  isPhone,
  onCancel,
}: {
  readonly link: string | undefined;
  readonly isPhone: boolean;
  readonly onCancel: () => void;
}): ReactNode {
  const preparing = <Wait>Contacting WalletConnect</Wait>;

  const renderPairing = (): ReactNode => {
    if (link === undefined) return preparing;

    if (isPhone)
      return (
        <>
          <p>Open your wallet app and approve the connection. Then come back here.</p>
          <WalletLinks links={listPairingLinks(link)} />
          <ButtonLink href={link}>Open another wallet app</ButtonLink>
        </>
      );

    return (
      <Suspense fallback={preparing}>
        <p>Scan this code with your wallet app, and approve the connection there.</p>
        <div style={{ display: "grid", justifyItems: "center" }}>
          <QrCode text={link} label="QR code for your wallet app" />
        </div>
      </Suspense>
    );
  };

  return (
    <>
      {renderPairing()}
      <div className="row-apart">
        {link === undefined ? undefined : (
          <CopyTextButton kind="secondary" text={link} label="Copy the code" done="Copied: paste it in your wallet" />
        )}
        <Button kind="quiet" onPress={onCancel}>
          Cancel
        </Button>
      </div>
    </>
  );
}

/** Takes this page to a browser that has a wallet. */
function Elsewhere({ isPhone, isOnlyWay }: { readonly isPhone: boolean; readonly isOnlyWay: boolean }): ReactNode {
  const page = location.href;

  const renderAdvice = (): ReactNode => {
    if (!isPhone)
      return (
        <p>
          This browser has no wallet. Install a wallet extension and reload, or open this page in a browser that has
          one.
        </p>
      );

    if (isOnlyWay) return <p>This browser has no wallet. Continue in the browser of your wallet app:</p>;

    return <p>Or continue in the browser of your wallet app:</p>;
  };

  return (
    <>
      {renderAdvice()}
      {isPhone ? <WalletLinks links={listBrowserLinks(page)} /> : undefined}
      <CopyTextButton kind="secondary" text={page} label="Copy this page's link" done="Copied: paste it there" />
      {isPhone ? (
        <p className="soft small">
          If nothing opens, paste the link into the browser of your wallet app. If you have none yet, install one first.
        </p>
      ) : undefined}
    </>
  );
}

function WalletLinks({ links }: { readonly links: readonly WalletLink[] }): ReactNode {
  return links.map(({ wallet, href }) => (
    <ButtonLink key={wallet} href={href}>
      Open {wallet}
    </ButtonLink>
  ));
}
