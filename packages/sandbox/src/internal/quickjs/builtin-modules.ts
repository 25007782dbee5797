import type { Engine } from "@quorate/core/internal";
import { hasCompatLayer, hasStreams } from "../engines.ts";

/** Modules of Node that programs find, with the names that they can import. */
const EXPORTS: Readonly<Record<string, string>> = {
  buffer: "Buffer",
  crypto: "createHash getRandomValues randomBytes randomFillSync randomUUID webcrypto",
  fs: "appendFile appendFileSync existsSync mkdir mkdirSync promises readFile readFileSync readdir readdirSync statSync writeFile writeFileSync",
  "fs/promises": "appendFile mkdir readFile readdir writeFile",
  os: "EOL",
  path: "basename delimiter dirname extname format isAbsolute join normalize parse posix relative resolve sep",
  process: "argv cwd env exit nextTick platform stderr stdout",
  timers: "clearImmediate clearInterval clearTimeout setImmediate setInterval setTimeout",
  url: "URL URLSearchParams",
};

const ASSERTIONS =
  "AssertionError deepEqual deepStrictEqual doesNotMatch doesNotReject doesNotThrow equal fail ifError match notDeepEqual notDeepStrictEqual notEqual notStrictEqual ok rejects strict strictEqual throws";

/** The modules with the compatibility layer. */
const COMPAT_EXPORTS: Readonly<Record<string, string>> = {
  ...EXPORTS,
  assert: ASSERTIONS,
  "assert/strict": ASSERTIONS,
  crypto: `${EXPORTS.crypto} createHmac hash`,
  events: "EventEmitter once",
  util: "TextDecoder TextEncoder callbackify debuglog deprecate format formatWithOptions inherits inspect isDeepStrictEqual promisify stripVTControlCharacters types",
};

/** The modules with the layer for streams. */
const STREAM_EXPORTS: Readonly<Record<string, string>> = {
  ...COMPAT_EXPORTS,
  fs: `${EXPORTS.fs} createReadStream createWriteStream`,
  process: `${EXPORTS.process} stdin`,
  readline: "createInterface promises",
  "readline/promises": "createInterface",
  stream: "Duplex PassThrough Readable Stream Transform Writable compose finished pipeline promises",
  "stream/promises": "finished pipeline",
  string_decoder: "StringDecoder",
  url: `${EXPORTS.url} fileURLToPath pathToFileURL`,
};

/**
 * Source of a module that hands on what `require` gives.
 *
 * @param specifier `fs` or `node:fs`.
 * @returns Undefined for modules that aren't there.
 */
export function builtinModule(engine: Engine, specifier: string): string | undefined {
  const modules = getExports(engine);
  const name = nameOf(specifier);
  if (!Object.hasOwn(modules, name)) return undefined;

  const names = (modules[name] as string).split(" ").join(", ");
  return `const found = require("${name}"); export default found; export const { ${names} } = found;`;
}

function getExports(engine: Engine): Readonly<Record<string, string>> {
  if (hasStreams(engine)) return STREAM_EXPORTS;
  return hasCompatLayer(engine) ? COMPAT_EXPORTS : EXPORTS;
}

function nameOf(specifier: string): string {
  return specifier.replace(/^node:/, "");
}
