import { equalBytes, type Package, programFileOf, programHashOf } from "@quorate/core";
import { type Certificate, type CheckedCertificate, checkCertificate, parseCertificate } from "@quorate/sdk";
import { useQuery } from "@tanstack/react-query";
import { Play } from "lucide-react";
import { lazy, type ReactNode, Suspense, useId, useMemo } from "react";
import { isAddressEqual } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { isLocalChain } from "../../src/config.ts";
import { AddressName, useSession } from "../connection/index.ts";
import { formatBytes, formatDay } from "../lib/format.ts";
import { routes } from "../routes.ts";
import { Button, Card, Disclosure, ErrorNote, Hash, Note, Wait } from "../ui/index.ts";
import { run } from "../workers/run.ts";
import { DownloadButton, ResultView } from "./ResultView.tsx";
import { verdictWord } from "./verdicts.ts";

const RewardCard = lazy(() => import("./RewardCard.tsx"));

/** Checks a certificate against the chain, and shows what it holds. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const { networks, network: selected } = useSession();
  const given = useMemo(() => readIfItCan(text), [text]);
  const { chainId, market, rpc, name } = networkOf(given, networks.all) ?? selected;
  // Texts may be long: each has a number of its own in the cache.
  const id = useId();
  const query = useQuery({
    queryKey: ["certificate", id, chainId, market, rpc],
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: ({ signal }) => checkCertificate(given, { accepts: { chainId, market }, rpc, signal }),
  });
  if (query.error !== null) return <ErrorNote error={query.error} onRetry={() => void query.refetch()} />;
  if (query.data === undefined) return <Wait>Comparing it with the chain of {name}</Wait>;
  return <Checked checked={query.data} onRetry={() => void query.refetch()} />;
}

/** The certificate; its text where it is none, for the check to say why. */
function readIfItCan(text: string): Certificate | string {
  try {
    return parseCertificate(text);
  } catch {
    return text;
  }
}

/** The network that a certificate is of, among those of this browser. */
function networkOf(given: Certificate | string, all: readonly NetworkConfig[]): NetworkConfig | undefined {
  if (typeof given === "string") return undefined;
  const same = all.filter((network) => network.chainId === given.chainId);
  return same.find((network) => isAddressEqual(network.market, given.market)) ?? same[0];
}

/** Steps that say the same of every accepted certificate. */
const ROUTINE: readonly CheckedCertificate["steps"][number]["id"][] = ["here", "chain"];
const lines = (steps: CheckedCertificate["steps"]): ReactNode => steps.map(({ id, words }) => <p key={id}>{words}</p>);

const tones = { accepted: "good", refused: "bad", unknown: "warn", unanchored: "warn" } as const;

/** The SDK's sentence is for programmers, and English in every language. */
function agreedWords({ agreeing, seats, settledAt }: NonNullable<CheckedCertificate["settlement"]>): string {
  return settledAt === undefined
    ? `${agreeing} of ${seats} companies agreed on this result.`
    : `${agreeing} of ${seats} companies agreed on this result (${formatDay(settledAt)}).`;
}

function Checked({
  checked,
  onRetry,
}: {
  readonly checked: CheckedCertificate;
  readonly onRetry: () => void;
}): ReactNode {
  const { verdict, sentence, steps, certificate, jobId, settlement, package: shown, shows } = checked;
  const isAccepted = verdict === "accepted";
  return (
    <>
      <Note tone={tones[verdict]}>
        <p>
          <strong>{isAccepted && settlement !== undefined ? agreedWords(settlement) : sentence}</strong>
        </p>
        {verdict === "refused" ? (
          <p>Don't rely on anything that it says.</p>
        ) : isAccepted ? (
          <>
            {settlement?.isFinal === false ? (
              <p>This is very recent. Check again in half an hour to be sure.</p>
            ) : undefined}
            {settlement?.confirmed === false && !isLocalChain(certificate?.chainId ?? 0) ? (
              <p>Only one node says that the companies agreed on it. To be sure, add a second node in the settings.</p>
            ) : undefined}
            {lines(steps.filter(({ id }) => !ROUTINE.includes(id)))}
            <Disclosure title="How it was checked">{lines(steps.filter(({ id }) => ROUTINE.includes(id)))}</Disclosure>
          </>
        ) : (
          lines(steps)
        )}
        {verdict === "unknown" ? (
          <Button isSmall onPress={onRetry}>
            Check again
          </Button>
        ) : undefined}
      </Note>
      {certificate === undefined || verdict === "refused" ? undefined : (
        <Card title="The result">
          <ResultView bytes={certificate.result} name="result" />
        </Card>
      )}
      {shown === undefined || certificate === undefined || verdict === "refused" ? undefined : (
        <ProgramCard shown={shown} result={shows === "everything" ? certificate.result : undefined} />
      )}
      {isAccepted && settlement?.providers !== undefined ? (
        <Card title="Who computed it">
          <div className="stack">
            <ul className="stack-tight" aria-label="Companies">
              {settlement.providers.map(({ provider, verdict: own }) => (
                <li key={provider}>
                  <AddressName address={provider} /> {verdictWord(own).note}
                </li>
              ))}
            </ul>
            <p className="soft">
              This doesn't prove that the data is true, or that these companies are independent of each other.
            </p>
          </div>
        </Card>
      ) : undefined}
      {jobId === undefined || verdict === "refused" ? undefined : (
        <p className="soft small">
          <a href={routes.job(jobId)}>See this job on the market</a> <Hash value={jobId} label="job id" />
        </p>
      )}
    </>
  );
}

/** What is shown of program and data. */
function ProgramCard({
  shown,
  result,
}: {
  readonly shown: Package;
  /** Where nothing is missing to run it again. */
  readonly result: Uint8Array | undefined;
}): ReactNode {
  const { args } = shown.manifest;
  const program = programFileOf(shown);
  const hash = programHashOf(shown);
  const { data: ready } = useQuery({
    queryKey: ["program", hash, args],
    queryFn: async () => {
      const { numberFromElsewhere, programOfHash } = await import("@quorate/programs");
      const program = programOfHash(hash);
      return program === undefined ? null : { ...program, elsewhere: numberFromElsewhere(program, args) };
    },
  });
  return (
    <>
      {ready?.name === "reward-root" && result !== undefined ? (
        <Suspense fallback={undefined}>
          <RewardCard shown={shown} />
        </Suspense>
      ) : undefined}
      <Card title="How it was computed">
        <div className="stack">
          {ready ? (
            <>
              <p>
                <strong>
                  {ready.title} {ready.version}
                </strong>
              </p>
              <p>{ready.about}</p>
            </>
          ) : undefined}
          {ready?.elsewhere === undefined ? undefined : (
            <Note tone="warn">
              <p>
                The number that decided is said to be from “{ready.elsewhere}”. Look it up, and whether that was
                announced before the list was closed.
              </p>
            </Note>
          )}
          {result === undefined ? (
            <p>This is the exact program the job ran. Its data stays secret, so it can't be run again.</p>
          ) : (
            <RunAgain shown={shown} result={result} />
          )}
          {args.length === 0 ? undefined : (
            <p>
              Its options: <code>{args.join(" ")}</code>
            </p>
          )}
          {[...shown.files].map(([name, bytes]) => (
            <div key={name} className="row">
              <DownloadButton bytes={bytes} name={name} />
              <span className="soft small numeric">{formatBytes(bytes.length)}</span>
            </div>
          ))}
          {/\.(js|py)$/.test(program) ? (
            <Disclosure title={`Read ${program}`}>
              <p className="soft small">
                SHA-256 <Hash value={`0x${hash}`} label="hash of the program" />
              </p>
              <ResultView bytes={shown.files.get(program) ?? new Uint8Array()} name={program} />
            </Disclosure>
          ) : undefined}
        </div>
      </Card>
    </>
  );
}

/** Another run of program and data, in this browser. */
function RunAgain({ shown, result }: { readonly shown: Package; readonly result: Uint8Array }): ReactNode {
  const id = useId();
  const again = useQuery({
    queryKey: ["run again", id],
    enabled: false,
    gcTime: 0,
    retry: false,
    queryFn: ({ signal }) => run(shown, signal),
  });
  return (
    <>
      <p>This is exactly the program and data the job ran. Run them here, and compare.</p>
      <div className="row">
        <Button kind="primary" isDisabled={again.isFetching} onPress={() => void again.refetch()}>
          <Play size={16} aria-hidden />
          Run it again here
        </Button>
        {again.isFetching ? <Wait>Running {shown.manifest.program}</Wait> : undefined}
      </div>
      {again.error === null ? undefined : <ErrorNote error={again.error} />}
      {again.data === undefined || again.isFetching ? undefined : again.data.kind === "ok" ? (
        equalBytes(again.data.output, result) ? (
          <Note tone="good">
            <p>Same result here.</p>
          </Note>
        ) : (
          <Note tone="bad">
            <p>A different result here. Don't rely on this certificate.</p>
          </Note>
        )
      ) : (
        <Note tone="warn">
          <p>This browser couldn't finish the run, which says nothing about the result.</p>
        </Note>
      )}
    </>
  );
}
