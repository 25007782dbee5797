import { Verdict } from "@quorate/core";
import type { CertificateCaveat, CheckedCertificate } from "@quorate/sdk";
import { CircleCheck, Info, TriangleAlert } from "lucide-react";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { isAddressEqual } from "viem";
import styles from "./certificate-view.module.css";
import { nameProgram, wording } from "./certificate-wording.ts";

type Topic = "providers" | "program" | "data" | "randomness";

/** `info` limits what the certificate shows. `warn` means that the reader has to check or weigh something. */
type Status = { readonly tone: "good" | "info" | "warn"; readonly text: string; readonly notes: readonly string[] };

const topics: Readonly<Record<CertificateCaveat["id"], Topic>> = {
  panelUnknown: "providers",
  providersUnknown: "providers",
  knownDissent: "providers",
  programHidden: "program",
  programUnidentified: "program",
  programCustom: "program",
  hiddenFiles: "program",
  otherCode: "program",
  environment: "program",
  typedChoice: "program",
  oldVersion: "program",
  notRunAgain: "program",
  dataHidden: "data",
  originUnchecked: "data",
  originPartial: "data",
  draw: "randomness",
  drawAccount: "randomness",
};

const icons = { good: CircleCheck, info: Info, warn: TriangleAlert } as const;

/** Whether a caveat asks something of the reader. Hidden data is the owner's choice, and changes nothing that's shown. */
export function needsAction({ id }: CertificateCaveat): boolean {
  return id !== "dataHidden";
}

/** One line for each thing that an accepted certificate rests on, with all of its caveats. */
export function StatusLines({
  checked,
  trusted,
  origin,
}: {
  readonly checked: CheckedCertificate;
  /** The providers on the reader's own list. */
  readonly trusted: readonly Address[];
  /** Explains where the data came from, if the job says. */
  readonly origin: ReactNode;
}): ReactNode {
  const line = (topic: Topic, status: Status): Status => addCaveats(status, checked, topic);
  return (
    <section aria-label="Verdict">
      <dl className={styles.status}>
        <Line title="Chain" {...describeChain(checked)} />
        <Line title="Providers" {...line("providers", describeProviders(checked, trusted))} />
        <Line title="Program" {...line("program", describeProgram(checked))} />
        <Line title="Data" {...line("data", describeData(checked))}>
          {origin}
        </Line>
        <Line title="Randomness" {...line("randomness", describeRandomness(checked))} />
      </dl>
    </section>
  );
}

function Line({
  title,
  tone,
  text,
  notes,
  children,
}: Status & { readonly title: string; readonly children?: ReactNode }): ReactNode {
  const Icon = icons[tone];
  return (
    <div data-tone={tone}>
      <dt>
        <Icon size={18} aria-hidden />
        {title}
      </dt>
      <dd>
        <p>{text}</p>
        {notes.length > 0 && <p className="soft small">{notes.join(" ")}</p>}
        {children}
      </dd>
    </div>
  );
}

function addCaveats(status: Status, { caveats, steps, origins }: CheckedCertificate, topic: Topic): Status {
  const own = caveats.filter(({ id, reason }) => (reason?.startsWith("table") ? "data" : topics[id]) === topic);
  if (own.length === 0) return status;

  // The note about the data's origin has these texts already.
  const inNote =
    origins === undefined ? steps.filter(({ isOrigin }) => isOrigin) : own.filter(({ id }) => id === "originPartial");
  const explained = own.filter(({ words }) => !inNote.some((shown) => shown.words === words));
  const sentences = own.map(({ clause }) => `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`);
  return {
    tone: own.some(needsAction) ? "warn" : "info",
    text: [...new Set([status.text, ...sentences])].join(" ").trim(),
    notes: [...new Set([...explained.map(({ words }) => words), ...status.notes])],
  };
}

function describeChain({ settlement }: CheckedCertificate): Status {
  const { settled, notFinal, oneNode } = wording.chain;
  const notes = [...(settlement?.isFinal === false ? [notFinal] : []), ...(settlement?.confirmed ? [] : [oneNode])];
  return { tone: "good", text: settled, notes };
}

function describeProviders({ settlement }: CheckedCertificate, trusted: readonly Address[]): Status {
  const { agreeing = 0, seats = 0, providers = [] } = settlement ?? {};
  const text = `${wording.accepted(agreeing, seats, undefined)}.`;

  const known = providers.filter(({ verdict, isKnown }) => isKnown && verdict === Verdict.Aligned);
  const founders = known.filter(({ provider }) => !trusted.some((own) => isAddressEqual(own, provider)));
  if (founders.length === 0) return { tone: "good", text, notes: [] };

  const note =
    founders.length === agreeing
      ? "They are founding providers: whoever launched this market named their addresses."
      : "Some are founding providers: whoever launched this market named their addresses.";
  return { tone: "good", text, notes: [note] };
}

function describeProgram({ program, steps, caveats }: CheckedCertificate): Status {
  const notes = steps.filter(({ id }) => id === "here").map(({ words }) => words);
  if (program?.kind === "ready") return { tone: "good", text: `${nameProgram(program)}, unchanged.`, notes };

  // Any other program has a caveat, unless the reader required it. Its file's name could be worded like a verdict.
  const isRequired = !caveats.some(({ id }) => id.startsWith("program"));
  return { tone: "good", text: isRequired ? "It's the program that you required." : "", notes };
}

function describeData({ shows }: CheckedCertificate): Status {
  if (shows !== "everything") return { tone: "info", text: "The data is hidden.", notes: [] };
  return { tone: "good", text: "All of it is included, so you can run the job again.", notes: [] };
}

function describeRandomness({ draw, program }: CheckedCertificate): Status {
  if (draw?.state === "passed") return { tone: "good", text: "The list was locked first.", notes: [draw.words] };
  if (draw !== undefined) return { tone: "info", text: "", notes: [draw.words] };
  if (program?.kind === "ready") return { tone: "good", text: "This program uses none.", notes: [] };
  return { tone: "info", text: "Not checked. The requester could have chosen anything that looks random.", notes: [] };
}
