import { ReportCode, Verdict, visibleText } from "@quorate/core";
import { programOfHash } from "@quorate/programs";
import {
  type Certificate,
  type CertificateProvider,
  type CheckedCertificate,
  checkCertificate,
  type PackageRunner,
  parseCertificate,
} from "@quorate/sdk";
import { type CertificateWording, certificateWording } from "@quorate/sdk/certificate-wording";
import { useQuery } from "@tanstack/react-query";
import { Printer } from "lucide-react";
import { lazy, type ReactNode, Suspense, useId, useMemo, useState } from "react";
import { isAddressEqual } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { networkKey, useNames, useSession, useTrustPolicy } from "../connection/index.ts";
import { locale } from "../lib/locale.ts";
import { toAppUrl } from "../lib/share.ts";
import { routes } from "../routes.ts";
import { Badge, Button, Disclosure, ErrorNote, Facts, Moment, Note, Wait } from "../ui/index.ts";
import type { Announcement } from "./announcement-form.tsx";
import styles from "./certificate-view.module.css";
import { settingTitle } from "./program-words.ts";
import { summarize } from "./result.ts";
import { Answer, DownloadButton, ResultView } from "./result-view.tsx";
import { LinkCode, MAX_QR_LENGTH } from "./shared-link.tsx";
import { verdictWords } from "./verdicts.ts";

const RewardCard = lazy(() => import("./reward-card.tsx"));
const AnnouncementForm = lazy(() => import("./announcement-form.tsx"));
const OriginNote = lazy(() => import("./origin-note.tsx"));

const wording: CertificateWording = {
  ...certificateWording,
  locale,
  // The SDK's catalog has the English titles.
  readyProgram: ({ sha256, title, version }) => `${programOfHash(sha256)?.title ?? title} ${version}`,
};

/** Checks a certificate against the chain. `checkCertificate` makes the whole verdict: this page adds no claim of its own. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const [announced, setAnnounced] = useState<Announcement>({});
  const given = useMemo(() => tryParse(text), [text]);
  return (
    <>
      <Suspense>{typeof given === "string" ? undefined : <AnnouncementForm onCheck={setAnnounced} />}</Suspense>
      <CheckedView text={text} given={given} announced={announced} />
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
  const knownProviders = trust.policy.allow.map(({ provider }) => provider);
  const [runs, setRuns] = useState(0);
  const [extra, setExtra] = useState({ endpoint: "", tries: 0 });
  const originRpc = (chain: number): readonly string[] => [
    ...(extra.endpoint === "" ? [] : [extra.endpoint]),
    ...networks.all.flatMap((other) => (other.chainId === chain && chain !== chainId ? other.rpc : [])),
  ];
  // The text may be too long for a cache key.
  const id = useId();
  const query = useQuery<CheckedCertificate>({
    queryKey: ["certificate", id, chainId, market, rpc, knownProviders, runs, extra, announced],
    enabled: trust.isLoaded,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    // A verdict must not stay on screen once the reader requires something else.
    placeholderData: (earlier, last) => (runs > 0 && last?.queryKey.at(-1) === announced ? earlier : undefined),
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
    const tried = await run(pkg, signal);
    if (tried.kind !== "out-of-time" && tried.kind !== "stopped") return tried;
    const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
    return { kind: "report", code: ReportCode.WallTime, detail: "It ran out of time.", usage };
  };
}

function VerdictNote({
  checked: { verdict, sentence, caveats, explanation },
  onRetry,
}: {
  readonly checked: CheckedCertificate;
  readonly onRetry?: () => void;
}): ReactNode {
  const isGood = verdict === "accepted" && caveats.length === 0;
  return (
    <section aria-label="Verdict">
      <Note tone={isGood ? "good" : verdict === "refused" ? "bad" : "warn"}>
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

/** An accepted certificate, for screen and paper. */
function CertificateDocument({
  checked,
  networkName,
  link,
  isRunning,
  onRunAgain,
  children,
}: {
  readonly checked: CheckedCertificate;
  readonly networkName: string;
  /** Printed as a QR code. */
  readonly link: string | undefined;
  readonly isRunning: boolean;
  readonly onRunAgain: () => void;
  /** Shown below the verdict. */
  readonly children: ReactNode;
}): ReactNode {
  const { certificate, title, facts, program, package: shown, shows, steps, caveats, settlement, jobId } = checked;
  const summary = useMemo(() => certificate && summarize(program, certificate.result), [program, certificate]);
  if (certificate === undefined || jobId === undefined) return undefined;
  const isWhole = shown !== undefined && shows === "everything";
  const again = steps.find(({ id }) => id === "again");
  const origin = steps.find(({ isOrigin }) => isOrigin);
  const passed = steps
    .filter(({ state, words }) => state === "passed" && !caveats.some((caveat) => caveat.words === words))
    .map(({ words }) => words);
  const { providers = [], settledAt } = settlement ?? {};
  const signers = providers.filter(({ verdict }) => verdict === Verdict.Aligned);
  return (
    <>
      <article className={styles.document}>
        <header className="row-apart">
          <div>
            <p className={styles.issuer}>Quorate · {networkName}</p>
            <h2>Certificate of a result</h2>
          </div>
          <Button isSmall onPress={() => window.print()}>
            <Printer size={16} aria-hidden />
            Print
          </Button>
        </header>
        <VerdictNote checked={checked} />
        {children}
        <Section title="Result">
          {title === undefined ? undefined : (
            <p>
              <span className="soft small">{title.label}:</span> <q>{title.text}</q>
            </p>
          )}
          {summary && <Answer summary={summary} />}
          <ResultView bytes={certificate.result} name="result" summary={summary} />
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
              {isRunning ? (
                <Wait>Running {shown.manifest.program}</Wait>
              ) : again === undefined ? undefined : (
                <Note tone={again.state === "passed" ? "good" : "warn"}>
                  {again.state === "passed" ? "Same result here." : again.words}
                </Note>
              )}
              {program !== undefined && "file" in program && !program.file.endsWith(".wasm") ? (
                <Disclosure title={`Read ${program.file}`}>
                  <ResultView bytes={shown.files.get(program.file) ?? new Uint8Array()} name={program.file} />
                </Disclosure>
              ) : undefined}
            </div>
          )}
        </Section>
        <Providers title="Signed by" providers={signers} />
        <Providers title="Also on this job" providers={providers.filter((each) => !signers.includes(each))} />
        <Statements title="What was checked" items={passed.filter((each) => each !== origin?.words)} />
        <Statements
          title="What it doesn't prove"
          items={checked.explanation.filter((each) => !passed.includes(each))}
        />
        <footer className={styles.paperOnly}>
          <p>A printout proves nothing by itself. Check the certificate's link or file in the app.</p>
          {link && <LinkCode text={link} label="QR code of the link" />}
        </footer>
      </article>
      {isWhole && program?.kind === "ready" && ["reward-root", "holder-rewards"].includes(program.name) ? (
        <Suspense>
          <RewardCard shown={shown} isForHolders={program.name === "holder-rewards"} />
        </Suspense>
      ) : undefined}
    </>
  );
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

function Statements({ title, items }: { readonly title: string; readonly items: readonly string[] }): ReactNode {
  return (
    <Section title={title}>
      <ul className={styles.statements} aria-label={title}>
        {items.map((words) => (
          <li key={words}>{words}</li>
        ))}
      </ul>
    </Section>
  );
}

/** Each with its whole address, since anyone can take any name. */
function Providers({
  title,
  providers,
}: {
  readonly title: string;
  readonly providers: readonly CertificateProvider[];
}): ReactNode {
  const getName = useNames();
  if (providers.length === 0) return;
  return (
    <Section title={title}>
      <ul className={styles.signers} aria-label={title}>
        {providers.map(({ provider, verdict, isKnown }) => {
          const { name, proof } = getName(provider);
          return (
            <li key={provider}>
              <a href={routes.provider(provider)}>
                <code>{provider}</code>
              </a>
              <p className="row">
                {proof === "signed" || proof === "claimed" ? <span>Calls itself “{name}”</span> : undefined}
                {verdict === Verdict.Aligned ? undefined : <span>{verdictWords[verdict].text}</span>}
                {isKnown ? (
                  <Badge tone="good">Trusted by you</Badge>
                ) : (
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
