import { existsSync } from "node:fs";
import { join } from "node:path";
import { getChainTimeouts } from "@quorate/chain/internal";
import { type Address, addressSetting, FatalError, type Hex, hashSetting } from "@quorate/core/internal";
import {
  deployContract,
  finishTransaction,
  type SignedTransaction,
  type WriteResult,
} from "@quorate/sdk/internal/actions";
import { getAddress, keccak256 } from "viem";
import * as z from "zod";
import { signedSchema } from "../chain/pay-once.ts";
import { showSending } from "../chain/show-waits.ts";
import type { Context, SigningClient } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { sendOnce } from "../signer/send-once.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import type { Network } from "../state/config.ts";
import { read as ask } from "./plan.ts";

export type Deployed = { readonly address: Address; readonly hash: Hex; readonly block: number };

/** A network's finished and pending deployments. */
export type Deployments = {
  /** The contract deployed from this creation code. */
  find(data: Hex): Deployed | undefined;
  /** Whether a transaction with this creation code was ever signed. */
  isStarted(data: Hex): boolean;
  /** Deploys it exactly once, however often the command is interrupted. */
  deploy(title: string, data: Hex): Promise<Deployed>;
};

/** Keyed by the hash of the creation code. */
const schema = z.record(
  z.string(),
  z.union([z.object({ address: addressSetting, hash: hashSetting, block: z.int() }), signedSchema]),
);
type Entry = z.infer<typeof schema>[string];

/** The selected network's deployments, as saved in the state folder. */
export function openDeployments(context: Context): Deployments {
  const { home, output, signal } = context;
  const { name, network } = context.network();
  const file = join(home, "deployments", `${name}-${network.chainId}.json`);

  const read = (): Readonly<Record<string, Entry>> => {
    const { data } = schema.safeParse(existsSync(file) ? readJsonFile(file, "record of a deployment") : {});
    if (data !== undefined) return data;
    throw new FatalError("CONFIG_INVALID", `${file} is damaged. Restore it, or deploy under another name.`);
  };
  const getEntry = (data: Hex): Entry | undefined => read()[keccak256(data)];
  const keep = (data: Hex, entry: Entry): void =>
    safeWriteFile(file, `${JSON.stringify({ ...read(), [keccak256(data)]: entry }, null, 2)}\n`);

  return {
    find(data) {
      const entry = getEntry(data);
      return entry !== undefined && "address" in entry ? entry : undefined;
    },
    isStarted: (data) => getEntry(data) !== undefined,
    deploy: (title, data) =>
      context.sending(async () => {
        const earlier = getEntry(data);
        if (earlier !== undefined && "address" in earlier) return earlier;

        const client = await context.signer();
        let transactions = earlier?.transactions ?? [];
        const onSigned = (signed: SignedTransaction): void => {
          transactions = [...transactions.filter(({ nonce }) => nonce === signed.nonce), signed];
          keep(data, { signedAt: Date.now(), transactions });
        };
        const options = { signal, onSigned, confirmations: network.confirmations };

        showSending(context, `deploying the ${title}`);
        const send = async (): Promise<WriteResult> =>
          (earlier && (await finishTransaction(client, { ...earlier, ...options }))) ??
          (await deployContract(client, { data, ...options }));
        const { sendingWallet: wallet } = client;
        const key = `deploy ${name} ${keccak256(data)}`;
        const sent = wallet && (await sendOnce(context, client, wallet, key, async () => (await send()).hash));
        const { hash, receipt } = sent === undefined ? await send() : await getResult(client, sent.hash, network);

        const address = getAddress(receipt.contractAddress as Address);
        const deployed = { address, hash, block: Number(receipt.blockNumber) };
        keep(data, deployed);
        await sent?.forget();
        output.step(`deployed the ${title} at ${address}`);
        return deployed;
      }),
  };
}

async function getResult(client: SigningClient, hash: Hex, { confirmations }: Network): Promise<WriteResult> {
  const timeout = getChainTimeouts(client.chainId, confirmations).receiptMs;
  return { hash, receipt: await ask(client.public.waitForTransactionReceipt({ hash, confirmations, timeout })) };
}
