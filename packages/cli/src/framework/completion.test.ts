import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { examples } from "../package/project.ts";
import { createProgram } from "../program.ts";
import { completionScript } from "./completion.ts";
import { SHELLS } from "./shells.ts";

const program = await createProgram(() => {});

test("bash completes commands and their options, after options too", () => {
  const ask = (...words: readonly string[]): string[] => {
    const script = `${completionScript(program, "bash")}
      COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _quorate; echo "\${COMPREPLY[@]}"`;
    const { stdout, stderr } = spawnSync("bash", ["-c", script, "bash", "quorate", ...words], {
      encoding: "utf8",
      cwd: join(examples, "seats"),
    });
    assert.equal(stderr, "");
    return stdout.trim().split(" ");
  };
  assert.deepEqual(ask("prov"), ["provider"]);
  assert.deepEqual(ask("provider", "agent", ""), ["add", "list", "revoke", ...ask("provider", "agent", "--")]);
  assert.deepEqual(ask("--json", "job", "run", "--pri"), ["--price"]);
  assert.deepEqual(ask("job", "run", "program.j"), [""]);
  assert.deepEqual(ask("job", "run", "dr"), ["draw"]);
  assert.deepEqual(ask("job", "run", "sta"), ["statistics", "states.csv"]);
  assert.deepEqual(ask("completion", "z"), ["zsh"]);
  // Without suggestions, bash completes file names.
  for (const words of [
    ["job", "run", "seats.js", "--data", "s"],
    ["job", "run", "--data", "a.csv", ""],
    ["--home", ""],
    ["check", ""],
  ])
    assert.deepEqual(ask(...words), [""], words.join(" "));
});

test("every shell's script has every command and its description", () => {
  for (const shell of SHELLS.filter((name) => name !== "bash")) {
    const script = completionScript(program, shell);
    for (const command of program.commands) {
      assert.ok(script.includes(command.name()), `${shell}: ${command.name()}`);
      assert.ok(script.includes(command.description().replaceAll("'", shell === "fish" ? "\\'" : "'\\''")), shell);
    }
  }
});
