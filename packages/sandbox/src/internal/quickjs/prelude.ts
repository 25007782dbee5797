import type { Engine } from "@quorate/core/internal";
import { COMPAT } from "../../generated/compat.ts";
import { ADDITIONS, PLATFORM } from "../../generated/platform.ts";
import { STREAMS } from "../../generated/streams.ts";
import {
  hasCompatLayer,
  hasIntl,
  hasOwnDataPath,
  hasStreams,
  hasUnsignedBigInts,
  isBare,
  isEarlier,
  isLikeNode,
} from "../engines.ts";
import { CompatOperation } from "./compat-operations.ts";
import { withoutUtcAdvice } from "./libraries.ts";
import { Operation } from "./operations.ts";

/**
 * Runs inside QuickJS before the program: builds the documented global API out of the host's function and replaces what
 * would differ between hosts. It is an expression whose value is a function of the host's function and of the facts that
 * the host knows, as JSON. Everything here is within the program's own reach: a program that breaks it breaks its own
 * output. Only what is handed to the host is made here of what the program cannot replace.
 *
 * @param engine Of the package: programs of earlier versions find what they found.
 * @param names Of the files that the program can read.
 */
export function preludeOf(engine: Engine, names: readonly string[]): string {
  const prelude = getRecentPrelude(engine);
  // Every byte of the platform counts toward the fuel of released engines, so the alias is switched off in the built text.
  if (hasOwnDataPath(engine, names)) return prelude.replace('.startsWith("data/")', '.startsWith("/")');
  if (isBare(engine)) return isEarlier(engine) ? EARLIER_PRELUDE : BARE_PRELUDE;
  if (isLikeNode(engine)) return prelude;
  return hasIntl(engine) ? LANGUAGES_PRELUDE : PLATFORM_PRELUDE;
}

function getRecentPrelude(engine: Engine): string {
  if (hasStreams(engine)) return STREAMS_PRELUDE;
  if (hasCompatLayer(engine)) return COMPAT_PRELUDE;
  return hasUnsignedBigInts(engine) ? UNSIGNED_BIGINT_PRELUDE : SIGNED_BIGINT_PRELUDE;
}

/** Bytes of a view, whatever the program made of its properties. */
const BYTES_OF = `
  const partsOf = (prototype) => ({
    buffer: getter(prototype, "buffer"),
    offset: getter(prototype, "byteOffset"),
    length: getter(prototype, "byteLength"),
  });
  const ofArray = partsOf(views);
  const ofView = partsOf(DataView.prototype);
  const kindOf = getter(views, Symbol.toStringTag);
  function bytesOf(view) {
    const { buffer, offset, length } = apply(kindOf, view, []) === undefined ? ofView : ofArray;
    return new Bytes(apply(buffer, view, []), apply(offset, view, []), apply(length, view, []));
  }`;

/** Finds the number by which the host knows a file. */
const KNOWN = `
  const known = (name) => {
    const index = typeof name === "string" ? files.indexOf(name) : -1;
    if (index < 0) throw new RangeError("no such file: " + String(name));
    return index;
  };`;

/** The same with files that the program wrote: their numbers follow that of standard input. */
const KNOWN_AND_WRITTEN = `
  const { get, set } = Map.prototype;
  const written = new Map();
  const known = (name) => {
    const index = +(typeof name === "string" ? apply(get, written, [name]) ?? files.indexOf(name) : -1);
    if (!(index >= 0)) throw new RangeError("no such file: " + String(name));
    return index;
  };
  const writing = (appends) => (name, data) => {
    const isText = typeof name === "string" && apply(plainTest, plain, [name]) !== null;
    const stream = isText ? host(${Operation.OpenFile}, name, appends) : 0;
    if (stream === 0) throw new TypeError("no file can have this name: " + String(name));
    apply(set, written, [name, files.length + stream - 2]);
    send(stream, data);
  };`;

/** Asks the host in the name of what is added to the language: what crosses is text, a number or a buffer, whatever the program changed. */
const ASKING = `
  const asking = {
    ask: (operation, given, more) => host(+operation, typeof given === "string" ? given : +given, +more),
    encode(text) {
      if (typeof text !== "string") throw new TypeError("no text");
      const isPlain = apply(plainTest, plain, [text]) !== null;
      return isPlain ? host(${Operation.EncodeText}, text) : host(${Operation.EncodeJson}, stringify(text));
    },
    decode(buffer, how) {
      apply(sizeOf, buffer, []);
      return host(${Operation.Decode}, buffer, +how);
    },
  };`;

/** Takes random numbers from the host, many at a time. */
const RANDOM = `
  let numbers = new Numbers(0);
  let next = 0;
  const { random } = {
    random() {
      if (next === numbers.length) {
        numbers = new Numbers(host(${Operation.Random}));
        next = 0;
      }
      return numbers[next++];
    },
  };
  define(Math, "random", random);`;

/** What a version of the prelude does in its own way. */
type Version = {
  readonly definitions: string;
  readonly bytesOfData: string;
  readonly known: string;
  readonly names: string;
  /** More of `quorate.files`. */
  readonly files: string;
  readonly random: string;
  readonly more: string;
  /** What the program gives back by being a module. */
  readonly exported: string;
  /** Runs once the exported result is known. */
  readonly onResult: string;
  readonly result: string;
};

const BARE: Version = {
  definitions: BYTES_OF,
  bytesOfData: "bytesOf(data)",
  known: KNOWN,
  names: "files.slice()",
  files: "",
  random: RANDOM,
  more: "",
  exported: "namespace.default",
  onResult: "",
  result: "{ run, flush, describe }",
};
const BARE_PRELUDE = textOf(BARE);
const EARLIER_PRELUDE = textOf({
  ...BARE,
  definitions: "",
  bytesOfData: "new Bytes(data.buffer, data.byteOffset, data.byteLength)",
});
const WITH_PLATFORM: Version = {
  ...BARE,
  known: KNOWN_AND_WRITTEN,
  names: "[...new Set([...files, ...written.keys()])].sort()",
  files: " write: writing(0), append: writing(1),",
  more: `${ASKING}
  const platform = ${PLATFORM}({
    ...asking, quorate, send, program: parse(facts).program,
    bytesOf: (data) => (isView(data) ? bytesOf(data) : new Bytes(data)),
  });`,
  exported: '"default" in namespace ? namespace.default : platform.exported()',
  result: "{ run, flush, describe, tick: platform.tick }",
};
const PLATFORM_PRELUDE = textOf(WITH_PLATFORM);
const WITH_LANGUAGES: Version = {
  ...WITH_PLATFORM,
  more: `${WITH_PLATFORM.more}
  const end = ${ADDITIONS}({ ask: asking.ask, quorate, bytesOf: (data) => (isView(data) ? bytesOf(data) : new Bytes(data)) });`,
  result: "{ run, flush: () => { flush(); end(); }, describe, tick: platform.tick }",
};
const LANGUAGES_PRELUDE = textOf(WITH_LANGUAGES);
const SIGNED_BIGINT_PRELUDE = textOf({ ...WITH_LANGUAGES, random: "" });

/** From 32 bits on, QuickJS's `asUintN` returns the signed value. */
const AS_UINT_N = `
  const { asIntN } = BigInt;
  define(BigInt, "asUintN", (bits, value) => {
    const signed = asIntN((bits = +bits), value);
    return signed < 0n ? signed + (1n << BigInt(Math.trunc(bits))) : signed;
  });`;
const WITH_UNSIGNED_BIGINTS: Version = { ...WITH_LANGUAGES, random: "", more: WITH_LANGUAGES.more + AS_UINT_N };
const UNSIGNED_BIGINT_PRELUDE = textOf(WITH_UNSIGNED_BIGINTS);

/** @param layer Runs between the platform and the compatibility layer. */
const withCompat = (layer: string): Version => ({
  ...WITH_UNSIGNED_BIGINTS,
  more: `${withoutUtcAdvice(WITH_UNSIGNED_BIGINTS.more)}${layer}
  const compat = ${COMPAT}({
    ask: asking.ask, encode: asking.encode, quorate, send, bytesOf,
    askWithBuffer(operation, buffer, number) {
      apply(sizeOf, buffer, []);
      return host(+operation, buffer, +number);
    },
  });`,
  exported: '"default" in namespace ? namespace.default : compat.runsItself() ? undefined : platform.exported()',
  onResult: `
    if (result !== undefined) host(${CompatOperation.DiscardLog});`,
  result: "{ run, flush: () => { flush(); end(); }, describe, tick: platform.tick, start: compat.start }",
});
const COMPAT_PRELUDE = textOf(withCompat(""));
const STREAMS_PRELUDE = textOf(withCompat(`${STREAMS}({ ask: asking.ask, program: parse(facts).program });`));

function textOf(version: Version): string {
  const { definitions, bytesOfData, known, names, files, random, more, exported, onResult, result } = version;
  return String.raw`(function (host, facts) {
  "use strict";
  const { stringify, parse } = JSON;
  const { apply } = Reflect;
  const { isView } = ArrayBuffer;
  const Bytes = Uint8Array;
  const Numbers = Float64Array;
  const getter = (prototype, name) => Object.getOwnPropertyDescriptor(prototype, name).get;
  const views = Object.getPrototypeOf(Bytes.prototype);
  const bufferOf = getter(views, "buffer");
  const sizeOf = getter(ArrayBuffer.prototype, "byteLength");
  const { subarray } = views;
  const { slice, charCodeAt: codeAt } = String.prototype;${definitions}
  const isHigh = (code) => code >= 0xd800 && code <= 0xdbff;
  const { args, env, files } = parse(facts);

  // What crosses to the host as text: no NUL and no half of a pair.
  const plain = /^[^\0\ud800-\udfff]*$/u;
  const plainTest = plain.exec;

  // Pieces, so that a large output needs little memory beside its own.
  function sendBytes(stream, bytes) {
    for (let at = 0; at < bytes.length; at += 1048576) {
      host(${Operation.WriteBytes}, stream, apply(bufferOf, new Bytes(apply(subarray, bytes, [at, at + 1048576])), []));
    }
  }

  // JSON carries every character across; a lone half of a pair becomes U+FFFD there, as in the Encoding Standard.
  function sendOdd(stream, text) {
    for (let at = 0, end; at < text.length; at = end) {
      end = at + 262144;
      if (isHigh(apply(codeAt, text, [end - 1]))) end -= 1;
      host(${Operation.WriteJson}, stream, stringify(apply(slice, text, [at, end])));
    }
  }

  // Short pieces of output are joined: each crossing to the host costs as much as many instructions.
  let waiting = "";
  function flush() {
    const text = waiting;
    waiting = "";
    if (text !== "") host(${Operation.WriteText}, 1, text);
  }

  function send(stream, data) {
    if (typeof data === "string" && apply(plainTest, plain, [data]) !== null) {
      if (stream !== 1) host(${Operation.WriteText}, stream, data);
      else if ((waiting += data).length >= 16384) flush();
      return;
    }
    if (stream === 1) flush();
    if (typeof data === "string") sendOdd(stream, data);
    else if (isView(data)) sendBytes(stream, ${bytesOfData});
    else {
      try {
        apply(sizeOf, data, []);
      } catch {
        throw new TypeError("write takes a string, an ArrayBuffer or a view of one");
      }
      sendBytes(stream, new Bytes(data));
    }
  }

  // Errors, maps, sets and large integers have no JSON of their own, and an object may hold itself.
  function replacer() {
    const above = [];
    return function (_key, value) {
      if (typeof value === "bigint") return value + "n";
      if (typeof value !== "object" || value === null) return value;
      while (above.length > 0 && above[above.length - 1] !== this) above.pop();
      if (above.includes(value)) return "[circular]";
      above.push(value);
      if (value instanceof Error) return String(value);
      if (!(value instanceof Map || value instanceof Set)) return value;
      const list = [...value];
      above.push(list);
      return list;
    };
  }
  function show(value) {
    if (typeof value === "string") return value;
    try {
      if (typeof value !== "object" || value === null || value instanceof Error) return String(value);
      return stringify(value, replacer()) ?? String(value);
    } catch {
      return "[object]";
    }
  }
  const describe = (value) => (value instanceof Error ? show(value) + "\n" + String(value.stack).trimEnd() : show(value));
  const line = (stream, text) => (...values) => send(stream, values.map(text).join(" ") + "\n");
${known}
  const bytes = (file) => new Bytes(host(${Operation.Bytes}, file));
  function text(file) {
    const parts = [];
    host(${Operation.OpenText}, file);
    for (let part = host(${Operation.NextText}); part !== undefined; part = host(${Operation.NextText})) {
      parts.push(part[0] === "=" ? part.slice(1) : parse(part));
    }
    return parts.length === 1 ? parts[0] : parts.join("");
  }

  const input = files.length;
  const quorate = Object.freeze({
    args: Object.freeze(args),
    env: Object.freeze(env),
    input: Object.freeze({ text: () => text(input), bytes: () => bytes(input) }),
    files: Object.freeze({
      names: () => ${names},
      text: (name) => text(known(name)),
      bytes: (name) => bytes(known(name)),${files}
    }),
    write: (data) => send(1, data),
    exit: (code = 0) => {
      const exitCode = +code;
      flush();
      host(${Operation.Exit}, exitCode);
    },
  });

  const log = line(2, describe);
  const counts = new Map();
  const timers = new Map();
  const console = Object.freeze({
    log, info: log, debug: log, warn: log, error: log, trace: log, dir: log, table: log, group: log, groupCollapsed: log,
    groupEnd() {},
    assert(holds, ...values) { if (!holds) log("Assertion failed", ...values); },
    count(label = "default") {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      log(show(label) + ": " + counts.get(label));
    },
    countReset(label = "default") { counts.delete(label); },
    time(label = "default") { timers.set(label, Date.now()); },
    timeLog(label = "default", ...values) { log(show(label) + ": " + (Date.now() - timers.get(label)) + " ms", ...values); },
    timeEnd(label = "default") { console.timeLog(label); timers.delete(label); },
  });

  const define = (target, name, value) =>
    Object.defineProperty(target, name, { value, enumerable: false, writable: true, configurable: true });
  define(globalThis, "quorate", quorate);
  define(globalThis, "print", line(1, show));
  define(globalThis, "console", console);${random}${more}

  async function run(namespace) {
    let result = ${exported};
    if (typeof result === "function") result = result(quorate);
    result = await result;${onResult}
    if (result === undefined) {
      // Nothing to add.
    } else if (typeof result === "string" || result instanceof ArrayBuffer || isView(result)) send(1, result);
    else {
      const json = stringify(result);
      if (json === undefined) throw new TypeError("the result of the program has no JSON form");
      send(1, json + "\n");
    }
  }
  return ${result};
})`;
}
