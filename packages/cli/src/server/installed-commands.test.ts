// Units and Compose files stay on their servers through upgrades, so whatever they run has to keep working.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../framework/exit-codes.ts";
import { createOutput } from "../output/output.ts";
import { createProgram, run } from "../program.ts";
import { translateUnitCommand } from "./unit-command.ts";

const UNIT = "--home /srv/quorate --network main";
const SECRET = "--passphrase-file /run/passphrase";

/** Every command line that `install`, `join --service` or `compose` has ever written, with all of its options. */
const INSTALLED = [
  [`${UNIT} provider start ${SECRET}`, "provider start"],
  [`${UNIT} domain start ${SECRET}`, "data-provider start"],
  [`--home /srv/quorate domain start ${SECRET}`, "data-provider start"],
  [`--home domain --network domain domain start ${SECRET}`, "data-provider start"],
  [`${UNIT} data-provider start ${SECRET}`, "data-provider start"],
  [`${UNIT} relay start --host 0.0.0.0 --port 7400 --data /srv/relay --config /srv/relay.json`, "relay start"],
  [`${UNIT} worker start --slots 2 --memory 2G --isolation bubblewrap --prover /p --proving-keys /k`, "worker start"],
  ["serve --home /state", "serve"],
  [`provider start --isolation process --home /state ${SECRET}`, "provider start"],
  [`data-provider start --home /state ${SECRET}`, "data-provider start"],
] as const;

for (const [line, expected] of INSTALLED) {
  test(`"${line}" runs ${expected}`, async () => {
    const argv = translateUnitCommand(line.split(" "));
    const program = await createProgram(() => {}, argv);

    const started: string[] = [];
    for (const group of program.commands) {
      if (group.commands.length === 0) group.action(() => void started.push(group.name()));
      for (const leaf of group.commands) leaf.action(() => void started.push(`${group.name()} ${leaf.name()}`));
    }
    await program.parseAsync([...argv], { from: "user" });
    assert.deepEqual(started, [expected]);
  });
}

test("only a unit's own command is translated", async () => {
  const argument = ["job", "run", "a.js", "--arg", "domain", "start"];
  assert.deepEqual(translateUnitCommand(argument), argument);

  let printed = "";
  const stream = { write: (text: unknown) => (printed += String(text)) };
  const output = (json: boolean) => createOutput({ json, stdout: stream, stderr: stream });
  assert.equal(await run(["domain", "status"], output), ExitCode.Usage);
  assert.equal(await run(["domain", "start", "--help"], output), ExitCode.Ok);
  assert.match(printed, /unknown command 'domain'.*quorate data-provider start/s);
});
