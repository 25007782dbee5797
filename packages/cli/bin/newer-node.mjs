// Lets operators run a newer release of the pinned Node, such as one with security fixes. A provider that computes
// differently from the others loses its bond, so the release must first reproduce the sandbox's recorded results.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { getPartsFolder } from "./download.mjs";

/** @typedef {{ passed: boolean, message: string }} Verdict */

const sandbox = fileURLToPath(new URL("../../sandbox/dist", import.meta.url));
const script = join(sandbox, "check-node.js");
/** The check's exit codes for equal and for different results. Any other failure may not recur. */
const CONCLUSIVE = [0, 3];
const TIMEOUT_MS = 900_000;

/** Whether a version is a later release of the same major version. @param {string} version @param {string} pinned */
export function isNewerRelease(version, pinned) {
  const isSameMajor = version.split(".")[0] === pinned.split(".")[0];
  return isSameMajor && /^\d+\.\d+\.\d+$/.test(version) && version.localeCompare(pinned, "en", { numeric: true }) > 0;
}

/** A verdict holds for one binary and one version of the check. */
function getVerdictFile() {
  const { size, mtimeMs } = statSync(process.execPath);
  const hash = createHash("sha256").update(`${process.execPath} ${size} ${mtimeMs}`);
  for (const file of [script, join(sandbox, "answers.json")]) hash.update(readFileSync(file));
  return join(getPartsFolder(), `verdict-${process.versions.node}-${hash.digest("hex").slice(0, 12)}.json`);
}

/** @returns {Verdict | undefined} */
function readVerdict() {
  try {
    return JSON.parse(readFileSync(getVerdictFile(), "utf8"));
  } catch {
    return undefined;
  }
}

/** @param {Verdict} verdict */
function saveVerdict(verdict) {
  try {
    const file = getVerdictFile();
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, JSON.stringify(verdict));
  } catch {
    // A system service can't write to the cache, and checks at every start.
  }
}

/** @returns {Verdict} */
function runCheck() {
  const { node } = process.versions;
  console.error(`Checking that Node ${node} computes the same results as the providers' Node. This can take a minute.`);
  const { status, stdout } = spawnSync(process.execPath, [script, sandbox], {
    stdio: ["ignore", "pipe", 2],
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });

  const verdict = { passed: status === 0, message: stdout?.trim() || `Node ${node} couldn't be checked.` };
  if (status !== null && CONCLUSIVE.includes(status)) saveVerdict(verdict);
  return verdict;
}

/** Whether the running Node may replace the pinned version. @param {string} pinned */
export function verifyRunningNode(pinned) {
  if (!isNewerRelease(process.versions.node, pinned)) return false;
  if (process.env.QUORATE_VERIFIED_NODE === process.versions.node) return true;

  const { passed, message } = readVerdict() ?? runCheck();
  // The restarted command and its sandbox read this.
  if (passed) process.env.QUORATE_VERIFIED_NODE = process.versions.node;
  else console.error(`${message} Using Node ${pinned} instead.`);
  return passed;
}
