import { type Address, JobStatus, nameOf, roleOfPlace, Verdict } from "@quorate/core/internal";
import { getBondFate } from "@quorate/sdk/internal/jobs";
import { getMoneyFlow, type ObservedJob } from "../observer.ts";
import { createNarrator, describeBond, formatGas, formatMoney, type Narrator, sumGas } from "./narrator.ts";
import type { OutputStream } from "./ordered-output.ts";
import { scenarios } from "./scenarios.ts";

/** A narrator that also takes lines for `--verbose`. */
export type DemoNarrator = Narrator & {
  /** A labeled line that only `--verbose` prints. */
  detail(label: string, text: string): void;
};

/** Creates the narrator of `quorate devnet start`, which prints every event only if `verbose` is set. */
export function createDemoNarrator(
  out: Pick<OutputStream, "write" | "isTTY">,
  getAccountName: (account: Address) => string,
  verbose: boolean,
): DemoNarrator {
  const full = createNarrator(out, getAccountName);
  return verbose ? { ...full, detail: full.item } : abridge(full, getAccountName);
}

/** Shows the protocol's steps for the first job, and only what differs for the others. */
function abridge(full: Narrator, getAccountName: (account: Address) => string): DemoNarrator {
  let current = { number: 0, isRepeated: false };

  return {
    ...full,
    detail() {},

    begin(scenario, number, total) {
      const repeats = scenarios.filter(({ title }) => title === scenario.title);
      current = { number, isRepeated: repeats.length > 1 };

      if (!current.isRepeated) full.begin(scenario, number, total);
      else if (scenario === repeats[0]) {
        const last = number + repeats.length - 1;
        full.chapter(`Jobs ${number} to ${last} of ${total}: ${scenario.title}`, scenario.explanation);
      }
    },

    tell(event) {
      if (event.type === "failed" || (event.type === "result" && !event.ok)) full.tell(event);
      else if (current.number === 1 && (event.type === "opened" || event.type === "result")) full.tell(event);
    },

    end(job) {
      const { facts, transactions } = job;
      const { settled } = facts;
      if (settled === undefined) return;

      const status = nameOf(JobStatus, settled.status);
      const members = listMembers(job, getAccountName);
      if (current.isRepeated) {
        const shadows = members.filter(({ role }) => role === "shadow");
        const outcomes = shadows.map(
          ({ name, verdict, paid }) => `${name} ${describeVerdict(verdict)}, and is paid ${paid}`,
        );
        full.item(`job ${current.number}`, `${status}. ${outcomes.join(". ")}`);
        return;
      }

      const aligned = members.filter(({ verdict }) => verdict === Verdict.Aligned);
      if (current.number === 1) {
        full.item("commit", `${facts.committed.length} providers commit to their results, which stay hidden`);
        full.item(
          "reveal",
          `${facts.openings.length} reveal them. ${aligned.length} match, and the quorum is ${facts.terms.quorum}`,
        );
      }

      const { refunded, carrierFee } = getMoneyFlow({ ...facts, settled });
      const cost = `${transactions.length} transactions, ${formatGas(sumGas(transactions))}`;
      full.item("settled", `${status} in ${cost}. The requester gets ${formatMoney(refunded)} back`);

      const payments = aligned.map(({ name, paid }) => `${name} ${paid}`);
      full.item("paid", [...payments, `settlement fee ${formatMoney(carrierFee)}`].join(", "));
      for (const { name, verdict, paid, bond } of members.filter((member) => !aligned.includes(member))) {
        full.item(nameOf(Verdict, verdict).toLowerCase(), `${name} ${describeVerdict(verdict)}: paid ${paid}${bond}`);
      }
    },
  };
}

/** The providers of a settled job, with their verdicts and formatted amounts. */
function listMembers({ facts }: ObservedJob, getAccountName: (account: Address) => string) {
  const { terms, settled, openings } = facts;
  return terms.places.map(({ provider }, place) => {
    const { verdict, paid } = settled?.results[place] ?? { verdict: Verdict.None, paid: 0n };
    return {
      name: getAccountName(provider),
      role: roleOfPlace(terms, place),
      verdict,
      paid: formatMoney(paid),
      bond: describeBond(getBondFate(verdict, openings.length > 0), terms.bond),
    };
  });
}

function describeVerdict(verdict: Verdict): string {
  if (verdict === Verdict.Aligned) return "agrees with the quorum";
  if (verdict === Verdict.Fault) return "disagrees with the quorum, and goes on probation";
  if (verdict === Verdict.Late) return "missed its deadline";
  if (verdict === Verdict.Reported) return "couldn't run the job";
  return `has the verdict ${nameOf(Verdict, verdict)}`;
}
