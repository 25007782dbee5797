// Types the commands of docs/operate/launch.md into each party's terminal, and answers their prompts.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/lib/workspace.ts";
import type { Chain } from "../presets/chain.ts";
import { PASSPHRASE, TIMEOUT_MS } from "../presets/member.ts";
import type { Running, User } from "../support/user.ts";

export type Party = {
  readonly name: string;
  readonly folder: string;
  readonly home: string;
  readonly env: Readonly<Record<string, string>>;
  /** Types a line of the guide. */
  type(line: string): Running;
  /** Runs a script that isn't in the guide and has to succeed. Returns its standard output. */
  run(script: string): Promise<string>;
  /** The prompts that it has answered. */
  readonly prompts: readonly string[];
};

export type Step = { readonly party: string; readonly line: string };

/** The guide's commands by section. A comment says who types the lines below it. */
export function readGuide(): ReadonlyMap<string, readonly Step[]> {
  const sections = readFileSync(join(root, "docs/operate/launch.md"), "utf8").split(/^## /m);
  return new Map(sections.map((text) => [text.slice(0, text.indexOf("\n")), readSteps(text)]));
}

function readSteps(section: string): readonly Step[] {
  const code = Array.from(section.matchAll(/^```sh\n(.*?)^```/gms), ([, block]) => block).join("");
  return code.split(/^# /m).flatMap((group) => {
    const [parties = "", ...lines] = group.trim().split("\n");
    return parties.split(", ").flatMap((party) => lines.map((line) => ({ party, line })));
  });
}

/** @param standIns - What replaces the guide's placeholders and example URLs. */
export async function createParty(
  user: User,
  chain: Pick<Chain, "addEndpoints">,
  name: string,
  standIns: ReadonlyMap<string, string>,
  authority: string,
): Promise<Party> {
  const folder = join(user.folder, name);
  const home = join(folder, ".quorate");
  const env = {
    QUORATE_HOME: home,
    RPC: (await chain.addEndpoints()).join(" "),
    NODE_EXTRA_CA_CERTS: authority,
    NO_COLOR: "1",
  };
  mkdirSync(folder);

  const prompts: string[] = [];
  function answer(prompt: string): string | undefined {
    const reply = chooseReply(prompt);
    if (reply !== undefined) prompts.push(prompt);
    return reply;
  }

  return {
    name,
    folder,
    home,
    env,
    prompts,
    type(written) {
      const line = [...standIns].reduce((text, [example, real]) => text.replaceAll(example, real), written);
      assert.doesNotMatch(line, /:\/\/(?!127\.0\.0\.1:|localhost:)/, "a URL has no stand-in on loopback");
      return user.open(line, { cwd: folder, env, answer, timeoutMs: TIMEOUT_MS });
    },
    async run(script) {
      const { code, stdout, log } = await user.shell(script, {
        cwd: folder,
        env: { ...env, QUORATE_PASSPHRASE: PASSPHRASE },
      });
      assert.equal(code, 0, `${name}: ${script}\n${log}`);
      return stdout;
    },
  };
}

/** Gives the passphrase, says yes, and takes every default. */
function chooseReply(prompt: string): string | undefined {
  if (/(passphrase of \S+|Again): $/i.test(prompt)) return PASSPHRASE;
  if (prompt.endsWith("[y/N] ")) return "y";
  return prompt.endsWith("]: ") || prompt.startsWith("Press Enter to accept") ? "" : undefined;
}

/** Waits for a command that has to succeed, and returns what it printed. */
export async function succeed(command: Running): Promise<string> {
  const { code, log } = await command.finished;
  assert.equal(code, 0, log);
  return log;
}
