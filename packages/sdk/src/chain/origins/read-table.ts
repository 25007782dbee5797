import { errorText, type KnownLogRange, revertData } from "@quorate/chain/internal";
import { utf8 } from "@quorate/core/internal";
import { concat, type Hex, numberToHex, slice, zeroAddress } from "viem";
import { isPruned, keepsHistory } from "../reading/probe-history.ts";
import {
  askEndpoints,
  hexData,
  NoAnswer,
  type OriginEndpoints,
  readFinalBlock,
  readHeader,
  type Send,
} from "./endpoints.ts";
import { type Log, readLogs } from "./read-logs.ts";
import type { ChainOrigin } from "./recipe.ts";
import { decodeCells, decodeTopic, encodeCells, parseSignature, type Signature } from "./signature.ts";

/** What there is to know about a table besides its bytes. */
export type TableFacts = {
  readonly rows: number;
  /** Logs of a look-alike event that were left out, or calls that reverted. */
  readonly others: number;
  /** Whether it's certain that the contract has no events before the range. */
  readonly isFromCreation: boolean;
};

/** How a recipe contradicts the chain. */
export type Mismatch = "blockHash" | "undecodable" | "lookAlike";

/** `isFromCreation` is undefined if the endpoint can't tell. */
type Answer =
  | (Omit<TableFacts, "isFromCreation"> & { readonly text: string; readonly isFromCreation: boolean | undefined })
  | Mismatch;

const CALL_GAS = numberToHex(10_000_000);
/** How many calls an endpoint gets in parallel. */
export const CALLS_AT_ONCE = 4;

/**
 * Builds the CSV file that an origin defines. docs/use/origins.md has the format.
 *
 * @param maxLength - Reading stops after the line that makes the text longer.
 * @returns `confirmed` is true if two endpoints gave this answer.
 * @throws NoAnswer
 */
export async function readTable(
  origin: ChainOrigin,
  endpoints: OriginEndpoints,
  maxLength: number,
): Promise<(TableFacts & { readonly bytes: Uint8Array; readonly confirmed: boolean }) | Mismatch> {
  const answers = await askEndpoints(endpoints, origin.chainId, async (send, logRange): Promise<Answer> => {
    // Before finality, another hash could be a reorg.
    await readFinalBlock(send, origin.block);
    if ((await readHeader(send, origin.block)).hash !== origin.blockHash) return "blockHash";
    return origin.kind === "events"
      ? readEvents(send, origin, maxLength, logRange)
      : readCalls(send, origin, maxLength);
  });

  if (new Set(answers.map((each) => (typeof each === "string" ? each : each.text))).size > 1)
    throw new NoAnswer("disagree");
  if (typeof answers[0] === "string") return answers[0];

  const { text, ...facts } = answers[0];
  const votes = answers.map((each) => typeof each !== "string" && each.isFromCreation);
  const isFromCreation = votes.includes(true) && !votes.includes(false);
  return { ...facts, isFromCreation, bytes: utf8(text), confirmed: answers.length > 1 };
}

async function readEvents(
  send: Send,
  origin: ChainOrigin & { kind: "events" },
  maxLength: number,
  logRange: KnownLogRange,
): Promise<Answer> {
  const event = parseSignature("event", origin.event);
  const query = { address: origin.contract, topic: event.hash, from: origin.fromBlock, to: origin.block };
  const topics = 1 + event.inputs.filter(({ indexed }) => indexed).length;

  let text = toLine(event.columns);
  let [rows, others, firstBlock] = [0, 0, query.to + 1];
  for await (const log of readLogs(send, query, logRange)) {
    firstBlock = Math.min(firstBlock, log.blockNumber);
    if (log.topics.length !== topics) {
      others += 1;
      continue;
    }

    const cells = decodeLog(event, log);
    if (cells === undefined) return "undecodable";
    text += toLine([String(log.blockNumber), log.transactionHash, ...cells]);
    rows += 1;
    if (text.length > maxLength) break;
  }

  if (!(await keepsHistory(send, { ...query, to: firstBlock - 1 }))) throw new NoAnswer("archive");
  if (rows === 0 && others > 0) return "lookAlike";
  // Only an archive endpoint can tell.
  const isFromCreation =
    query.from === 0 ||
    (await send("eth_getCode", query.address, numberToHex(query.from - 1)).then(
      (code) => code === "0x",
      () => undefined,
    ));
  return { text, rows, others, isFromCreation };
}

function decodeLog({ inputs }: Signature, log: Log): readonly string[] | undefined {
  const values = decodeCells(
    inputs.filter(({ indexed }) => !indexed),
    log.data,
  )?.slice();
  const topics = log.topics.slice(1);
  const cells = inputs.map((input) => (input.indexed ? decodeTopic(input, topics.shift() as Hex) : values?.shift()));
  return cells.every((cell) => cell !== undefined) ? cells : undefined;
}

async function readCalls(send: Send, origin: ChainOrigin & { kind: "calls" }, maxLength: number): Promise<Answer> {
  const { hash, inputs, outputs, columns } = parseSignature("function", origin.function);
  const calls = origin.args.map((args) => args.map(String));
  const call = (args: readonly string[]): Promise<Hex | undefined> =>
    callContract(send, origin, concat([slice(hash, 0, 4), encodeCells(inputs, args) as Hex]));

  let text = toLine(columns);
  let [rows, others] = [0, 0];
  while (rows < calls.length && text.length <= maxLength) {
    for (const data of await Promise.all(calls.slice(rows, rows + CALLS_AT_ONCE).map(call))) {
      const cells = data === undefined ? outputs.map(() => "") : decodeCells(outputs, data);
      if (cells === undefined) return "undecodable";
      text += toLine([...(calls[rows] ?? []), data === undefined ? "reverted" : "ok", ...cells]);
      rows += 1;
      if (data === undefined) others += 1;
    }
  }
  return { text, rows, others, isFromCreation: false };
}

/** Calls a contract on the state after a block. Undefined if it reverts. */
export async function callContract(
  send: Send,
  { contract, block }: Pick<ChainOrigin, "contract" | "block">,
  data: Hex,
): Promise<Hex | undefined> {
  const message = { from: zeroAddress, to: contract, gas: CALL_GAS, data };
  try {
    return hexData().parse(await send("eth_call", message, numberToHex(block)));
  } catch (error) {
    if (isReverted(error)) return undefined;
    throw error;
  }
}

/** Whether the contract refused a call. A revert reason is the contract's own text, and can sound like any other error. */
function isReverted(error: unknown): boolean {
  const text = errorText(error);
  if (/\breverted\b/i.test(text)) return true;
  return revertData(error) !== undefined && !isPruned(error) && !/out ?of ?gas|time(d )?out/i.test(text);
}

function toLine(cells: readonly string[]): string {
  return `${cells.join(",")}\n`;
}
