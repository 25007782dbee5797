// `npm run bench -- import`: time and memory to import a million records.

import { measureImport } from "./lib/import.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- import [--rows 1000000] [--json]

Imports a CSV file of people with ID details and an income each into an empty data provider.`;

const { rows, json } = readBenchOptions(USAGE, { rows: { type: "string" }, json: { type: "boolean" } });
const result = await measureImport(Number(rows ?? pickSize(1_000_000, 100)));
console.log(json ? JSON.stringify({ import: result }) : result);
