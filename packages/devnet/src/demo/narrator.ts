import { type Address, JobStatus, nameOf, roleOfPlace, Verdict } from "@quorate/core/internal";
import { type BondFate, getBondFate } from "@quorate/sdk/internal/jobs";
import pc from "picocolors";
import { formatUnits } from "viem";
import { getMoneyFlow, type MoneyFlow, type ObservedJob } from "../observer.ts";
import { DECIMALS } from "../organizations.ts";
import type { RequesterEvent } from "../requester-events.ts";
import type { OutputStream } from "./ordered-output.ts";
import type { Scenario } from "./scenarios.ts";

/** Prints what happens on the local market. */
export type Narrator = {
  /** A startup or shutdown step. */
  step(text: string): void;
  /** A line of free text. */
  say(text: string): void;
  /** A labeled line. */
  item(label: string, text: string): void;
  /** The heading of a scenario that isn't a job. */
  chapter(title: string, explanation: string): void;
  /** The heading of a job scenario. */
  begin(scenario: Scenario, number: number, of: number): void;
  /** What the requester did or saw. */
  tell(event: RequesterEvent): void;
  /** A fault that was injected on purpose. */
  mishap(text: string): void;
  /** How a job ended: the verdicts, and where the money went. */
  end(job: ObservedJob, jobName: string): void;
};

/** Prints every event of the demo scenarios, in color on a terminal. */
export function createNarrator(
  out: Pick<OutputStream, "write" | "isTTY">,
  getAccountName: (account: Address) => string,
): Narrator {
  const colors = pc.createColors(out.isTTY === true);
  const line = (text = ""): void => void out.write(`${text}\n`);
  const money = (amount: bigint | string): string => formatMoney(BigInt(amount));
  const item = (label: string, text: string): void => line(`  ${colors.dim(label.padEnd(12))}${text}`);
  const chapter = (title: string, explanation: string): void => {
    line();
    line(colors.bold(title));
    for (const text of wrap(explanation, 100)) line(`  ${text}`);
  };
  let panel = new Map<string, string>();

  return {
    step: (text) => line(`${colors.green("•")} ${text}`),
    say: line,
    item,
    chapter,
    begin(scenario, number, of) {
      panel = new Map();
      chapter(`Job ${number} of ${of}: ${scenario.title}`, scenario.explanation);
    },
    mishap: (text) => item("injected", colors.yellow(text)),
    tell(event) {
      switch (event.type) {
        case "packed":
          item(
            "package",
            `${event.files.join(", ")}, encrypted to ${event.bytes.toLocaleString("en")} bytes in ` +
              `${event.blocks} blocks, ${shorten(event.cid)}`,
          );
          break;
        case "requested":
          item("request", `job ${shorten(event.jobId)} is on both relays`);
          break;
        case "offer":
          item(
            "offer",
            `${getAccountName(event.provider).padEnd(16)} ${money(event.price).padStart(8)}  ` +
              `${event.accepted ? "" : "refused: "}${event.reasons.join("; ")}`,
          );
          break;
        case "selected":
          for (const { provider, role, price } of event.chosen) {
            item("chosen", `${getAccountName(provider).padEnd(16)} ${money(price).padStart(8)}  as ${role}`);
          }
          for (const { provider, reasons } of event.refused)
            item("not chosen", `${getAccountName(provider).padEnd(16)}           ${reasons.join("; ")}`);
          break;
        case "opened":
          item("escrow", `the contract holds ${money(event.escrow)} from the requester, and a bond from each provider`);
          break;
        case "progress":
          for (const { provider, state } of event.panel) {
            if (panel.get(provider) !== state && state !== "waiting" && state !== "standby")
              item(labels[state] ?? "seat", `${getAccountName(provider)} ${words[state] ?? state}`);
            panel.set(provider, state);
          }
          break;
        case "result":
          item(
            "result",
            `${event.bytes.toLocaleString("en")} bytes from ${getAccountName(event.from)}, verified against the ` +
              `hash on chain${event.ok ? "" : colors.red(", but WRONG")}: ${event.summary}`,
          );
          break;
        case "failed":
          item("failed", colors.red(`${event.code}: ${event.message}`));
          break;
        case "ready":
        case "settled":
          break;
        default:
          event satisfies never;
      }
    },
    end({ facts, transactions }) {
      const { settled } = facts;
      if (settled === undefined) return;
      item(
        "settled",
        `${colors.bold(nameOf(JobStatus, settled.status))} by ${getAccountName(settled.carrier)}, in ` +
          `${transactions.length} transactions, ${formatGas(sumGas(transactions))}`,
      );
      facts.terms.places.forEach(({ provider, price }, place) => {
        const result = settled.results[place];
        if (result === undefined) return;
        const verdict = nameOf(Verdict, result.verdict);
        const color = colors[verdictColors[verdict] ?? "yellow"];
        item(
          "",
          `${getAccountName(provider).padEnd(16)} ${roleOfPlace(facts.terms, place).padEnd(7)} ` +
            `${color(verdict.padEnd(10))} paid ${money(result.paid)} of ${money(price)}` +
            `${describeBond(getBondFate(result.verdict, facts.openings.length > 0), facts.terms.bond)}`,
        );
      });
      const flow = getMoneyFlow({ ...facts, settled });
      for (const text of moneyLines(flow, getAccountName(settled.carrier))) item("money", text);
    },
  };

  function moneyLines(flow: MoneyFlow, carrier: string): string[] {
    const lines = [
      `${money(flow.escrow)} in escrow = ${money(flow.paid)} to providers + ${money(flow.carrierFee)} settlement ` +
        `fee to ${carrier} + ${money(flow.refunded)} back to the requester`,
    ];
    if (flow.lateBonds > 0n) lines.push(`${money(flow.lateBonds)} in bonds burned for being late`);
    if (flow.quarantined > 0n) lines.push(`${money(flow.quarantined)} in bonds quarantined`);
    return lines;
  }
}

const verdictColors: Readonly<Record<string, "green" | "red">> = {
  Aligned: "green",
  Standby: "green",
  Fault: "red",
  Late: "red",
};

const labels: Readonly<Record<string, string>> = {
  committed: "commit",
  opened: "reveal",
  late: "late",
  replaced: "replaced",
};

const words: Readonly<Record<string, string>> = {
  committed: "has committed to its result",
  opened: "has revealed its result",
  declined: "has declined",
  late: "is late",
  replaced: "was late, so a spare took over",
  released: "hadn't committed when the others revealed their results",
};

/** What became of a provider's bond, to append to its line. */
export function describeBond(fate: BondFate, bond: bigint): string {
  if (fate === "quarantined") return `, bond of ${formatMoney(bond)} quarantined`;
  if (fate === "burnt") return `, bond of ${formatMoney(bond)} burned`;
  return "";
}

export function sumGas(transactions: ObservedJob["transactions"]): bigint {
  return transactions.reduce((sum, { gasUsed }) => sum + gasUsed, 0n);
}

export function formatGas(gas: bigint | number): string {
  return `${gas.toLocaleString("en")} gas`;
}

/** Formats base units as test dollars, with the symbol and without needless zeros. */
export function formatMoney(amount: bigint): string {
  const [whole = "0", fraction = ""] = formatUnits(amount, DECIMALS).split(".");
  return `$${whole}.${fraction.padEnd(2, "0")}`;
}

/** Abbreviates an ID or hash. */
export function shorten(text: string): string {
  return text.length > 20 ? `${text.slice(0, 10)}…${text.slice(-6)}` : text;
}

function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length + 1 > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
