import { BlockTimer, findBlockTimeWarning, isFaster } from "../block-time.ts";
import { chainOf, getTiming } from "../chains.ts";
import { isLocalChain } from "../local-chains.ts";
import type { ChainWarning } from "../types.ts";
import { findWaitWarning } from "../waits.ts";
import type { FollowerPace, ResolvedFollowerOptions } from "./options.ts";
import type { Head } from "./step.ts";

type Options = Omit<ResolvedFollowerOptions<unknown>, "store" | "onBatch">;

/** Notices when a running chain stops fitting what's assumed about it, such as after an upgrade. */
export class ChainWatch {
  readonly #options: Options;
  readonly #isWaitInBlocks: boolean;
  readonly #timer = new BlockTimer();
  /** The profile's block time. On an unknown chain, it's the first one measured. */
  #expectedMs: number | undefined;
  #logged: ReadonlySet<string> = new Set();

  /** @param isWaitInBlocks Whether `confirmationSeconds` was derived from `confirmations`. */
  constructor(options: Options, isWaitInBlocks: boolean) {
    this.#options = options;
    this.#isWaitInBlocks = isWaitInBlocks;
    this.#expectedMs = chainOf(options.chainId)?.blockMs ?? options.blockMs;
  }

  /** Takes a head that the sources agreed on, and logs new warnings. */
  observe(head: Head): void {
    // A local chain's time is set by hand.
    if (!isLocalChain(this.#options.chainId)) this.#timer.observe(head);
    this.#expectedMs ??= this.#timer.blockMs;
    const warnings = this.listWarnings();
    // A block time changes with every measurement, but each endpoint has its own header warning.
    const getKey = ({ code, message }: ChainWarning): string => (code === "header-format" ? message : code);
    for (const warning of warnings)
      if (!this.#logged.has(getKey(warning))) this.#options.logger.warn("follower.chain-changed", warning);
    this.#logged = new Set(warnings.map(getKey));
  }

  getBlockMs(): number | undefined {
    return this.#timer.blockMs ?? this.#options.blockMs;
  }

  /** A measurement can only make the follower read more, so false timestamps can't make it skip anything. */
  getPace(): FollowerPace {
    const { chainId, tipBlocks, confirmationSeconds, sparse } = this.#options;
    const measured = this.getBlockMs();
    const expected = this.#expectedMs;
    if (measured === undefined || expected === undefined) return { blockMs: undefined, tipBlocks };
    const isSpedUp = isFaster(measured, expected);
    const blockMs = isSpedUp ? measured : expected;
    const isUnprofiled = isSpedUp || (chainOf(chainId) === undefined && !isLocalChain(chainId));
    const seconds = Math.max(confirmationSeconds, sparse && isUnprofiled ? getTiming(chainId).seconds.finality : 0);
    return { blockMs, tipBlocks: Math.max(tipBlocks, Math.ceil((seconds * 1_000) / blockMs)) };
  }

  listWarnings(): readonly ChainWarning[] {
    const { chainId, sources, confirmations: blocks, useFinalizedTag } = this.#options;
    const headers = sources.map((source) => source.headerWarning?.());
    const blockMs = this.getBlockMs();
    if (blockMs === undefined) return headers.filter((warning) => warning !== undefined);
    const setting = { name: "confirmations", kind: "confirmation", blocks } as const;
    const isDerived = this.#isWaitInBlocks && !useFinalizedTag;
    return [
      findBlockTimeWarning(chainId, blockMs, this.#expectedMs),
      isDerived ? findWaitWarning(chainId, setting, this.getPace().blockMs ?? blockMs) : undefined,
      ...headers,
    ].filter((warning) => warning !== undefined);
  }
}
