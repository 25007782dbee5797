/**
 * Runs the requester as a separate process. Argument: its JSON settings file. It receives scenarios and sends events
 * over IPC.
 */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { type Hex, sealAad, sealTo, untilAborted } from "@quorate/core/internal";
import { type JobClient, type RunEvent, runJob } from "@quorate/sdk/internal/jobs";
import { type JobRecord, makePackage, type RequesterKeyStore, type Selection } from "@quorate/sdk/internal/steps";
import { createLogger, runService } from "@quorate/service/internal";
import { bytesToHex, hexToBytes } from "viem";
import { toFailedEvent } from "./channel.ts";
import { type Scenario, WALL_TIME_MS } from "./demo/scenarios.ts";
import { findProgram } from "./programs/index.ts";
import { connectJobClient } from "./requester-client.ts";
import type { RequesterCommand, RequesterConfig, RequesterEvent } from "./requester-events.ts";

const config = JSON.parse(readFileSync(process.argv[2] as string, "utf8")) as RequesterConfig;

process.exitCode = await runService(
  async (signal) => {
    const client = await connectJobClient(config);
    const jobs: Promise<void>[] = [];
    process.channel?.ref();
    process.on("message", (command: RequesterCommand) => {
      jobs.push(run(client, command.story, signal).catch(emitFailure));
    });
    emit({ type: "ready" });
    await untilAborted(signal);
    await Promise.allSettled(jobs);
    process.channel?.unref();
  },
  { logger: createLogger({ level: "info", stream: process.stdout }), exit: (code) => process.exit(code) },
);

function emit(event: RequesterEvent): void {
  process.send?.(event);
}

function emitFailure(error: unknown): void {
  console.error(error);
  emit(toFailedEvent(error));
}

async function run(base: JobClient, scenario: Scenario, signal: AbortSignal): Promise<void> {
  const program = findProgram(scenario.program);
  const { manifest: own, files } = await program.build();
  const manifest = { ...own, limits: { ...own.limits, wallTimeMs: WALL_TIME_MS } };
  const { mishap } = scenario;
  const client: JobClient = {
    ...base,
    makePackage(parameters) {
      const prepared = makePackage(parameters);
      const { blocks, cid } = prepared.encrypted;
      const bytes = blocks.reduce((sum, block) => sum + block.bytes.length, 0);
      emit({ type: "packed", files: [...files.keys()], bytes, blocks: blocks.length, cid });
      return prepared;
    },
  };
  const { jobId, from, bytes } = await runJob(
    client,
    { package: { manifest, files }, options: { ...scenario.wishes, token: config.token }, label: scenario.title },
    {
      signal,
      minOffers: scenario.offers,
      // The demo shows a delivery, although the local run has the result.
      deliveryTimeoutMs: 60_000,
      onEvent: forwardEvent,
      async confirm({ jobId, selection }) {
        if (mishap?.kind === "garbage-key")
          await sealGarbage(client.keyStore, jobId, selection, config.organizations[mishap.organization] as Hex);
        return true;
      },
    },
  );
  emit({ type: "result", jobId, from, bytes: bytes.length, ...(await program.check(bytes)) });
}

/** Forwards an SDK event as JSON. */
function forwardEvent(event: RunEvent): void {
  if (event.type === "requested") emit({ type: "requested", jobId: event.jobId });
  else if (event.type === "offer" && event.offer.kind === "offer") {
    const { offer, judgement } = event.offer;
    const { accepted, reasons } = judgement;
    emit({ type: "offer", provider: offer.provider, price: String(offer.price), accepted, reasons });
  } else if (event.type === "selected") {
    const { chosen, refused } = event.selection;
    emit({
      type: "selected",
      chosen: chosen.map(({ offer, role }) => ({ provider: offer.provider, role, price: String(offer.price) })),
      refused: refused.map(({ offer, reasons }) => ({ provider: offer.provider, reasons })),
    });
  } else if (event.type === "opened") emit({ type: "opened", jobId: event.jobId, escrow: String(event.opened.escrow) });
  else if (event.type === "status") {
    const panel = event.view.panel.map(({ provider, role, state }) => ({ provider, role, state }));
    emit({ type: "progress", status: event.view.statusName, panel });
  } else if (event.type === "settled") emit({ type: "settled", jobId: event.jobId, status: "settled" });
}

/**
 * Stores a panel in which one provider's wrapped key is garbage. The real client has no such option: it finds this
 * panel in its store, as if an earlier call had chosen it.
 */
async function sealGarbage(keyStore: RequesterKeyStore, jobId: Hex, selection: Selection, victim: Hex): Promise<void> {
  const record = (await keyStore.get(jobId)) as JobRecord;
  const offers = await Promise.all(
    selection.chosen.map(async ({ offer }) => {
      const isVictim = offer.provider.toLowerCase() === victim.toLowerCase();
      const sealed = await sealTo({
        recipient: offer.encryptionKey,
        purpose: "key-wrap",
        aad: sealAad({ jobId, provider: offer.provider, chainId: config.chainId, market: config.market }),
        plaintext: isVictim ? randomBytes(32) : hexToBytes(record.packageKey),
      });
      return { ...offer, keyWrap: bytesToHex(sealed) };
    }),
  );
  const reasons = selection.chosen.map(({ role, reasons: why }) => ({ role, reasons: why }));
  await keyStore.put({ ...record, selection: { spares: selection.spares, offers, reasons } });
}
