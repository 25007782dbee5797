import { endpointName } from "@quorate/core/internal";
import type { ReactNode } from "react";
import { useSwitchChain } from "wagmi";
import { useProfiles, useSession } from "../connection/index.ts";
import { count } from "../lib/format.ts";
import { useHub, useMarket } from "../market/index.ts";
import { routes } from "../routes.ts";
import { Button, ButtonLink, ErrorDetails, Moment, Note, Progress } from "../ui/index.ts";

/** Banners above every page: an unreachable chain, a wallet on the wrong network, and sync progress. */
export function Notices(): ReactNode {
  return (
    <>
      <ChainNotice />
      <RelayNotice />
      <WalletNotice />
      <ReadingNotice />
      <IndexNotice />
    </>
  );
}

function ChainNotice(): ReactNode {
  const { problem } = useMarket("problem");
  const { restart } = useHub();
  const { network, isLocal } = useSession();
  if (problem === undefined) return;
  if (problem.code === "STORAGE_UNAVAILABLE") {
    return (
      <Note>
        <p>
          <strong>This browser doesn't let the app store anything.</strong> You can still check certificates and
          receipts. For everything else, open the app in its own tab over HTTPS, and allow storage or free some space.
        </p>
      </Note>
    );
  }
  if (problem.code === "CHAIN_RESET") {
    return (
      <Note tone="warn">
        <p>
          <strong>The chain was restarted.</strong> {network.name} isn't the chain this browser knows
          {isLocal ? ". A local chain forgets everything when it restarts" : ""}. You can start over with the new one
          and keep the keys of your jobs and questions.
        </p>
        <Button isSmall onPress={() => void restart()}>
          Start over with the new chain
        </Button>
      </Note>
    );
  }
  return (
    <Note tone="bad">
      <p>
        <strong>Can't reach the chain</strong> since <Moment at={Math.floor(problem.since / 1000)} />. What you see may
        be out of date. The app keeps trying.
      </p>
      {navigator.onLine ? (
        <>
          <a className="small" href={routes.settings}>
            Use another endpoint
          </a>
          <ErrorDetails
            code={problem.code}
            message={`${network.rpc.map(endpointName).join(", ")}: ${problem.message}`}
          />
        </>
      ) : (
        <p>You're offline. Check your connection.</p>
      )}
    </Note>
  );
}

/** Appears only if all relays are down, since one is enough. */
function RelayNotice(): ReactNode {
  const { network } = useSession();
  const { error } = useProfiles();
  if (!error || network.relays.length === 0) return;
  return (
    <Note tone="warn">
      <p>
        <strong>Can't reach any provider right now.</strong> New jobs and results have to wait. Your money isn't
        affected, and jobs that run go on. The app keeps trying.
      </p>
      <p className="soft small">
        Relays: {network.relays.join(", ")}. <a href={routes.settings}>Use another relay</a>
      </p>
    </Note>
  );
}

function WalletNotice(): ReactNode {
  const { account, network } = useSession();
  const { mutate: switchChain, isPending, error } = useSwitchChain();
  if (account === undefined || !account.isOnWrongNetwork) return;
  return (
    <Note tone="warn">
      <p>
        <strong>Your wallet is on another network.</strong> Switch {account.wallet} to {network.name} (chain ID{" "}
        {network.chainId}) to sign anything here.
        {error === null ? "" : " The wallet didn't switch. Do it in the wallet itself."}
      </p>
      <Button isSmall isDisabled={isPending} onPress={() => switchChain({ chainId: network.chainId })}>
        {isPending ? "Waiting for the wallet" : `Switch to ${network.name}`}
      </Button>
    </Note>
  );
}

/** Progress of loading older history from an index, or why the index isn't used. */
function IndexNotice(): ReactNode {
  const { index, head, since } = useMarket("index", "head", "since");
  const { network } = useSession();
  if (index === undefined) return;
  if (index.kind === "used") {
    const { step, done, of } = index.progress;
    return (
      <Progress
        label={
          step === "reading"
            ? `Reading older history from the index at ${index.host}`
            : `Checking the older history of ${index.host} against the chain`
        }
        value={done}
        max={of}
        note={`${count(done, "block")} of ${of}`}
      />
    );
  }
  const blocks = head === undefined || since === undefined ? network.firstVisitBlocks : head.number - since;
  return (
    <Note tone="warn">
      <p>
        <strong>The index for older history isn't used.</strong> {index.message} You see what the chain itself says: the
        newest {count(blocks, "block")}, and all that follows.
      </p>
      <p className="soft small">
        {index.host} <code>{index.code}</code>
      </p>
      <ButtonLink isSmall href={routes.settings}>
        Use another index, or none
      </ButtonLink>
    </Note>
  );
}

/** Fewer blocks than this sync too quickly to need a notice. */
const MIN_BLOCKS_FOR_NOTICE = 200;

function ReadingNotice(): ReactNode {
  const { head, cursor, since, isCurrent, problem } = useMarket("head", "cursor", "since", "isCurrent", "problem");
  if (isCurrent || problem !== undefined || head === undefined || head.number - cursor < MIN_BLOCKS_FOR_NOTICE) return;
  const from = since ?? 0;
  return (
    <Progress
      label="Reading the history of the market from the chain"
      value={Math.max(cursor - from, 0)}
      max={Math.max(head.number - from, 1)}
      note={`block ${Math.max(cursor, from)} of ${head.number}`}
    />
  );
}
