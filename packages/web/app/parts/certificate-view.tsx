import { type Package, ReportCode } from "@quorate/core";
import {
  type Certificate,
  type CertificateProvider,
  type CheckedCertificate,
  checkCertificate,
  type PackageRunner,
  parseCertificate,
} from "@quorate/sdk";
import { certificateWording } from "@quorate/sdk/certificate-wording";
import { useQuery } from "@tanstack/react-query";
import { Play } from "lucide-react";
import { lazy, type ReactNode, Suspense, useId, useMemo, useState } from "react";
import { isAddressEqual } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { networkKey, useNames, useSession, useTrustPolicy } from "../connection/index.ts";
import { formatBytes } from "../lib/format.ts";
import { locale } from "../lib/locale.ts";
import { routes } from "../routes.ts";
import { Badge, Button, Card, Disclosure, ErrorNote, Hash, Note, Wait } from "../ui/index.ts";
import { run } from "../workers/run.ts";
import styles from "./certificate-view.module.css";
import { DownloadButton, ResultView } from "./result-view.tsx";
import { verdictWord } from "./verdicts.ts";

const RewardCard = lazy(() => import("./reward-card.tsx"));

const wording = { ...certificateWording, locale };

/** Checks a certificate against the chain. `checkCertificate` makes the whole verdict: this page adds no claim of its own. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const { networks, network: selected } = useSession();
  const given = useMemo(() => readIfItCan(text), [text]);
  const network = networkOf(given, networks.all) ?? selected;
  const { chainId, market, rpc, name } = network;
  const trust = useTrustPolicy(networkKey(network));
  const knownProviders = trust.policy.allow.map(({ provider }) => provider);
  const [runs, setRuns] = useState(0);
  // Texts may be long: each has a number of its own in the cache.
  const id = useId();
  const query = useQuery<CheckedCertificate>({
    queryKey: ["certificate", id, chainId, market, rpc, knownProviders, runs],
    enabled: trust.isLoaded,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    placeholderData: (earlier) => (runs > 0 ? earlier : undefined),
    queryFn: ({ signal }) => {
      const again = runs > 0 && runHere(signal);
      return checkCertificate(given, { accepts: { chainId, market }, knownProviders, rpc, again, wording, signal });
    },
  });
  if (query.error !== null) return <ErrorNote error={query.error} onRetry={() => void query.refetch()} />;
  if (query.data === undefined) return <Wait>Comparing it with the chain of {name}</Wait>;
  const checked = query.data;
  return (
    <>
      <Verdict checked={checked} onRetry={() => void query.refetch()} />
      {checked.verdict === "accepted" ? (
        <Contents checked={checked} isRunning={query.isFetching} onRunAgain={() => setRuns(runs + 1)} />
      ) : undefined}
    </>
  );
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

/** Runs in a worker. A run that this browser cuts short says nothing about the result. */
function runHere(signal: AbortSignal): PackageRunner {
  return async (pkg) => {
    const tried = await run(pkg, signal);
    if (tried.kind !== "out-of-time" && tried.kind !== "stopped") return tried;
    const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
    return { kind: "report", code: ReportCode.WallTime, detail: "It ran out of time.", usage };
  };
}

function Verdict({
  checked,
  onRetry,
}: {
  readonly checked: CheckedCertificate;
  readonly onRetry: () => void;
}): ReactNode {
  const { verdict, sentence, caveats, explanation } = checked;
  const isGood = verdict === "accepted" && caveats.length === 0;
  return (
    <section aria-label="Verdict">
      <Note tone={isGood ? "good" : verdict === "refused" ? "bad" : "warn"}>
        <p>
          <strong>{sentence}</strong>
        </p>
        {verdict === "refused" ? <p>Don't rely on anything that it says.</p> : undefined}
        {explanation.map((words) => (
          <p key={words} className="small">
            {words}
          </p>
        ))}
        {verdict === "unknown" ? (
          <Button isSmall onPress={onRetry}>
            Check again
          </Button>
        ) : undefined}
      </Note>
    </section>
  );
}

/** What an accepted certificate holds. */
function Contents({
  checked,
  isRunning,
  onRunAgain,
}: {
  readonly checked: CheckedCertificate;
  readonly isRunning: boolean;
  readonly onRunAgain: () => void;
}): ReactNode {
  const { certificate, title, facts, program, package: shown, shows, steps, settlement, jobId } = checked;
  if (certificate === undefined || jobId === undefined) return undefined;
  const isWhole = shown !== undefined && shows === "everything";
  const again = steps.find(({ id }) => id === "again");
  return (
    <>
      <Card title="The result">
        <div className="stack">
          {title === undefined ? undefined : (
            <p className={styles.wrap}>
              <span className="soft">{title.label}:</span> <q>{title.text}</q>
            </p>
          )}
          <ResultView bytes={certificate.result} name="result" />
        </div>
      </Card>
      {isWhole && program?.kind === "ready" && program.name === "reward-root" ? (
        <Suspense fallback={undefined}>
          <RewardCard shown={shown} />
        </Suspense>
      ) : undefined}
      <Card title="How it was computed">
        <div className="stack">
          <dl className={styles.facts}>
            {facts.map(({ id, label, text }) => (
              <div key={id}>
                <dt className="soft small">{label}</dt>
                <dd className={styles.wrap}>{text}</dd>
              </div>
            ))}
          </dl>
          {isWhole ? (
            <div className="row">
              <Button kind="primary" isDisabled={isRunning} onPress={onRunAgain}>
                <Play size={16} aria-hidden />
                Run it again here
              </Button>
              {isRunning ? <Wait>Running {shown.manifest.program}</Wait> : undefined}
            </div>
          ) : undefined}
          {again === undefined || isRunning ? undefined : (
            <Note tone={again.state === "passed" ? "good" : "warn"}>
              <p>{again.state === "passed" ? "Same result here." : again.words}</p>
            </Note>
          )}
          {shown === undefined ? undefined : (
            <Files shown={shown} source={program !== undefined && "file" in program ? program.file : undefined} />
          )}
        </div>
      </Card>
      {settlement?.providers === undefined ? undefined : (
        <Card title="Who computed it">
          <ul className="stack-tight" aria-label="Providers">
            {settlement.providers.map((provider) => (
              <Provider key={provider.provider} {...provider} />
            ))}
          </ul>
        </Card>
      )}
      <p className="soft small">
        <a href={routes.job(jobId)}>See this job on the market</a> <Hash value={jobId} label="job id" />
      </p>
    </>
  );
}

/** By its address, since anyone can take any name. */
function Provider({ provider, verdict, isKnown }: CertificateProvider): ReactNode {
  const { name, proof } = useNames()(provider);
  return (
    <li className={styles.wrap}>
      <a href={routes.provider(provider)}>
        <code>{provider}</code>
      </a>{" "}
      {verdictWord(verdict).note}{" "}
      {isKnown ? <Badge tone="good">Trusted by you</Badge> : <Badge>Not on your list</Badge>}
      {proof === "signed" || proof === "claimed" ? (
        <p className="soft small">They call themselves “{name}”.</p>
      ) : undefined}
    </li>
  );
}

function Files({ shown, source }: { readonly shown: Package; readonly source: string | undefined }): ReactNode {
  return (
    <>
      {[...shown.files].map(([name, bytes]) => (
        <div key={name} className="row">
          <DownloadButton bytes={bytes} name={name} />
          <span className="soft small numeric">{formatBytes(bytes.length)}</span>
        </div>
      ))}
      {source === undefined || source.endsWith(".wasm") ? undefined : (
        <Disclosure title={`Read ${source}`}>
          <ResultView bytes={shown.files.get(source) ?? new Uint8Array()} name={source} />
        </Disclosure>
      )}
    </>
  );
}
