// systemd is replaced by scripts, and nothing else is on the PATH.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { createKeystore, loadKeystore } from "@quorate/service/internal";
import { keyFile, listKeyNames, readKeyAddress } from "../../../packages/cli/src/account/key-files.ts";
import { type Context, createContext } from "../../../packages/cli/src/framework/context.ts";
import { checkRoleOptions } from "../../../packages/cli/src/launch/roles.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { recordProcess } from "../../../packages/cli/src/server/running.ts";
import { enableUserServices, startService, wantsService } from "../../../packages/cli/src/server/start-service.ts";

const PASSPHRASE = "correct horse";

/** A user with a key, who types its passphrase at every prompt. */
async function createMachine(t: TestContext, uid: number) {
  const home = mkdtempSync(join(tmpdir(), "quorate-service-"));
  t.after(() => rmSync(home, { recursive: true }));
  await createKeystore(join(home, "keys"), { name: "owner.json", passphrase: PASSPHRASE, scrypt: { N: 1_024 } });

  t.mock.property(process, "env", { PATH: home, XDG_CONFIG_HOME: home, XDG_RUNTIME_DIR: home });
  t.mock.method(process as { getuid: () => number }, "getuid", () => uid);

  const prompts: string[] = [];
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  t.mock.getter(process, "stdin", () => terminal);
  t.mock.method(process.stderr, "write", (text: string) => {
    if (!text.endsWith(": ")) return;
    prompts.push(text);
    setImmediate(() => terminal.write(`${PASSPHRASE}\n`));
  });

  const nowhere = { write: () => true };
  const output = createOutput({ json: false, stdout: nowhere, stderr: nowhere });
  const open = (more = {}): Context =>
    createContext({ home, json: false, account: "owner", ...more }, output, t.signal);
  const fake = (name: string, script = ""): void =>
    writeFileSync(join(home, name), `#!/bin/sh\necho ${name} "$@" >>"$PATH/calls"\n${script}`, { mode: 0o755 });
  return { home, prompts, open, fake };
}

test("one prompt leads to a running service, whose saved passphrase opens only the agent's key", async (t) => {
  const { home, prompts, open, fake } = await createMachine(t, 1_000);
  fake("loginctl");
  fake("systemctl");
  recordProcess(home, "http://127.0.0.1:9");

  const context = open();
  await context.createAgentKey("agent");
  assert.equal(await enableUserServices(), undefined);
  await startService(context, { name: "provider", key: "agent" }, home);

  assert.deepEqual(prompts, ["Passphrase of owner: "]);
  assert.match(
    readFileSync(join(home, "calls"), "utf8"),
    /enable-linger 1000\n.*--user enable --now quorate-provider/s,
  );
  assert.deepEqual(listKeyNames(home), ["agent", "owner"]);

  const unit = readFileSync(join(home, "systemd/user/quorate-provider.service"), "utf8");
  const [, passphraseFile = ""] = /--passphrase-file (\S+)/.exec(unit) ?? [];
  const saved = readFileSync(passphraseFile, "utf8").trim();
  assert.equal((await open({ passphraseFile }).account("agent")).address, readKeyAddress(home, "agent"));
  await assert.rejects(loadKeystore(keyFile(home, "owner"), saved), { code: "PASSPHRASE_WRONG" });
  await assert.rejects(open({ passphraseFile }).account("owner"), /has no copy of the key owner/);

  const later = open();
  await Promise.all([later.account("owner"), later.account("agent")]);
  assert.equal(prompts.length, 2, "another command with both keys asks once");
});

test("says why a service couldn't survive a reboot", async (t) => {
  const { fake } = await createMachine(t, 1_000);
  assert.equal(await enableUserServices(), "This machine has no systemd.");

  fake("loginctl", "echo Access denied >&2; exit 1");
  assert.match(String(await enableUserServices()), /Access denied\. Run sudo loginctl enable-linger 1000/);
});

test("join refuses a service for root before it does anything, and makes none for a rehearsal", async (t) => {
  const context = (await createMachine(t, 0)).open();
  assert.throws(() => checkRoleOptions(context, { provider: true, start: true, service: true }), /doesn't run as root/);
  assert.equal(wantsService(context, undefined), false);
});
