import { endpointName } from "@quorate/core/internal";
import { personLike } from "@quorate/proofs/internal";
import type { AcceptedReceipts } from "@quorate/receipt-check";
import { isHandoverSecret } from "@quorate/wire/internal";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, useMemo, useState } from "react";
import { type Address, isHex } from "viem";
import { useParams } from "wouter";
import { navigate } from "wouter/use-hash-location";
import type { NetworkConfig } from "../../../src/config.ts";
import { networkKey, useSession } from "../../connection/index.ts";
import { knownKeys, knownVerifiers } from "../../connection/verifiers.ts";
import { useSetting } from "../../data/settings.ts";
import { explain } from "../../lib/explain.ts";
import { readShared, toLinkPart } from "../../lib/share.ts";
import { emptyIdentity, isValidIdentity } from "../../parts/identity-fields.tsx";
import { PrintButton } from "../../parts/print-button.tsx";
import { receiveReceipt } from "../../parts/receipt-link.ts";
import { routes } from "../../routes.ts";
import {
  Button,
  ButtonLink,
  Card,
  Disclosure,
  ErrorNote,
  FileDrop,
  Note,
  Page,
  TextField,
  Wait,
} from "../../ui/index.ts";
import { checkInWorker } from "../../workers/check.ts";
import styles from "./check.module.css";
import { Origin, Signals, Steps, Verdict } from "./checked.tsx";
import { findReceiptLink } from "./find-receipt-link.ts";
import { type Terms, TermsForm, Trust } from "./terms-form.tsx";
import { WhoseReceipt } from "./whose.tsx";

/** A receipt, verified in the browser and on chain. */
export default function CheckPage(): ReactNode {
  const { receipt: part } = useParams<{ receipt?: string }>();

  const renderContent = (): ReactNode => {
    if (part === undefined) return <Take />;

    if (isHandoverSecret(part)) return <Fetched key={part} secret={part} />;

    return <Check key={part} part={part} />;
  };

  return (
    <Page
      width="narrow"
      title="Check a certificate or receipt"
      lead="A certificate shows a job's result, and a receipt a question's answer. You don't need a wallet to check them."
    >
      {renderContent()}
    </Page>
  );
}

const CertificateView = lazy(async () => ({
  default: (await import("../../parts/certificate-view.tsx")).CertificateView,
}));
/** In characters. A certificate can include large data. */
const MAX_FILE_LENGTH = 256 * 1024 * 1024;

/** Takes a certificate or a receipt by file or paste. */
function Take(): ReactNode {
  const [text, setText] = useState("");
  const [problem, setProblem] = useState<string>();
  const [certificate, setCertificate] = useState<string>();
  const take = async (given: string): Promise<void> => {
    try {
      const [{ takeLink }, { isCertificateLink }] = await Promise.all([
        import("../../parts/take-link.ts"),
        import("../../parts/certificate-link.ts"),
      ]);
      const link = takeLink(given);
      if (link !== undefined) {
        navigate(link.route.slice(1));
        return;
      }
      // Links to certificates are packed in a way of their own.
      if (isCertificateLink(given)) {
        setCertificate(given);
        return;
      }
      const receipt = findReceiptLink(given);
      if (receipt !== undefined) {
        navigate(routes.receipt(receipt).slice(1));
        return;
      }
      const json = readShared(given, "a receipt or certificate", MAX_FILE_LENGTH);
      // It may be too long for an address.
      if ((json as { readonly type?: unknown } | null)?.type === "quorate-certificate") {
        setCertificate(JSON.stringify(json));
      } else navigate(`/check/${toLinkPart(json)}`);
    } catch (error) {
      setProblem(explain(error).message);
    }
  };
  if (certificate !== undefined) {
    return (
      <>
        <CertificateView text={certificate} />
        <div className="row">
          <Button onPress={() => setCertificate(undefined)}>Check something else</Button>
        </div>
      </>
    );
  }
  return (
    <Card isPlain>
      <div className="stack-wide">
        <FileDrop
          label="Drop the file here"
          button="Choose a file"
          accept={[".json", "application/json"]}
          onFiles={([file]) => {
            if (file !== undefined) void file.text().then(take);
          }}
        />
        <TextField
          label="Or paste it"
          hint="A link, or the text of the file."
          rows={3}
          value={text}
          onChange={(next) => {
            setText(next);
            setProblem(undefined);
          }}
          error={problem}
        />
        <div className="row">
          <Button kind="primary" isDisabled={text.trim() === ""} onPress={() => void take(text)}>
            Check it
          </Button>
        </div>
      </div>
    </Card>
  );
}

/** The timeout for fetching a short link's content from the relays. */
const FETCH_TIMEOUT_MS = 15_000;

/** Fetches a receipt from the relays, and decrypts it with the key in the link. */
function Fetched({ secret }: { readonly secret: string }): ReactNode {
  const { relays, networkKey } = useSession();
  const receipt = useQuery({
    queryKey: ["handed-receipt", networkKey, secret],
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: ({ signal }) =>
      receiveReceipt(secret, relays, { signal: AbortSignal.any([signal, AbortSignal.timeout(FETCH_TIMEOUT_MS)]) }),
  });
  if (receipt.error !== null) return <ErrorNote error={receipt.error} onRetry={() => void receipt.refetch()} />;
  if (receipt.data === undefined) return <Wait>Loading the receipt</Wait>;
  return <Check part={toLinkPart(receipt.data)} />;
}

function Check({ part }: { readonly part: string }): ReactNode {
  const { networks, network: selected } = useSession();
  const given = useMemo(() => {
    try {
      return { json: readShared(part, "a receipt") };
    } catch (error) {
      return { error };
    }
  }, [part]);
  const network = useMemo(
    () => findNetwork(given.json, networks.all) ?? selected,
    [given.json, networks.all, selected],
  );
  if (given.json === undefined) {
    return (
      <ErrorNote error={given.error}>
        <ButtonLink isSmall href={routes.check}>
          Check another one
        </ButtonLink>
      </ErrorNote>
    );
  }
  if (network.queryMarket === undefined) {
    return (
      <Note tone="warn">
        <p>You can't check receipts on {network.name}. Choose another network in Settings.</p>
      </Note>
    );
  }
  return <OnNetwork json={given.json} part={part} network={network} market={network.queryMarket} />;
}

/** Finds a receipt's network among those that this browser knows. */
function findNetwork(json: unknown, all: readonly NetworkConfig[]): NetworkConfig | undefined {
  const { chainId, market } = (json ?? {}) as { readonly chainId?: unknown; readonly market?: unknown };
  return all.find(
    (network) =>
      network.chainId === chainId &&
      typeof market === "string" &&
      network.queryMarket?.toLowerCase() === market.toLowerCase(),
  );
}

function OnNetwork({
  json,
  part,
  network,
  market,
}: {
  readonly json: unknown;
  readonly part: string;
  readonly network: NetworkConfig;
  readonly market: Address;
}): ReactNode {
  const key = networkKey(network);
  const trusted = useSetting<readonly Address[]>(`check/${key}`);
  const [terms, setTerms] = useState<Terms>({ days: "30", papers: emptyIdentity, challenge: "", signature: "" });
  const [testKeys, setTestKeys] = useState(false);
  const providers = trusted.value ?? [];
  const accepts: AcceptedReceipts = {
    chainId: network.chainId,
    market,
    providers,
    verifiers: knownVerifiers(network),
    verificationKeys: knownKeys(network),
    testKeys,
    // The page shows the statement, and whoever reads it decides.
    statement: "anything",
    // `getHeadline` adds the comparison as the reader types, without verifying the proof again.
    person: "anybody",
    maxAgeS: Number(terms.days) * 86_400,
    challenge:
      terms.challenge !== "" && isHex(terms.signature.trim())
        ? { text: terms.challenge, signature: terms.signature.trim() as `0x${string}` }
        : undefined,
  };
  const query = useQuery({
    queryKey: ["check", key, part, providers, terms.days, accepts.challenge, testKeys],
    enabled: trusted.isLoaded,
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    placeholderData: keepPreviousData,
    queryFn: ({ signal }) => checkInWorker(json, { accepts, rpc: network.rpc }, signal),
  });
  const checked = query.data;
  const receipt = checked?.verdict === "refused" ? undefined : checked?.receipt;
  const { data: names, isLoading } = useQuery({
    queryKey: ["romanize"],
    enabled: receipt?.spelling !== undefined,
    queryFn: async () => ({ romanize: (await import("@quorate/proofs/internal/chinese")).romanizeChinese }),
  });
  // Another spelling of the same ID details gives the receipt's number.
  const person = useMemo(() => {
    if (receipt === undefined || isLoading || !isValidIdentity(terms.papers)) return;
    return personLike(terms.papers, receipt, names);
  }, [terms.papers, receipt, names, isLoading]);

  const comparePerson = () => {
    if (receipt?.person === 0n) return "nobody";
    if (person === undefined) return "open";
    if (person === receipt?.person) return "theirs";
    return "another";
  };
  const whose = comparePerson();
  return (
    <>
      {query.error && <ErrorNote error={query.error} onRetry={() => void query.refetch()} />}
      {query.isFetching ? (
        <Wait>Checking the receipt against {network.name}</Wait>
      ) : (
        checked && <Verdict checked={checked} whose={whose} onRetry={() => void query.refetch()} />
      )}
      {checked?.facts.refusal === "RECEIPT_TEST_KEYS" && !testKeys && (
        <div className="row">
          <Button onPress={() => setTestKeys(true)}>Accept test keys for this check</Button>
        </div>
      )}
      {checked && receipt && (
        <>
          <WhoseReceipt papers={terms.papers} onChange={(papers) => setTerms({ ...terms, papers })} whose={whose} />
          <Trust receipt={receipt} trusted={providers} onChange={(next) => void trusted.write(next)} />
          {whose === "another" ? undefined : <Origin checked={checked} receipt={receipt} />}
        </>
      )}
      {checked && (
        <div className={`stack ${styles.screenOnly}`}>
          {checked.receipt && (
            <Disclosure title="More to check">
              <TermsForm terms={terms} onChange={setTerms} receipt={checked.receipt} />
            </Disclosure>
          )}
          <Disclosure title="How it was checked" isOpenAtFirst={checked.verdict === "refused"}>
            <div className="stack-wide">
              <Steps steps={checked.steps} />
              <p className="soft small">
                The check runs in this browser, against {network.name} at {network.rpc.map(endpointName).join(", ")}.
              </p>
              {checked.signals.length === 0 ? undefined : <Signals checked={checked} />}
            </div>
          </Disclosure>
        </div>
      )}
      <p className={styles.paperOnly}>
        A printout proves nothing by itself. Check the receipt's link or file in the app.
      </p>
      <div className={`row ${styles.screenOnly}`}>
        {receipt && <PrintButton />}
        <ButtonLink href={routes.check}>Check something else</ButtonLink>
      </div>
    </>
  );
}
