/**
 * Runs the mortgage lender as a separate process: the SDK's asker client, with a key file. Argument: its settings file.
 * Commands and events go over IPC.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { mortgageDeskAbi } from "@quorate/abi";
import { type Hex, isQuorateError } from "@quorate/core/internal";
import { subjectIdOf, subjectRefOf } from "@quorate/proofs/internal";
import { fileQueryStore } from "@quorate/sdk/internal/node";
import { getAsker, type QueryClient, type QueryEvent, runQuery } from "@quorate/sdk/internal/queries";
import { createLogger, type KeyAccount, loadKeystore, runService } from "@quorate/service/internal";
import { createPublicClient, http, type PublicClient, type WalletClient } from "viem";
import { parseSettings, serveCommands } from "../channel.ts";
import { createSigningClient } from "../keys.ts";
import type { LenderCommand, LenderConfig, LenderEvent } from "./messages.ts";

const config = parseSettings<LenderConfig>(readFileSync(process.argv[2] as string, "utf8"));

type Lender = {
  readonly account: KeyAccount;
  readonly publicClient: PublicClient;
  readonly wallet: WalletClient;
  readonly store: ReturnType<typeof fileQueryStore>;
  readonly queries: QueryClient;
};

process.exitCode = await runService(
  async (signal) => {
    const lender = await openLender();
    const ready: LenderEvent = { type: "ready" };
    await serveCommands<LenderCommand, LenderEvent>(process, ready, (command) => run(lender, command, signal), signal);
  },
  { logger: createLogger({ level: "info", stream: process.stdout }), exit: (code) => process.exit(code) },
);

async function openLender(): Promise<Lender> {
  const passphrase = readFileSync(config.passphraseFile, "utf8").trim();
  const account = await loadKeystore(join(config.home, "keys", "lender.json"), passphrase);
  const publicClient = createPublicClient({ transport: http(config.rpc), pollingInterval: 500 }) as PublicClient;
  const client = createSigningClient({ ...config, client: publicClient, account });
  const store = fileQueryStore({ directory: join(config.home, "queries"), passphrase });
  const network = { chainId: config.chainId, queryMarket: config.market, verifiers: config.verifiers };
  const queries = { client, network, queryStore: store, pollIntervalMs: 500 };
  return { account, publicClient, wallet: client.wallet, store, queries };
}

async function run(lender: Lender, command: LenderCommand, signal: AbortSignal): Promise<LenderEvent> {
  const { queries, store } = lender;
  switch (command.type) {
    case "prepare": {
      const { providerUrl, statement, identity, subjectKey, label } = command;
      const { queryId, consentRequest } = await getAsker(queries).prepare({
        providerUrl,
        statement,
        papers: identity,
        subjectKey,
        askerName: "Harbor Mortgage",
        label,
        signal,
      });
      // The answer key goes to the parent process only so that it can search the chain for leaks.
      const record = await store.get(queryId);
      return { type: "prepared", queryId, request: consentRequest, secret: record?.k ?? 0n };
    }
    case "run":
      return ask(lender, command, signal);
    case "act":
      return act(lender, command);
  }
}

async function ask(
  { queries, store }: Lender,
  { type: _, ...command }: Extract<LenderCommand, { type: "run" }>,
  signal: AbortSignal,
): Promise<LenderEvent> {
  const tell = (event: LenderEvent): void => void process.send?.(event);
  let refund: Hex | undefined;
  const onEvent = (event: QueryEvent): void => {
    if (event.type === "quoted") tell({ type: "quoted", price: event.quote.price, bond: event.quote.bond });
    if (event.type === "asked") tell({ type: "asked", transaction: event.hash as Hex });
    if (event.type === "refunded") refund = event.hash;
  };
  try {
    const { answer, queryId } = await runQuery(queries, command, { signal, onEvent });
    return { type: "answered", answer, transaction: (await store.get(queryId))?.found?.transaction as Hex };
  } catch (error) {
    if (!isQuorateError(error, "QUERY_EXPIRED")) throw error;
    return { type: "refunded", transaction: refund as Hex };
  }
}

/** Submits an answer to a contract that acts on it. This makes the query and its answer public. */
async function act(
  { account, publicClient, wallet, store }: Lender,
  { queryId, desk, applicant }: Extract<LenderCommand, { type: "act" }>,
): Promise<LenderEvent> {
  const record = await store.get(queryId);
  if (record?.quote === undefined || record.found === undefined) throw new Error(`query ${queryId} is not answered`);
  const { person, nonce, subjectKey, subjectNonce, statement, k, found } = record;
  const { quote } = record.quote;
  const { asOf } = statement as { asOf: number };
  const opening = { nonce, subjectRef: subjectRefOf(subjectIdOf(subjectKey, person), subjectNonce), asOf, k };
  const contract = { address: desk, abi: mortgageDeskAbi, account, chain: wallet.chain } as const;
  const accept = await wallet.writeContract({ ...contract, functionName: "accept", args: [quote.dataset] });
  await publicClient.waitForTransactionReceipt({ hash: accept });
  const register = await wallet.writeContract({ ...contract, functionName: "register", args: [applicant, person] });
  await publicClient.waitForTransactionReceipt({ hash: register });
  const approve = await wallet.writeContract({
    ...contract,
    functionName: "approve",
    args: [applicant, opening, quote, found.nullifier],
  });
  await publicClient.waitForTransactionReceipt({ hash: approve });
  const approved = await publicClient.readContract({
    address: desk,
    abi: mortgageDeskAbi,
    functionName: "isApproved",
    args: [applicant],
  });
  return { type: "acted", transactions: [accept, register, approve], approved };
}
