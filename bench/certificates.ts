// `npm run bench -- certificates`: whether certificates are checked in all ways, and forgeries refused.

import { readOptions } from "../scripts/lib/check.ts";
import { measureCertificates } from "./lib/certificates.ts";

const USAGE = `usage: npm run bench -- certificates [--json]

Runs each ready program with its example on a local market, and checks the certificate of the result by the SDK, the command line, the web
app and the element for pages. Then forges it, in some forty ways.`;

const { json } = readOptions(USAGE, { json: { type: "boolean" } });
const { figures, forged } = await measureCertificates();
console.log(json ? JSON.stringify({ certificates: figures }) : figures);
if (forged.length > 0) throw new Error(`accepted, though forged: ${forged.join(", ")}`);
