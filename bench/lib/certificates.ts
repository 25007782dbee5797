// Settles a job for every ready program, runs every checker on its certificate and on forgeries, then tries unfair
// jobs.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { programs as allPrograms, type Program } from "@quorate/programs";
import { type Certificate, checkCertificate, encodeCertificate, parseCertificate } from "@quorate/sdk";
import { buildForgeries, type Genuine } from "../../packages/sdk/src/testing/forgeries.ts";
import { launchChromium } from "../../scripts/lib/chromium.ts";
import { ensureBuilt } from "../../scripts/web.ts";
import { ok } from "../../test/e2e/cli/quorate.ts";
import { startWebMarket, type WebMarket } from "../../test/e2e/web/support/local-market.ts";
import { type Reader, startReader } from "./certificate-reader.ts";
import { pickSize } from "./options.ts";
import { measureUnfairJobs } from "./unfair-jobs.ts";

/** Some forgeries mix two jobs. */
const programs = pickSize<readonly Program[]>(allPrograms, allPrograms.slice(0, 2));

/** Runs a program on three providers as the market's requester, and returns two certificates for it. */
async function certify({ folder }: WebMarket, { name, version, example }: Program) {
  const home = join(folder, "requester");
  const table = join(folder, example.file);
  writeFileSync(table, example.text);
  const set = Object.entries(example.options).flatMap(([option, value]) => ["--set", `${option}=${value}`]);
  const quorate = (...args: readonly string[]) =>
    ok(["job", ...args, "--passphrase-file", join(home, "passphrase")], { home });
  const { jobId } = await quorate("run", `${name}@${version}`, "--price", "150", "--yes", "--data", table, ...set);
  const shown = async (shows: string) => {
    const file = join(folder, `${name}-${shows}.json`);
    await quorate("certify", jobId as string, "--show", shows, "--out", file);
    return parseCertificate(readFileSync(file, "utf8"));
  };
  return { everything: await shown("everything"), program: await shown("program") };
}

/**
 * All four checkers must accept an honest certificate and name its program: warning about everything would mislead too.
 */
async function check(local: WebMarket, reader: Reader, { title, version }: Program, certificate: Certificate) {
  const { chainId, market, rpc } = local.network;
  const text = encodeCertificate(certificate);
  const began = performance.now();
  const { sentence, package: pkg } = await checkCertificate(text, { accepts: { chainId, market }, rpc });
  const seconds = (performance.now() - began) / 1_000;
  if (pkg === undefined) throw new Error(sentence);
  for (const [checker, reading] of Object.entries(await reader.ask(certificate, { again: true }))) {
    const isNamed = reading.sentence.includes(` as the result of ${title} ${version}`);
    if (!isNamed || /hidden|trust list/.test(reading.sentence)) throw new Error(`${checker}: ${reading.sentence}`);
  }
  return { seconds, pkg, bytes: text.length };
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/**
 * Measures on a local market of its own. `forged` names the forgeries that weren't refused, `misled` each unfair job
 * and checker that misled.
 */
export async function measureCertificates() {
  await ensureBuilt(console.error);
  await using local = await startWebMarket();
  await using browser = await launchChromium();
  const reader = await startReader(local, browser);
  const unfair = await measureUnfairJobs(local, reader);
  const made: (Omit<Genuine, "another"> & Awaited<ReturnType<typeof check>>)[] = [];
  for (const program of programs) {
    const certificates = await certify(local, program);
    // The requester's initial funds don't cover every version of every program.
    await local.fund(certificates.everything.request.requester, 500);
    made.push({ ...certificates, ...(await check(local, reader, program, certificates.everything)) });
    console.log(`${program.title} ${program.version}: accepted, and checked in four ways`);
  }
  const { chainId, market, rpc } = local.network;
  const forged: string[] = [];
  for (const [index, one] of made.entries()) {
    const another = made.at(index - 1)?.everything ?? one.everything;
    const forgeries = buildForgeries({ ...one, another });
    assert.ok(forgeries.length > 0, "nothing was forged");
    for (const { name, certificate } of forgeries) {
      const { verdict } = await checkCertificate(certificate, { accepts: { chainId, market }, rpc });
      if (verdict !== "refused") forged.push(name);
    }
  }
  const figures = {
    programs: programs.length,
    checked: made.length,
    forgedAccepted: forged.length,
    unfairJobs: unfair.count,
    misled: unfair.misled.length,
    bytesMedian: median(made.map(({ bytes }) => bytes)),
    checkSeconds: Number(median(made.map(({ seconds }) => seconds)).toFixed(2)),
  };
  return { figures, forged, misled: unfair.misled };
}
