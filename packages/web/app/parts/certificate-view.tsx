import { ReportCode, Verdict, visibleText } from "@quorate/core";
import { type Certificate, type CheckedCertificate, checkCertificate, parseCertificate } from "@quorate/sdk";
import type { CertificateProvider } from "@quorate/sdk/certificates";
import type { PackageRunner } from "@quorate/sdk/steps";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useId, useMemo, useState } from "react";
import { type Address, isAddressEqual, sha256 } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { networkKey, useNames, useSession, useTrustPolicy } from "../connection/index.ts";
import { explain } from "../lib/explain.ts";
import { toAppUrl } from "../lib/share.ts";
import { routes } from "../routes.ts";
import { Badge, Button, Disclosure, ErrorNote, Facts, Moment, Note, Wait } from "../ui/index.ts";
import type { Announcement } from "./announcement-form.tsx";
import { needsAction, StatusLines } from "./certificate-status.tsx";
import styles from "./certificate-view.module.css";
import { wording } from "./certificate-wording.ts";
import { PrintButton } from "./print-button.tsx";
import { settingTitle } from "./program-words.ts";
import { summarize } from "./result.ts";
import { Answer, DownloadButton, ResultView } from "./result-view.tsx";
import { LinkCode, MAX_QR_LENGTH } from "./shared-link.tsx";
import { verdictWords } from "./verdicts.ts";

const RewardCard = lazy(() => import("./reward-card.tsx"));
const AnnouncementForm = lazy(() => import("./announcement-form.tsx"));
const OriginNote = lazy(() => import("./origin-note.tsx"));

/** Checks a certificate against the chain. `checkCertificate` makes the whole verdict: this page adds no claim of its own. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const [announced, setAnnounced] = useState<Announcement>({});
  const given = useMemo(() => tryParse(text), [text]);
  return (
    <>
      <CheckedView text={text} given={given} announced={announced} />
      <Suspense>{typeof given === "string" ? undefined : <AnnouncementForm onCheck={setAnnounced} />}</Suspense>
    </>
  );
}

function CheckedView({
  text,
  given,
  announced,
}: {
  readonly text: string;
  readonly given: Certificate | string;
  readonly announced: Announcement;
}): ReactNode {
  const { networks, network: selected } = useSession();
  const network = findNetwork(given, networks.all) ?? selected;
  const { chainId, market, rpc, name } = network;
  const trust = useTrustPolicy(networkKey(network));
  const trusted = trust.policy.allow.map(({ provider }) => provider);
  const founders = (network.foundingProviders ?? []).filter(
    ({ provider }) => !trust.policy.deny.some((blocked) => isAddressEqual(blocked.provider, provider)),
  );
  const knownProviders = [...trusted, ...founders.map(({ provider }) => provider)];
  const [runs, setRuns] = useState(0);
  const [extra, setExtra] = useState({ endpoint: "", tries: 0 });
  const originRpc = (chain: number): readonly string[] => [
    ...(extra.endpoint === "" ? [] : [extra.endpoint]),
    ...networks.all.flatMap((other) => (other.chainId === chain && chain !== chainId ? other.rpc : [])),
  ];
  // The text may be too long for a cache key.
  const id = useId();
  const required = useMemo(() => ({ ...announced, table: announced.table && sha256(announced.table) }), [announced]);
  const query = useQuery<CheckedCertificate>({
    queryKey: ["certificate", id, chainId, market, rpc, knownProviders, runs, extra, required],
    enabled: trust.isLoaded,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    // A verdict must not stay on screen once the reader requires something else.
    placeholderData: (earlier, last) => (runs > 0 && last?.queryKey.at(-1) === required ? earlier : undefined),
    queryFn: ({ signal }) => {
      const again = runs > 0 && runHere(signal);
      const accepts = { ...announced, chainId, market };
      return checkCertificate(given, { accepts, knownProviders, rpc, originRpc, again, wording, signal });
    },
  });
  if (query.error !== null) return <ErrorNote error={query.error} onRetry={() => void query.refetch()} />;
  if (query.data === undefined) return <Wait>Comparing it with the chain of {name}</Wait>;
  const checked = query.data;
  const { verdict, sentence, certificate } = checked;
  const [, part] = /^\S*#\/certificate\/(\S*)$/.exec(text.trim()) ?? [];
  if (certificate === undefined && part !== undefined) {
    return (
      <Note tone="warn">
        <p>This link can't be read. It was probably cut off. Ask the sender for the whole link, or for the file.</p>
        <Disclosure title="Details">{sentence}</Disclosure>
      </Note>
    );
  }
  if (verdict !== "accepted") return <VerdictNote checked={checked} onRetry={() => void query.refetch()} />;
  return (
    <CertificateDocument
      checked={checked}
      networkName={name}
      known={{ trusted, founders }}
      link={part !== undefined && part.length <= MAX_QR_LENGTH ? toAppUrl(routes.certificate(part)) : undefined}
      isRunning={query.isFetching}
      onRunAgain={() => setRuns(runs + 1)}
    >
      {checked.steps.some((step) => step.isOrigin) ? (
        <Suspense>
          <OriginNote
            checked={checked}
            endpoint={extra.endpoint}
            onCheck={(endpoint) => setExtra({ endpoint, tries: extra.tries + 1 })}
          />
        </Suspense>
      ) : undefined}
    </CertificateDocument>
  );
}

/** Returns text that doesn't parse as it is, so that the check can say why. */
function tryParse(text: string): Certificate | string {
  try {
    return parseCertificate(text);
  } catch {
    return text;
  }
}

/** Finds a certificate's network among those of this browser. */
function findNetwork(given: Certificate | string, all: readonly NetworkConfig[]): NetworkConfig | undefined {
  if (typeof given === "string") return undefined;
  const same = all.filter((network) => network.chainId === given.chainId);
  return same.find((network) => isAddressEqual(network.market, given.market)) ?? same[0];
}

/** Runs in a worker. A run that this browser cuts short says nothing about the result. */
function runHere(signal: AbortSignal): PackageRunner {
  return async (pkg) => {
    const { run } = await import("../workers/run.ts");
    const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };

    try {
      const tried = await run(pkg, signal);
      if (tried.kind !== "out-of-time" && tried.kind !== "stopped") return tried;
      return { kind: "report", code: ReportCode.WallTime, detail: "It ran out of time.", usage };
    } catch (error) {
      return { kind: "report", code: ReportCode.HostFailure, detail: explain(error).message, usage };
    }
  };
}

function VerdictNote({
  checked: { verdict, sentence, explanation },
  onRetry,
}: {
  readonly checked: CheckedCertificate;
  readonly onRetry?: () => void;
}): ReactNode {
  return (
    <section aria-label="Verdict">
      <Note tone={verdict === "refused" ? "bad" : "warn"}>
        <p>
          <strong>{sentence}</strong>
        </p>
        {verdict === "refused" ? <p>Don't rely on anything that it says.</p> : undefined}
        {verdict === "unanchored" ? <p className="small">{explanation.join(" ")}</p> : undefined}
        {verdict === "unknown" && onRetry ? (
          <Button isSmall onPress={onRetry}>
            Check again
          </Button>
        ) : undefined}
      </Note>
    </section>
  );
}

/** The providers that a reader knows by address. */
type KnownProviders = {
  readonly trusted: readonly Address[];
  readonly founders: NonNullable<NetworkConfig["foundingProviders"]>;
};

/** An accepted certificate, for screen and paper. */
function CertificateDocument({
  checked,
  networkName,
  known,
  link,
  isRunning,
  onRunAgain,
  children,
}: {
  readonly checked: CheckedCertificate;
  readonly networkName: string;
  readonly known: KnownProviders;
  /** Printed as a QR code. */
  readonly link: string | undefined;
  readonly isRunning: boolean;
  readonly onRunAgain: () => void;
  /** Explains where the data came from. */
  readonly children: ReactNode;
}): ReactNode {
  const { certificate, title, facts, program, package: shown, shows, steps, caveats, settlement, jobId } = checked;
  const summary = useMemo(() => certificate && summarize(program, certificate.result), [program, certificate]);
  if (certificate === undefined || jobId === undefined) return undefined;
  const isWhole = shown !== undefined && shows === "everything";
  const again = steps.find(({ id }) => id === "again");
  const { providers = [], settledAt } = settlement ?? {};
  const signers = providers.filter(({ verdict }) => verdict === Verdict.Aligned);

  const renderRerun = (programName: string): ReactNode => {
    if (isRunning) return <Wait>Running {programName}</Wait>;
    if (again === undefined) return undefined;
    return (
      <Note tone={again.state === "passed" ? "good" : "warn"}>
        {again.state === "passed" ? "Same result here." : again.words}
      </Note>
    );
  };

  return (
    <>
      <article className={styles.document}>
        <div className={styles.paperOnly}>
          {link && <LinkCode text={link} label="QR code of the link" />}
          <p>A printout proves nothing by itself. Check the certificate's link or file in the app.</p>
        </div>
        <header className="row-apart">
          <div>
            <p className={styles.issuer}>Quorate · {networkName}</p>
            <h2>Certificate of a result</h2>
          </div>
          <div className="row">
            <Summary caveats={caveats} />
            <PrintButton isSmall />
          </div>
        </header>
        {/* The sender controls the title and the result, which can imitate a verdict. So the real one comes first. */}
        <p className={caveats.some(needsAction) ? styles.warning : undefined}>{checked.sentence}</p>
        <Section title="Result">
          {title === undefined ? undefined : (
            <p>
              <span className="soft small">{title.label}:</span> <q>{title.text}</q>
            </p>
          )}
          {summary && <Answer summary={summary} />}
          <ResultView bytes={certificate.result} name="result" summary={summary} />
        </Section>
        <Section title="What was checked">
          <StatusLines checked={checked} trusted={known.trusted} origin={children} />
          <p className="soft small">{checked.explanation.at(-1)}</p>
        </Section>
        <Section title="How it was computed">
          <Facts
            rows={[
              ...(settledAt === undefined ? [] : [["Date", <Moment key="date" at={settledAt} />] as const]),
              ...[...facts, ...(checked.ruleFacts ?? [])].flatMap(({ id, label, text }) =>
                id === "settings" && program?.kind === "ready"
                  ? program.args.map((arg) => toSettingRow(program.name, arg))
                  : [[label, text] as const],
              ),
              [
                "Job",
                <a key="job" href={routes.job(jobId)}>
                  {jobId}
                </a>,
              ],
            ]}
          />
          {shown === undefined ? undefined : (
            <div className={styles.screenOnly}>
              <div className="row">
                {isWhole ? (
                  <Button kind="primary" isSmall isDisabled={isRunning} onPress={onRunAgain}>
                    Run it again here
                  </Button>
                ) : undefined}
                {[...shown.files].map(([name, bytes]) => (
                  <DownloadButton key={name} bytes={bytes} name={name} />
                ))}
              </div>
              {renderRerun(shown.manifest.program)}
              {program !== undefined && "file" in program && !program.file.endsWith(".wasm") ? (
                <Disclosure title={`Read ${program.file}`}>
                  <ResultView bytes={shown.files.get(program.file) ?? new Uint8Array()} name={program.file} />
                </Disclosure>
              ) : undefined}
            </div>
          )}
        </Section>
        <Providers title="Signed by" providers={signers} known={known} />
        <Providers
          title="Also on this job"
          providers={providers.filter((each) => !signers.includes(each))}
          known={known}
        />
      </article>
      {isWhole && program?.kind === "ready" && ["reward-root", "holder-rewards"].includes(program.name) ? (
        <Suspense>
          <RewardCard shown={shown} isForHolders={program.name === "holder-rewards"} />
        </Suspense>
      ) : undefined}
    </>
  );
}

function Summary({ caveats }: Pick<CheckedCertificate, "caveats">): ReactNode {
  if (caveats.some(needsAction)) return <Badge tone="warn">Read the notes before you rely on it</Badge>;
  return caveats.length === 0 ? <Badge tone="good">Verified</Badge> : <Badge>Verified, but the data is hidden</Badge>;
}

function toSettingRow(program: string, arg: string): readonly [string, ReactNode] {
  const [name = "", ...value] = arg.split("=");
  return [
    settingTitle(program, name),
    <span key={name} className={styles.setting}>
      {visibleText(value.join("="))}
    </span>,
  ];
}

function Section({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode {
  return (
    <section className={styles.section}>
      <h3>{title}</h3>
      {children}
    </section>
  );
}

/** Each with its whole address, since anyone can take any name. */
function Providers({
  title,
  providers,
  known,
}: {
  readonly title: string;
  readonly providers: readonly CertificateProvider[];
  readonly known: KnownProviders;
}): ReactNode {
  const getName = useNames();
  if (providers.length === 0) return;
  return (
    <Section title={title}>
      <ul className={styles.signers} aria-label={title}>
        {providers.map(({ provider, verdict, isKnown }) => {
          const { name, proof } = getName(provider);
          const founder = known.founders.find((each) => isAddressEqual(each.provider, provider));
          const isTrusted = known.trusted.some((each) => isAddressEqual(each, provider));
          const isSelfNamed = founder === undefined && (proof === "signed" || proof === "claimed");
          return (
            <li key={provider}>
              <a href={routes.provider(provider)}>
                <code>{provider}</code>
              </a>
              <p className="row">
                {founder && <span>{founder.name}, a founding provider</span>}
                {isSelfNamed && <span>Calls itself “{name}”</span>}
                {verdict === Verdict.Aligned ? undefined : <span>{verdictWords[verdict].text}</span>}
                {isTrusted && <Badge tone="good">Trusted by you</Badge>}
                {!isKnown && (
                  <span className={styles.screenOnly}>
                    <Badge>Not on your list</Badge>
                  </span>
                )}
              </p>
            </li>
          );
        })}
      </ul>
    </Section>
  );
}
