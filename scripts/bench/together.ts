// `npm run bench -- together`: how much longer fifteen jobs at once take than one.
import { measureTogether } from "../../packages/devnet/src/testing/together.ts";
import { readOptions } from "../lib/check.ts";

const { json } = readOptions("usage: npm run bench -- together [--json]", { json: { type: "boolean" } });
const together = await measureTogether();
console.log(json ? JSON.stringify({ together }) : together);
