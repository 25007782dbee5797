import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { policySchema } from "@quorate/agent/internal";
import { isQuorateError } from "@quorate/core";
import { parseImportMapping } from "@quorate/domain/internal";
import { parseDatasetDefinition, parseStatement } from "@quorate/proofs/internal";
import { createKeystore, loadPolicyFile } from "@quorate/service/internal";
import { assertCode, testAddress } from "@quorate/testkit";
import { readPassphrase } from "./account/passphrase.ts";
import { findDataProviderSettings } from "./data-provider/settings.ts";
import { createContext } from "./framework/context.ts";
import { readJsonFile, readTextFile } from "./input/json-file.ts";
import { createOutput } from "./output/output.ts";
import { readProvider } from "./provider/settings.ts";
import { readConfig } from "./state/config.ts";
import { readTrust } from "./state/trust-file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-written-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const never = new AbortController().signal;

const attribute = { name: "Löhne", unit: "EUR", scale: 2, signed: false, description: "" };
/** Each kind of user-edited file, with its reader and path. */
const kinds: Readonly<Record<string, readonly [file: string, json: object, read: (path: string) => unknown]>> = {
  definition: [
    "definition.json",
    { version: 1, name: "Löhne", history: false, attributes: [attribute], scorecards: [] },
    (path) => readJsonFile(path, "definition", parseDatasetDefinition),
  ],
  statement: [
    "statement.json",
    { kind: "attribute", attribute, relation: "at-least", value: "5", asOf: 0 },
    (path) => readJsonFile(path, "statement", parseStatement),
  ],
  mapping: [
    "mapping.json",
    {
      version: 1,
      subject: { column: "Löhne" },
      records: [
        { attribute: "Löhne", value: { column: "a" }, validFrom: "2026-01-01", validUntil: "2026-12-31", budget: 3 },
      ],
    },
    (path) => parseImportMapping(readTextFile(path, "mapping")),
  ],
  policy: [
    "policy.json",
    {
      version: 1,
      requesters: { mode: "any" },
      tokens: { [testAddress(2)]: { prices: { base: "1" }, bond: { most: "5" } } },
      panel: { known: [{ organization: "Löhne", providers: [testAddress(1)] }] },
    },
    (path) => loadPolicyFile(path, policySchema),
  ],
  "trust list": [
    "trust.json",
    { version: 1, allow: [{ provider: testAddress(1), organization: "Löhne" }] },
    () => readTrust(folder),
  ],
  "settings of networks": ["config.json", { version: 1, account: "löhne", networks: {} }, () => readConfig(folder)],
  "settings of a provider": [
    "provider/provider.json",
    { version: 1, provider: testAddress(1), agentKey: "löhne", isolation: "process", health: { host: "::1", port: 0 } },
    () => readProvider(folder),
  ],
  "settings of a data provider": [
    "domain/domain.json",
    { version: 1, provider: testAddress(1), agentKey: "agent", name: "Löhne", offers: [] },
    () => findDataProviderSettings(folder),
  ],
};

/** Different ways to save the same text. */
const saved: Readonly<Record<string, (text: string) => string | Uint8Array>> = {
  "with a mark": (text) => `\ufeff${text}`,
  "as UTF-16 with a mark": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "as UTF-16": (text) => Buffer.from(text, "utf16le"),
  "as UTF-16, the other way round": (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  "with Windows line ends": (text) => text.replaceAll("\n", "\r\n"),
  "with comments and a trailing comma": (text) => `// ours\n${text.replace(/\n\}$/, ", /* last */\n}")}\n`,
};

for (const [kind, [name, json, read]] of Object.entries(kinds)) {
  test(`a ${kind} parses the same however it was saved, and errors have a line number`, async () => {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    const text = JSON.stringify(json, null, 2);
    const readAs = async (content: string | Uint8Array): Promise<unknown> => {
      writeFileSync(path, content);
      return await read(path);
    };
    const refusal = async (content: string | Uint8Array): Promise<string> => {
      const error = await readAs(content).then(
        () => new Error("accepted"),
        (thrown: Error) => thrown,
      );
      assert.ok(isQuorateError(error), `${error.stack}`);
      return error.message;
    };
    const expected = await readAs(text);
    for (const [how, save] of Object.entries(saved)) assert.deepEqual(await readAs(save(text)), expected, how);
    const umlaut = text.slice(0, text.search(/ö/i)).split("\n").length;
    if (umlaut > 1 && /ö/i.test(text))
      assert.match(await refusal(Buffer.from(text, "latin1")), new RegExp(`Line ${umlaut} isn't UTF-8`));
    assert.match(await refusal(text.replace(",\n", "\n")), /(Line |:)3\b.*a comma is missing/s);
    assert.match(
      await refusal(text.replace('"version"', "“version”").replace('"kind"', "“kind”")),
      /2\b.*typographic quotes/s,
    );
  });
}

test("reports an invalid field by file and line, counting comment lines", async () => {
  const { definition: [, json] = [] } = kinds;
  const path = join(folder, "wrong.json");
  writeFileSync(path, `// ours\n${JSON.stringify(json, null, 2).replace('"scale": 2', '"scale": 200')}`);
  const { message } = await assertCode(
    () => readJsonFile(path, "definition", parseDatasetDefinition),
    "DATASET_INVALID",
  );
  assert.match(message, /wrong\.json, line 10: .*scale/);
});

test("a passphrase file reads the same however it was saved, and keys of the first release still open", async () => {
  const file = join(folder, "passphrase");
  const { "with comments and a trailing comma": _, ...ways } = saved;
  for (const [how, save] of Object.entries(ways)) {
    writeFileSync(file, save("Löhne 1\n"));
    assert.equal(await readPassphrase({ file }, "?", never), "Löhne 1", how);
  }
  for (const [name, bytes] of [
    ["marked", Buffer.from("\ufeffLöhne 1\r\n")],
    ["windows", Buffer.from("Löhne 1\r\n", "latin1")],
    ["wide", Buffer.from("\ufeffLöhne 1\r\n", "utf16le")],
  ] as const) {
    writeFileSync(file, bytes);
    const released = bytes.toString("utf8").split(/\r?\n/, 1)[0] as string;
    const { address } = await createKeystore(join(folder, "keys"), {
      passphrase: released,
      name: `${name}.json`,
      scrypt: { N: 2 },
    });
    writeFileSync(join(folder, "config.json"), '{"version":1,"networks":{}}');
    const output = createOutput({ json: true, stdout: process.stderr, stderr: process.stderr });
    const context = createContext({ home: folder, account: name, passphraseFile: file, json: true }, output, never);
    assert.equal((await context.account(name)).address, address);
    assert.equal(await context.passphrase(), released);
  }
});
