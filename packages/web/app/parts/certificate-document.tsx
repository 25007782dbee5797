import { Verdict, visibleText } from "@quorate/core/internal";
import type { CheckedCertificate } from "@quorate/sdk";
import type { CertificateProvider } from "@quorate/sdk/internal/certificates";
import { lazy, type ReactNode, Suspense, useMemo, useState } from "react";
import { type Address, isAddressEqual } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { useNames } from "../connection/index.ts";
import { routes } from "../routes.ts";
import { Badge, Button, Disclosure, Facts, Moment, Note, Wait } from "../ui/index.ts";
import styles from "./certificate-view.module.css";
import { wording } from "./certificate-wording.ts";
import { PrintButton } from "./print-button.tsx";
import { settingTitle } from "./program-words.ts";
import { type Summary, summarize } from "./result.ts";
import { Answer, DownloadButton, ResultView, TextView } from "./result-view.tsx";
import { LinkCode } from "./shared-link.tsx";
import { verdictWords } from "./verdicts.ts";

const FindName = lazy(() => import("./find-name.tsx"));
const RewardCard = lazy(() => import("./reward-card.tsx"));

/** The facts that readers see without unfolding anything. */
const MAIN_FACTS: readonly string[] = [
  "tableRows",
  "tableLeftOut",
  "tableSecondVotes",
  "tableSharedId",
  "tableExempt",
  "tableExemptRows",
  "tableRowsWithoutId",
  "tableNewColumns",
];

/** On a phone, a longer answer or note would push the verdict off the screen. */
const MAX_LEADING_CHARACTERS = 240;

/** The providers that a reader knows by address. */
type KnownProviders = {
  readonly trusted: readonly Address[];
  readonly founders: NonNullable<NetworkConfig["foundingProviders"]>;
};

/** An accepted certificate, for screen and paper. */
export function CertificateDocument({
  checked,
  verdict,
  networkName,
  known,
  link,
  isRunning,
  onRunAgain,
  children,
}: {
  readonly checked: CheckedCertificate;
  readonly verdict: ReactNode;
  readonly networkName: string;
  readonly known: KnownProviders;
  /** Printed as a QR code. */
  readonly link: string | undefined;
  readonly isRunning: boolean;
  readonly onRunAgain: () => void;
  /** Explains where the data came from. */
  readonly children: ReactNode;
}): ReactNode {
  const { certificate, title, program, package: shown, shows, steps, settlement, ruleFacts = [] } = checked;
  const summary = useMemo(() => certificate && summarize(program, certificate.result), [program, certificate]);
  if (certificate === undefined) return undefined;

  const isWhole = shown !== undefined && shows === "everything";
  const isAnswerFirst = summary !== undefined && canLead(summary);
  const again = steps.find(({ id }) => id === "again");
  const limits = [
    checked.explanation.at(-1),
    program?.kind === "custom" && "The requester could have chosen anything that looks random.",
    settlement?.isFinal === false && "The job is recent, and the chain could still undo it.",
    certificate?.evidence === undefined && wording.chain.noEvidence,
    !settlement?.confirmed && "Only one RPC endpoint confirmed it.",
  ];

  const renderRerun = (): ReactNode => {
    if (isRunning) return <Wait>Running {program && "file" in program ? program.file : shown?.manifest.program}</Wait>;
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
        <header className={styles.issuer}>Quorate certificate · {networkName}</header>
        {isAnswerFirst && <Answer summary={summary} />}
        {verdict}
        <section className={styles.section} aria-label="Result of the job">
          {title === undefined ? undefined : (
            <p className="small">
              <span className="soft">{title.label}:</span> <q>{title.text}</q>
            </p>
          )}
          {summary && !isAnswerFirst && <Answer summary={summary} />}
          {summary?.draw && (
            <Suspense>
              <FindName draw={summary.draw} list={findData(checked)} />
            </Suspense>
          )}
          <ResultView bytes={certificate.result} name="result" summary={summary} />
          {ruleFacts
            .filter(({ id }) => MAIN_FACTS.includes(id))
            .map(({ label, text }) => (
              <p key={label} className="small">
                <span className="soft">{label}:</span> {text}
              </p>
            ))}
        </section>
        {children}
        <footer className={styles.section}>
          <p className="soft small">{limits.filter(Boolean).join(" ")}</p>
          {shown !== undefined && (
            <div className={styles.screenOnly}>
              <Files checked={checked} />
            </div>
          )}
          <Disclosure title="Details">
            <Details checked={checked} known={known} />
          </Disclosure>
          <div className={styles.screenOnly}>
            <div className="row">
              {isWhole && (
                <Button isSmall isDisabled={isRunning} onPress={onRunAgain}>
                  Run it again here
                </Button>
              )}
              <PrintButton isSmall />
            </div>
            {renderRerun()}
          </div>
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

/**
 * The sender controls the title and the result, which can imitate a verdict. So only a ready program's short answer
 * stands above the real one.
 */
function canLead({ lead, headline }: Summary): boolean {
  const texts = lead === undefined ? [headline] : [lead.answer, lead.note];
  return texts.every((text) => visibleText(text).length <= MAX_LEADING_CHARACTERS);
}

/** A ready program's table, unless it's hidden. */
function findData({ package: shown, program, shows }: CheckedCertificate): Uint8Array | undefined {
  if (program?.kind !== "ready" || shows !== "everything") return undefined;
  return [...(shown?.files ?? [])].find(([name]) => name !== program.file)?.[1];
}

/** The files that a certificate shows. */
function Files({ checked }: { readonly checked: CheckedCertificate }): ReactNode {
  const { package: shown, program, shows } = checked;
  const [isOpen, setOpen] = useState(false);
  const files = [...(shown?.files ?? [])];
  const source = program !== undefined && "file" in program ? program.file : undefined;
  const hasData = shows === "everything";
  const readable = findData(checked) ?? files.find(([name]) => name === source)?.[1];

  return (
    <Disclosure title={hasData ? "See the data and the program" : "See the program"} isOpen={isOpen} onToggle={setOpen}>
      <div className="stack-tight">
        {isOpen && readable !== undefined && !source?.endsWith(".wasm") && (
          <TextView text={new TextDecoder().decode(readable)} />
        )}
        <div className="row">
          {files.map(([name, bytes]) => (
            <DownloadButton key={name} bytes={bytes} name={name} />
          ))}
        </div>
      </div>
    </Disclosure>
  );
}

function Details({
  checked,
  known,
}: {
  readonly checked: CheckedCertificate;
  readonly known: KnownProviders;
}): ReactNode {
  const { facts, ruleFacts = [], program, steps, caveats, settlement, jobId = "0x" } = checked;
  const { providers = [], settledAt } = settlement ?? {};
  const signers = providers.filter(({ verdict }) => verdict === Verdict.Aligned);

  // A reader who copied the rules hash from here would only compare the job with itself.
  const listed = [...facts, ...ruleFacts].filter(({ id }) => id !== "rules" && !MAIN_FACTS.includes(id));
  // A draw with a caveat is described there.
  const hasDrawCaveat = caveats.some(({ id }) => id === "draw");
  const findings = steps
    .filter(({ id }) => id === "here" || (id === "draw" && !hasDrawCaveat))
    .map(({ words }) => words);

  return (
    <div className={styles.details}>
      <Section title="What was checked">
        <p className="small">{[wording.chain.settled, ...findings].join(" ")}</p>
      </Section>
      <Section title="How it was computed">
        <Facts
          rows={[
            ...(settledAt === undefined ? [] : [["Date", <Moment key="date" at={settledAt} />] as const]),
            ...listed.flatMap(({ id, label, text }) =>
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
      </Section>
      <Providers title="Signed by" providers={signers} known={known} />
      <Providers
        title="Also on this job"
        providers={providers.filter((each) => !signers.includes(each))}
        known={known}
      />
    </div>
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
