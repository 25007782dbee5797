/**
 * Runs an applicant as a separate process: the SDK's subject client, with its key derived from a wallet. Argument: its
 * settings file. Commands and replies go over IPC.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Hex } from "@quorate/core/internal";
import { deriveSubjectSecret } from "@quorate/proofs";
import { signBlindly } from "@quorate/sdk/internal/checks";
import { fileSubjectStore } from "@quorate/sdk/node";
import { createSubject, type SubjectClient } from "@quorate/sdk/queries";
import { createLogger, keyAccountFrom, runService } from "@quorate/service/internal";
import { createPublicClient, http, keccak256, type PublicClient } from "viem";
import { parseSettings, serveCommands } from "../channel.ts";
import type { ApplicantCommand, ApplicantConfig, ApplicantEvent, KnownProvider } from "./messages.ts";

const config = parseSettings<ApplicantConfig>(readFileSync(process.argv[2] as string, "utf8"));
const wallet = keyAccountFrom(readFileSync(config.secretFile, "utf8").trim() as Hex);

process.exitCode = await runService(
  async (signal) => {
    await serveCommands<ApplicantCommand, ApplicantEvent>(process, { type: "ready" }, run, signal);
  },
  { logger: createLogger({ level: "info", stream: process.stdout }), exit: (code) => process.exit(code) },
);

async function clientAt({ provider, url }: KnownProvider): Promise<{ client: SubjectClient; secret: Uint8Array }> {
  const secret = await deriveSubjectSecret(wallet, provider);
  const publicClient = createPublicClient({ transport: http(config.rpc), pollingInterval: 500 }) as PublicClient;
  const client = createSubject({
    client: { public: publicClient, chainId: config.chainId, market: config.market },
    secret,
    provider,
    providerUrl: url,
    store: fileSubjectStore({ directory: join(config.home, "subject"), key: keccak256(secret, "bytes") }),
    verifiers: config.verifiers as Parameters<typeof createSubject>[0]["verifiers"],
  });
  return { client, secret };
}

async function run(command: ApplicantCommand): Promise<ApplicantEvent> {
  const { client, secret } = await clientAt(command.at);
  switch (command.type) {
    case "enrol":
      await client.enrol({ code: command.code, papers: config.identity });
      await untilPublished(client);
      return { type: "enrolled", subjectKey: client.publicKey };
    case "consent":
      if (command.manner === "blindly") {
        const { sealed } = await signBlindly(client, secret, command.request);
        return { type: "consented", sealed };
      }
      return consent(client, command);
  }
}

/**
 * Waits until this applicant's records are under a Merkle root on chain, because a query against an older root can't be
 * answered. The parent process enforces the timeout.
 */
async function untilPublished(client: SubjectClient): Promise<void> {
  for (;;) {
    const records = await client.records();
    if (records.length > 0 && records.every(({ state }) => state === "published")) return;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

async function consent(
  client: SubjectClient,
  { request, manner }: Extract<ApplicantCommand, { type: "consent" }>,
): Promise<ApplicantEvent> {
  const review = await client.review(request);
  const { words } = review;
  if (manner === "refuses") return { type: "refused", words };
  const { sealed } = await client.consent(request, review);
  return { type: "consented", sealed, words };
}
