import type { DomainOffer } from "@quorate/wire/internal";
import type { ReactNode } from "react";
import { FileTrigger } from "react-aria-components";
import { Amount, useSession } from "../../connection/index.ts";
import { formatDuration } from "../../lib/format.ts";
import { useChainTime } from "../../market/index.ts";
import { Term } from "../../parts/term.tsx";
import { routes } from "../../routes.ts";
import { WalletButtons } from "../../shell/connect.tsx";
import { Button, Countdown, Note, TextField } from "../../ui/index.ts";
import styles from "./questions.module.css";

/** A statement in words, shown as a question. */
export function QuestionText({ children }: { readonly children: string }): ReactNode {
  return <p className={styles.sentence}>Is it true that {children}?</p>;
}

/** The price of an answer, and what happens if none comes. */
export function Price({
  price,
  bond,
  window,
  token,
}: Pick<DomainOffer, "price" | "bond" | "window" | "token">): ReactNode {
  return (
    <div className="stack-tight">
      <p className="row-apart">
        <span>Price</span>
        <Amount value={price} token={token} />
      </p>
      <p className="soft small">
        If no answer comes within {formatDuration(window)} of paying, you get your money back, and the data provider
        loses its <Term of="bond">bond</Term> of <Amount value={bond} token={token} />.
      </p>
    </div>
  );
}

/** Warns of a data provider that isn't in the network's configuration. The person's link may have chosen it. */
export function UnknownProvider({
  providerUrl,
  provider,
}: {
  readonly providerUrl: string;
  readonly provider: string;
}): ReactNode {
  const { network } = useSession();
  if (network.domains.includes(providerUrl)) return;
  return (
    <Note tone="warn">
      <p>
        This app doesn't know the data provider at {providerUrl}. Anyone can run one, under any name and with made-up
        records. Rely on its answer only if you trust the account <code>{provider}</code>.
      </p>
    </Note>
  );
}

/** Warns an asker whose link opens a web app, and not the data provider's own page. */
export function HostWarning({ url }: { readonly url: string }): ReactNode {
  return (
    <Note tone="warn">
      <p>They'll decide in the app at {new URL(url).host}, whose host could read their key and record.</p>
    </Note>
  );
}

/** The same for the person, before they use their key. */
export function OwnKeyWarning(): ReactNode {
  return (
    <Note tone="warn">
      <p>
        Whoever runs {location.host} could read your key and your record. If that may be the asker, paste this page's
        address into an app that you trust, under “I got a request”.
      </p>
    </Note>
  );
}

/** The time left until `at`, in Unix seconds. */
export function Deadline({ at }: { readonly at: number | undefined }): ReactNode {
  const now = useChainTime();
  return <span className="soft small">{at && <Countdown until={at} now={now} over="time's up" />}</span>;
}

/** Asks for a wallet, and says what for; nothing once one is connected on this network. */
export function NeedsWallet({ children }: { readonly children: ReactNode }): ReactNode {
  const { account } = useSession();
  if (account !== undefined) {
    if (!account.isOnWrongNetwork) return;
    return (
      <Note tone="warn">
        <p>Your wallet is on another network. Switch it above, then continue here.</p>
      </Note>
    );
  }
  return (
    <div className="stack-tight">
      <p>{children}</p>
      <WalletButtons />
    </div>
  );
}

/** Says that nobody can ask questions on this network. */
export function NoQueryMarket(): ReactNode {
  const { network } = useSession();
  return (
    <Note tone="warn">
      <p>
        You can't ask questions on {network.name}. Choose another network in <a href={routes.settings}>Settings</a>.
      </p>
    </Note>
  );
}

/** Whether the wallet can sign on this network now. */
export function useCanSign(): boolean {
  const { questions } = useSession();
  return questions?.wallet !== undefined;
}

/** Takes a text by paste or as a file. */
export function TextOrFile(props: {
  readonly label: string;
  readonly hint: ReactNode;
  readonly value: string;
  readonly onChange: (text: string) => void;
  readonly error: string | undefined;
}): ReactNode {
  return (
    <div className="stack-tight">
      <TextField {...props} rows={2} />
      <div className="row">
        <FileTrigger acceptedFileTypes={[".json"]} onSelect={(files) => void files?.[0]?.text().then(props.onChange)}>
          <Button isSmall>Choose a file instead</Button>
        </FileTrigger>
      </div>
    </div>
  );
}
