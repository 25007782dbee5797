// Checks of the endpoints, the clock, the contracts and this member's account.

import { formatGasMoney, rpcTransport } from "@quorate/chain/internal";
import { endpointName } from "@quorate/core/internal";
import { getFunds } from "@quorate/sdk/actions";
import { createPublicClient } from "viem";
import { listKeyNames } from "../account/key-files.ts";
import { describeEndpointFailure } from "../chain/rpc-clients.ts";
import { chooseToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { describeKeys } from "../network/ceremony.ts";
import { describeUnconfirmed, verifyBytecode } from "../network/verify.ts";
import { findClockProblems } from "../server/setup-checks.ts";
import { isLocal, type Network } from "../state/config.ts";
import type { Finding } from "./finding.ts";

const MAX_LAG_S = 60;
const TIMEOUT_MS = 10_000;

type Head = { readonly chainId: number; readonly number: bigint; readonly time: number };

export async function checkEndpoints(context: Context): Promise<readonly Finding[]> {
  const { name, network } = context.network();
  const heads = await Promise.all(network.rpc.map((url) => readHead(network, url, context.signal)));
  const times = heads.map((head) => (typeof head !== "string" && head.chainId === network.chainId ? head.time : 0));
  const fix = `To name others: quorate network add ${name} --rpc URL URL`;

  const findings = heads.map((head, index): Finding => {
    const subject = `endpoint ${endpointName(network.rpc[index] as string)}`;
    if (typeof head === "string") return { status: "warning", subject, text: `${head} ${fix}` };
    if (head.chainId !== network.chainId)
      return { status: "failed", subject, text: `It serves chain ${head.chainId}. ${fix}` };

    const lagS = Math.max(...times) - head.time;
    if (lagS > MAX_LAG_S) return { status: "warning", subject, text: `It's ${lagS} s behind another one. ${fix}` };
    return { status: "ok", subject, text: `block ${head.number}` };
  });

  const subject = "endpoints";
  const working = findings.filter(({ status }) => status === "ok").length;
  const needed = Math.min(network.agreement ?? 2, network.rpc.length);
  if (working < needed)
    return [...findings, { status: "failed", subject, text: `You need ${needed} working, and have ${working}.` }];
  if (network.rpc.length > 1 || network.agreement === 1 || isLocal(network)) return findings;
  return [...findings, { status: "warning", subject, text: `You rely on one RPC endpoint. ${fix}` }];
}

async function readHead({ rpcLimits: limits }: Network, url: string, signal: AbortSignal): Promise<Head | string> {
  const mayWait = (_host: string, lockoutMs: number): boolean => lockoutMs <= TIMEOUT_MS;
  const options = { limits, retries: 1, timeoutMs: TIMEOUT_MS, mayWait, getSignal: () => signal };
  const node = createPublicClient({ transport: rpcTransport([url], options) });

  try {
    const [chainId, { number, timestamp }] = await Promise.all([node.getChainId(), node.getBlock()]);
    return { chainId, number, time: Number(timestamp) };
  } catch (error) {
    signal.throwIfAborted();
    return describeEndpointFailure(error);
  }
}

export async function checkClock(context: Context): Promise<readonly Finding[]> {
  const subject = "clock";
  const findings: Finding[] = [];
  const warn = (text: string): void => void findings.push({ status: "warning", subject, text });

  const problems = await findClockProblems({ ...context, output: { ...context.output, warn } });
  for (const problem of problems) findings.push({ status: "failed", subject, text: `${problem}.` });
  if (findings.length > 0) return findings;

  // A local chain's time isn't compared, and its relays may be down.
  const text = isLocal(context.network().network) ? "no relay reports another time" : "in step with the market";
  return [{ status: "ok", subject, text }];
}

export async function checkContracts(context: Context): Promise<readonly Finding[]> {
  const { network } = context.network();
  const contracts = await verifyBytecode(context, network);
  const doubt = describeUnconfirmed(network, contracts);
  return [
    { status: doubt ? "warning" : "ok", subject: "contracts", text: doubt ?? `all ${contracts.length} verified` },
  ];
}

export async function checkProvingKeys(context: Context): Promise<readonly Finding[]> {
  const lines = await describeKeys(context.network().network);
  return lines.map((text) => ({
    status: /unsafe|forge/i.test(text) ? "warning" : "ok",
    subject: "proving keys",
    text,
  }));
}

export async function checkAccount(context: Context): Promise<readonly Finding[]> {
  if (listKeyNames(context.home).length === 0)
    return [
      { status: "warning", subject: "account", text: `You have no key. Make one: ${context.next("account new NAME")}` },
    ];

  const account = context.address();
  const [reader, token] = await Promise.all([context.reader(), chooseToken(context, undefined)]);
  const [wei, { wallet, free }] = await Promise.all([
    reader.public.getBalance({ address: account }),
    getFunds(reader, { token: token.address, account }),
  ]);

  const subject = `account ${account}`;
  const text = `${token.format(wallet + free)} and ${formatGasMoney(reader.chainId, wei)}`;
  if (wei > 0n && wallet + free > 0n) return [{ status: "ok", subject, text }];
  return [{ status: "warning", subject, text: `It has ${text}. Paying for a job takes both.` }];
}
