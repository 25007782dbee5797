/// <reference path="./snarkjs.d.ts" />
// Runs one step of a trusted setup, then exits. A contributor's secret exists only in this process.
import { createHash, randomBytes } from "node:crypto";
import { powersOfTau, zKey } from "snarkjs";
import { loadCurve } from "./curve.ts";
import type { Contribution, SetupReply, SetupRequest, SetupSteps } from "./setup.ts";

/** snarkjs reports failures and contributions only to its logger. */
const log: string[] = [];
const note = (text: string): void => void log.push(text);
const logger = { info: note, warn: note, error: note, debug: () => {} };
const getFailure = (): Error => new Error(log.at(-1)?.trim() ?? "a contribution is invalid");

const steps: SetupSteps = {
  async verifyPhase1({ phase1 }) {
    if (!(await powersOfTau.verify(phase1, logger))) throw getFailure();
  },

  async initialize({ constraints, phase1, to }) {
    if ((await zKey.newZKey(constraints, phase1, to, logger)) === -1) throw getFailure();
  },

  async contribute({ from, to, name, entropy }) {
    const secret = createHash("sha512").update(randomBytes(64)).update(entropy).digest("hex");
    const hash = await zKey.contribute(from, to, name, secret);
    return { name, hash: Buffer.from(hash).toString("hex") };
  },

  async addBeacon({ from, to, beacon, exponent }) {
    if (!(await zKey.beacon(from, to, "beacon", beacon, exponent, logger))) throw getFailure();
  },

  async verify({ initial, phase1, key }) {
    if (!(await zKey.verifyFromInit(initial, phase1, key, logger))) throw getFailure();
    return { contributions: readContributions(), verificationKey: await zKey.exportVerificationKey(key) };
  },
};

/** The log has the newest first, and a beacon's value on the next line. */
function readContributions(): readonly Contribution[] {
  const found = log.flatMap((text, line): Contribution[] => {
    const [, name, hash] = /^contribution #\d+ ([\s\S]*):\n([\s\da-f]+)$/.exec(text) ?? [];
    const [, beacon] = /^Beacon generator: (\w*)/.exec(log[line + 1] ?? "") ?? [];
    if (name === undefined || hash === undefined) return [];
    return [{ name, hash: hash.replace(/\s/g, ""), ...(beacon !== undefined && { beacon }) }];
  });
  return found.reverse();
}

async function run({ step, parameters }: SetupRequest): Promise<SetupReply> {
  try {
    await loadCurve();
    return { result: await steps[step](parameters as never) };
  } catch (error) {
    return { failure: (error as Error).message };
  }
}

process.once("disconnect", () => process.exit());
process.once("message", (request: SetupRequest) => {
  void run(request).then((reply) => process.send?.(reply, () => process.exit()));
});
