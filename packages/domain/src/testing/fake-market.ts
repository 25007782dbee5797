/** A fake query market for tests, on a chain that only advances on request. */
import { existsSync, readFileSync } from "node:fs";
import { queryMarketAbi } from "@quorate/abi";
import type { Batch, FollowedBlock, RawLog } from "@quorate/chain/internal";
import {
  type Address,
  type Hex,
  type MarketDomain,
  QuestionStatus,
  type Quote,
  quoteDigest,
} from "@quorate/core/internal";
import { writeFileAtomicSync } from "@quorate/core/internal/node";
import { decodeState, encodeState, type Intent, type Outbox, type OutboxItem } from "@quorate/service/internal";
import { decodeFunctionData, encodeAbiParameters, encodeEventTopics, keccak256, toHex, zeroAddress } from "viem";
import type { ChainReader, NullifierState } from "../internal/chain/chain-reader.ts";
import type { State } from "../internal/storage/state.ts";

type Asked = { quote: Quote; deadline: number; status: "pending" | "answered" | "expired"; cipher?: bigint };
type Stored = { blocks: FollowedBlock[]; time: number; questions: Map<string, Asked>; nullifiers: Set<bigint> };

/** A reverted contract call. */
class Reverted extends Error {
  readonly errorName: string;
  constructor(errorName: string) {
    super(errorName);
    this.errorName = errorName;
  }
}

const getBlockHash = (number: number, fork: number): Hex => keccak256(toHex(`block ${number} of fork ${fork}`));

/** A fake chain with one query market; with a file, it outlives its process. */
export class FakeMarket {
  readonly domain: MarketDomain;
  readonly #file: string | undefined;
  #state: Stored;
  #fork = 0;
  /** Every dataset's grace period, in seconds. */
  graceS = 3_600;
  /** Every account's available balance. */
  free: bigint = 10n ** 18n;
  provider: Address = zeroAddress;
  /** If set, the endpoints reject every answer with this error. */
  refuses: string | undefined;
  /** Overrides what the endpoints report for a nullifier. */
  judge: (nullifier: bigint) => NullifierState | undefined = () => undefined;
  /** Overrides every verifier's code hash. */
  codeHash: Hex | undefined;
  /** Every account's balance in wei. */
  gasBalance: bigint = 10n ** 18n;
  /** In wei. */
  gasPrice: bigint = 10n ** 9n;

  constructor(domain: MarketDomain, startS: number, file?: string) {
    this.domain = domain;
    this.#file = file;
    this.#state =
      file !== undefined && existsSync(file)
        ? (decodeState(readFileSync(file, "utf8")) as Stored)
        : { blocks: [], time: startS, questions: new Map(), nullifiers: new Set() };
  }

  get time(): number {
    return this.#state.time;
  }

  questions(): readonly Asked[] {
    return [...this.#state.questions.values()];
  }

  statusOf(quote: Quote): Asked | undefined {
    return this.#state.questions.get(quote.query.toString());
  }

  useNullifier(nullifier: bigint): void {
    this.#state.nullifiers.add(nullifier);
  }

  /** Adds a block. */
  mine(logs: readonly Pick<RawLog, "topics" | "data">[] = [], seconds = 2): void {
    const state = this.#state;
    state.time += seconds;
    const number = state.blocks.length;
    const hash = getBlockHash(number, this.#fork);
    state.blocks.push({
      number,
      hash,
      parentHash: state.blocks.at(-1)?.hash ?? getBlockHash(-1, 0),
      timestamp: state.time,
      logs: logs.map((log, logIndex) => ({
        address: this.domain.market,
        ...log,
        blockNumber: number,
        blockHash: hash,
        transactionHash: hash,
        transactionIndex: 0,
        logIndex,
      })),
    });
    this.#save();
  }

  /** Removes blocks. The caller must undo their effects on the contract. */
  reorganize(blocks: number): void {
    this.#state.blocks.splice(-blocks);
    this.#fork += 1;
  }

  /** The blocks after a number, as a follower batch. */
  batch(after: number, confirmations: number, rollback?: Batch["rollback"]): Batch {
    const { blocks } = this.#state;
    const head = blocks.at(-1) as FollowedBlock;
    const finalTo = head.number - confirmations;
    return {
      ...(rollback === undefined ? {} : { rollback }),
      blocks: blocks.slice(after + 1),
      head,
      finalTo,
      final: head.number <= finalTo,
      caughtUp: true,
    };
  }

  /** Submits a quote as its asker. */
  ask(quote: Quote): void {
    if (this.#state.questions.has(quote.query.toString())) throw new Reverted("AlreadyAsked");
    if (this.#state.time >= quote.expiry) throw new Reverted("QuoteExpired");
    const deadline = this.#state.time + quote.window;
    this.#state.questions.set(quote.query.toString(), { quote, deadline, status: "pending" });
    const { args, abi } = this.#event(quote);
    const data = encodeAbiParameters(abi("QuestionAsked"), [quote, deadline]);
    this.mine([
      { topics: encodeEventTopics({ abi: queryMarketAbi, eventName: "QuestionAsked", args }) as Hex[], data },
    ]);
  }

  #event(quote: Quote): {
    args: { id: Hex; provider: Address; asker: Address };
    abi: (name: string) => readonly { type: string }[];
  } {
    return {
      args: { id: quoteDigest(quote, this.domain), provider: quote.provider, asker: quote.asker },
      abi: (name) => {
        const event = queryMarketAbi.find((item) => item.type === "event" && item.name === name);
        return (event?.type === "event" ? event.inputs : []).filter(({ indexed }) => indexed !== true);
      },
    };
  }

  /** Executes a call as the contract would, as far as the agent can tell; `simulate` changes nothing. */
  execute(data: Hex, simulate = false): void {
    const { functionName, args } = decodeFunctionData({ abi: queryMarketAbi, data });
    const logs: Pick<RawLog, "topics" | "data">[] = [];
    const answer = (quote: Quote, cipher: bigint, nullifier: bigint, skip: boolean): void => {
      const asked = this.statusOf(quote);
      if (this.refuses !== undefined) throw new Reverted(this.refuses);
      const findFault = (): string | undefined => {
        if (asked?.status !== "pending") return "QuestionNotPending";
        if (this.#state.time > asked.deadline) return "AnswerTooLate";
        return this.#state.nullifiers.has(nullifier) ? "NullifierUsed" : undefined;
      };
      const fault = findFault();
      if (fault !== undefined && skip) return;
      if (fault !== undefined || asked === undefined) throw new Reverted(fault ?? "QuestionNotPending");
      if (simulate) return;
      Object.assign(asked, { status: "answered", cipher });
      this.#state.nullifiers.add(nullifier);
      const event = this.#event(quote);
      logs.push({
        topics: encodeEventTopics({ abi: queryMarketAbi, eventName: "QuestionAnswered", args: event.args }) as Hex[],
        data: encodeAbiParameters(event.abi("QuestionAnswered"), [quote.query, cipher, nullifier]),
      });
    };
    switch (functionName) {
      case "publishRoot": {
        const [dataset, root] = args;
        logs.push({
          topics: encodeEventTopics({
            abi: queryMarketAbi,
            eventName: "RootPublished",
            args: { dataset, root },
          }) as Hex[],
          data: "0x",
        });
        break;
      }
      case "answer":
        answer(args[0], args[1], args[2], false);
        break;
      case "answerBatch":
        for (const item of args[0]) answer(item.quote, item.cipher, item.nullifier, true);
        break;
      case "expire": {
        const [quote] = args;
        const asked = this.statusOf(quote);
        if (asked?.status !== "pending") throw new Reverted("QuestionNotPending");
        if (simulate) return;
        asked.status = "expired";
        const event = this.#event(quote);
        logs.push({
          topics: encodeEventTopics({ abi: queryMarketAbi, eventName: "QuestionExpired", args: event.args }) as Hex[],
          data: encodeAbiParameters(event.abi("QuestionExpired"), [quote.query, true]),
        });
        break;
      }
      default:
        throw new Error(`the agent never calls ${functionName}`);
    }
    if (!simulate) this.mine(logs);
  }

  #save(): void {
    if (this.#file === undefined) return;
    writeFileAtomicSync(this.#file, encodeState(this.#state));
  }

  /** What an agent reads. */
  reader(signers: ReadonlyMap<Address, (digest: Hex, signature: Hex) => Promise<boolean>>): ChainReader {
    return {
      dataset: async () => ({ provider: this.provider, graceS: this.graceS, publisher: zeroAddress }),
      question: async (quote) => {
        const asked = this.#state.questions.get(quote.query.toString());
        if (asked === undefined) return { status: QuestionStatus.None, deadline: 0 };
        if (asked.status === "pending") return { status: QuestionStatus.Pending, deadline: asked.deadline };
        return { status: asked.status === "answered" ? QuestionStatus.Answered : QuestionStatus.Expired, deadline: 0 };
      },
      root: async () => ({ publishedAt: 0, supersededAt: 0, revoked: false }),
      locked: async () =>
        this.questions().reduce((sum, { status, quote }) => sum + (status === "pending" ? quote.bond : 0n), 0n),
      codeHash: async (verifier) => this.codeHash ?? keccak256(verifier),
      free: async () => this.free,
      reserve: async () => 0n,
      authorization: async () => ({ maxBond: 2n ** 96n, minWindow: 0, validUntil: 2 ** 40 }),
      nullifier: async (_, nullifier) =>
        this.judge(nullifier) ?? (this.#state.nullifiers.has(nullifier) ? "used" : "free"),
      isSigned: async (account, digest, signature) => (await signers.get(account)?.(digest, signature)) ?? false,
      gasBalance: async () => this.gasBalance,
      gasPrice: async () => this.gasPrice,
    };
  }
}

/** An outbox that stores intents in the agent's database like the real one, but only sends on request. */
export type FakeOutbox = Pick<Outbox, "enqueue" | "status"> & {
  /** Sends pending intents, oldest first. */
  deliver(market: FakeMarket): number;
  intents(): readonly OutboxItem[];
};

/** Creates a {@link FakeOutbox} in an agent's state. */
export function fakeOutbox({ db }: State): FakeOutbox {
  db.exec("CREATE TABLE IF NOT EXISTS fake_outbox (key TEXT PRIMARY KEY, item TEXT NOT NULL) STRICT");
  const insert = db.prepare("INSERT INTO fake_outbox VALUES (?, ?)");
  const update = db.prepare("UPDATE fake_outbox SET item = ? WHERE key = ?");
  const select = db.prepare("SELECT item FROM fake_outbox WHERE key = ?");
  const all = db.prepare("SELECT item FROM fake_outbox ORDER BY rowid");
  const read = (row: Record<string, unknown> | undefined): OutboxItem | undefined =>
    row === undefined ? undefined : (decodeState(row.item as string) as OutboxItem);
  const intents = (): readonly OutboxItem[] => all.all().map((row) => read(row) as OutboxItem);
  return {
    enqueue(intent: Intent) {
      const known = read(select.get(intent.key));
      if (known !== undefined) {
        if (known.data !== intent.data) throw new Error(`the key ${intent.key} is taken by another call`);
        return known;
      }
      const item: OutboxItem = { ...intent, id: 0, status: "queued", hashes: [], createdAt: 0, updatedAt: 0 };
      insert.run(intent.key, encodeState(item));
      return item;
    },
    status: (key) => read(select.get(key)),
    intents,
    deliver(market) {
      const waiting = intents().filter(({ status }) => status === "queued");
      for (const item of waiting) {
        let next: OutboxItem;
        if (item.validUntil !== undefined && market.time > item.validUntil) {
          next = { ...item, status: "abandoned", reason: { code: "EXPIRED", message: "too late" } };
        } else {
          try {
            market.execute(item.data);
            next = { ...item, status: "mined", blockNumber: market.batch(-1, 0).head.number };
          } catch (error) {
            if (!(error instanceof Reverted)) throw error;
            const { errorName } = error;
            next = {
              ...item,
              status: "abandoned",
              reason: { code: "SIMULATION_REVERTED", message: errorName, errorName },
            };
          }
        }
        update.run(encodeState(next), item.key);
      }
      return waiting.length;
    },
  };
}
