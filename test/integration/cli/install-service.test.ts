import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { createKeystore } from "@quorate/service/internal";
import { assertCode, testAddress } from "@quorate/testkit";
import { createContext } from "../../../packages/cli/src/framework/context.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { install } from "../../../packages/cli/src/server/install-service.ts";
import { renderUnit } from "../../../packages/cli/src/server/service-unit.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate services "));
after(() => rmSync(folder, { recursive: true, force: true }));
const home = join(folder, 'the "best" 100% of $HOME');
const unit = { description: "Quorate provider", command: ["/usr/bin/env", "--home", home] as const, folders: [home] };

/** Lets systemd read a unit, where there is one. */
function verify(name: string, text: string, ...options: string[]): void {
  const file = join(folder, name);
  writeFileSync(file, text);
  const run = join(folder, "run");
  mkdirSync(run, { recursive: true, mode: 0o700 });
  const env = { ...process.env, XDG_RUNTIME_DIR: run };
  try {
    execFileSync("systemd-analyze", [...options, "verify", "--man=no", file], { env, encoding: "utf8", stdio: "pipe" });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

test("a system unit runs as the folder's owner, sees only its passphrase, and writes only to its folder", () => {
  const text = renderUnit({ ...unit, passphraseFile: join(folder, "pass phrase"), uid: 1_000 });
  const written = `${folder}/the \\"best\\" 100%% of $HOME`;
  for (const line of [
    `ExecStart=/usr/bin/env --home "${written.replace("$", "$$$$")}" --passphrase-file "\${CREDENTIALS_DIRECTORY}/passphrase"`,
    `LoadCredential=passphrase:${folder}/pass phrase`,
    `ReadWritePaths="${written}"`,
    "User=1000",
    "Restart=on-failure",
    "WantedBy=multi-user.target",
  ])
    assert.ok(text.includes(`\n${line}\n`), `${line}\n${text}`);
  // What bubblewrap and the engine need.
  assert.doesNotMatch(text, /RestrictNamespaces|RestrictSUIDSGID|MemoryDenyWriteExecute|SystemCallFilter/);
  verify("quorate-provider.service", text);
});

test("a user unit needs no root privileges", () => {
  const text = renderUnit({ ...unit, passphraseFile: join(folder, "pass phrase") });
  assert.ok(text.includes(` --passphrase-file "${folder}/pass phrase"\n`), text);
  assert.doesNotMatch(text, /User=|Protect|RestrictSUIDSGID|network-online/);
  verify("quorate-mine.service", text, "--user");
});

test("rejects a path that would inject another setting", async () => {
  await assertCode(() => renderUnit({ ...unit, folders: ["/home/a\nUser=root"], uid: 1_000 }), "USAGE_SERVICE");
});

test("installs a service with its passphrase, and overwrites only when told to", async () => {
  const network = { chainId: 31_337, rpc: ["http://127.0.0.1:9"], market: testAddress(1) };
  mkdirSync(home);
  writeFileSync(
    join(home, "config.json"),
    JSON.stringify({ version: 1, networks: { a: network, b: network }, network: "a" }),
  );
  const typed = join(folder, "typed");
  writeFileSync(typed, "correct horse\n", { mode: 0o600 });
  await createKeystore(join(home, "keys"), { name: "agent.json", passphrase: "correct horse", scrypt: { N: 1_024 } });
  let printed = "";
  const sink = { write: (text: string | Uint8Array) => (printed += String(text)) };
  const contextOf = (passphraseFile?: string) =>
    createContext(
      { home, json: false, ...(passphraseFile === undefined ? {} : { passphraseFile }) },
      createOutput({ json: false, stdout: sink, stderr: sink }),
      new AbortController().signal,
    );
  const place = { isSystem: false, units: join(folder, "units"), secrets: join(folder, "secrets") };
  const server = { name: "provider", key: "agent" } as const;
  const file = join(place.units, "quorate-provider.service");

  await install(contextOf(), server, { print: true }, place);
  assert.match(printed, /\[Service\].*--network a provider start --passphrase-file/s);
  assert.match(printed, /by hand, put the passphrase of agent in .*quorate-provider\.passphrase/);
  assert.equal(existsSync(file), false);

  process.env.QUORATE_PASSPHRASE = "wrong";
  await assertCode(install(contextOf(), server, {}, place), "PASSPHRASE_WRONG");
  assert.equal(existsSync(file), false);
  process.env.QUORATE_PASSPHRASE = "correct horse";
  await install(contextOf(), server, {}, place);
  const secret = join(place.secrets, "quorate-provider.passphrase");
  assert.equal(readFileSync(secret, "utf8"), "correct horse\n");
  assert.equal(statSync(secret).mode & 0o777, 0o600);
  const text = readFileSync(file, "utf8");
  assert.doesNotMatch(text, /correct horse/);
  assert.match(printed, /systemctl --user enable --now quorate-provider/);
  await install(contextOf(), server, {}, place);

  // A service that `join` installed keeps a passphrase of its own, whichever one the variable holds.
  await install(contextOf(), server, { copiesKey: true }, place);
  await install(contextOf(), server, { force: true }, place);
  const own = readFileSync(secret, "utf8");
  assert.match(own, /^service-/);
  process.env.QUORATE_PASSPHRASE = own.trim();
  await install(contextOf(), server, { force: true }, place);
  assert.equal(readFileSync(secret, "utf8"), own);

  await assertCode(install(contextOf(typed), server, {}, place), "SERVICE_EXISTS");
  assert.equal(readFileSync(file, "utf8"), text);
  await install(contextOf(typed), server, { force: true }, place);
  assert.match(readFileSync(file, "utf8"), /--passphrase-file "[^"]*typed"/);
  chmodSync(typed, 0o644);
  await assertCode(install(contextOf(typed), server, { force: true }, place), "USAGE_PASSPHRASE_FILE");
});

test("a data provider's unit that runs domain start is rewritten in place", async () => {
  const output = createOutput({ json: false, stdout: { write: () => true }, stderr: { write: () => true } });
  const context = createContext({ home: join(folder, "payroll"), json: false }, output, new AbortController().signal);
  const place = { isSystem: false, units: join(folder, "payroll units"), secrets: join(folder, "payroll secrets") };
  const file = join(place.units, "quorate-domain.service");

  await install(context, { name: "data-provider" }, {}, place);
  const text = readFileSync(file, "utf8");
  assert.match(text, / data-provider start\n/);

  writeFileSync(file, text.replaceAll("data-provider", "domain"));
  await install(context, { name: "data-provider" }, {}, place);
  assert.deepEqual([readdirSync(place.units), readFileSync(file, "utf8")], [["quorate-domain.service"], text]);
});

test("carries the proxy into a service, in a private file", async (t) => {
  const before = process.env.https_proxy ?? "";
  t.after(() => Object.assign(process.env, { https_proxy: before }));
  process.env.https_proxy = 'http://ada:se"cr$t@proxy.invalid:3128';
  const output = createOutput({ json: false, stdout: { write: () => true }, stderr: { write: () => true } });
  const context = createContext({ home: join(folder, "relay"), json: false }, output, new AbortController().signal);
  const place = { isSystem: false, units: join(folder, "proxy units"), secrets: join(folder, "proxy secrets") };
  await install(context, { name: "relay" }, {}, place);
  const text = readFileSync(join(place.units, "quorate-relay.service"), "utf8");
  const file = join(place.secrets, "quorate-relay.env");
  assert.ok(text.includes(`\nEnvironmentFile=${file}\n`) && !text.includes("ada:"), text);
  assert.ok(readFileSync(file, "utf8").includes('HTTPS_PROXY="http://ada:se\\"cr\\$t@proxy.invalid:3128"\n'));
  assert.equal(statSync(file).mode & 0o777, 0o600);
});
