import type { Gap, GapPlan } from "@quorate/chain/internal";
import { type Address, type Logger, QuestionStatus } from "@quorate/core/internal";
import type { Dataset } from "../context.ts";
import type { Publications } from "../storage/publications.ts";
import type { Questions } from "../storage/questions.ts";
import type { ChainReader } from "./chain-reader.ts";
import type { ChainState } from "./chain-state.ts";

/** What {@link resyncDomain} reads and updates. */
export type ResyncPorts = {
  readonly provider: Address;
  /** The tokens of the data provider's offers. */
  readonly tokens: readonly Address[];
  readonly datasets: readonly Dataset[];
  readonly publications: Publications;
  readonly questions: Questions;
  readonly chain: ChainState;
  readonly reader: ChainReader;
  readonly logger: Logger;
};

const OPEN_PHASES = ["quoted", "asked", "proven", "expiring"] as const;

/** After a gap, checks open questions and roots against contract state. That is all they need, so no log is read. */
export async function resyncDomain(ports: ResyncPorts, { block }: Gap): Promise<GapPlan> {
  const { provider, tokens, datasets, publications, reader, logger } = ports;
  const open = OPEN_PHASES.flatMap((phase) => ports.questions.inPhase(phase));
  const kept = datasets.flatMap(({ id, dataset }) => publications.listRoots(id).map((root) => ({ dataset, root })));

  const [questions, roots, locked] = await Promise.all([
    Promise.all(open.map(async ({ quoteId, quote }) => ({ id: quoteId, ...(await reader.question(quote, block)) }))),
    Promise.all(kept.map(async (each) => ({ ...each, ...(await reader.root(each.dataset, each.root, block)) }))),
    Promise.all(tokens.map((token) => reader.locked(token, provider, block))),
  ]);
  ports.chain.addCheck(block, { name: "StateChecked", questions, roots });

  // Another of the provider's agents quoted the rest, or a backup was restored.
  const pending = open.filter((_, index) => questions[index]?.status === QuestionStatus.Pending);
  for (const [index, token] of tokens.entries()) {
    const bonds = pending.filter(({ quote }) => quote.token.toLowerCase() === token.toLowerCase());
    const amount = bonds.reduce((rest, { quote }) => rest - quote.bond, locked[index] ?? 0n);
    if (amount > 0n) logger.warn("bonds_of_unknown_questions", { token, amount });
  }
  return {};
}
