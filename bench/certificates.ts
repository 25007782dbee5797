// `npm run bench -- certificates`: every checker accepts honest certificates, rejects forgeries and flags unfair jobs.

import { requirePrograms } from "../scripts/test/requirements.ts";
import { measureCertificates } from "./lib/certificates.ts";
import { readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- certificates [--json]

Runs each ready program with its example on a local market, and checks the certificate of the result by the SDK, the command line, the web
app and the element for pages. Then forges it, in some forty ways.

Also settles unfair jobs by the market's rules, and shows their certificates to the same four checkers. A checker has misled its reader
unless its first sentence names the job's flaw. It also has if it names a ready program that didn't run unchanged.`;

const { json } = readBenchOptions(USAGE, { json: { type: "boolean" } });
requirePrograms("chromium-headless-shell");
const { figures, forged, misled } = await measureCertificates();
console.log(json ? JSON.stringify({ certificates: figures }) : figures);
if (forged.length > 0) throw new Error(`accepted, though forged: ${forged.join(", ")}`);
if (misled.length > 0) throw new Error(`misled:\n${misled.join("\n")}`);
