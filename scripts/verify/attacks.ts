// Runs every attack in test/contracts/attacks against a market weakened for it, where the attack must succeed and its
// test fail. A test that passes regardless would prove nothing.
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { root } from "../lib/workspace.ts";
import { type Figures, runPart } from "./part.ts";
import * as solidity from "./solidity.ts";

/** Folder of the attacks. */
export const ATTACKS = "test/contracts/attacks";

/** Each attack's target, by test file. Defaults to the job market. */
const TARGETS: Readonly<Record<string, string>> = {
  Orders: solidity.JOB_ORDERS,
  Queries: solidity.QUERY_MARKET,
  Batches: "contracts/generated/SealedAnswerVerifier.sol:SealedAnswerVerifier",
};

/**
 * An attack: its name, as in `test_attack_<name>` and `patches/<name>.patch`, the file of its test without the ending,
 * what the attacker does, and what the market does about it.
 */
export type Attack = Readonly<Record<"name" | "theme" | "attack" | "defence", string>>;

/** Reads the attacks from their tests, in order: each has two lines of documentation, `Attack:` and `Market:`. */
export function listAttacks(folder: string = root): readonly Attack[] {
  return globSync(`${ATTACKS}/*.t.sol`, { cwd: folder })
    .sort()
    .flatMap((file) => {
      const tests = readFileSync(join(folder, file), "utf8").matchAll(
        /((?:^ *\/\/\/.*\n)*) *function test_attack_(\w+)\(/gm,
      );
      return [...tests].map(([, text = "", name = ""]) => {
        const readLine = (word: string): string => {
          const line = new RegExp(`^ */// ${word}: (.*)$`, "m").exec(text)?.[1];
          if (line === undefined) throw new Error(`${file}: test_attack_${name} has no line "/// ${word}: …"`);
          return line;
        };
        return { name, theme: basename(file, ".t.sol"), attack: readLine("Attack"), defence: readLine("Market") };
      });
    });
}

/** The patch that weakens the market for an attack: its path from the repository's root. */
export function getPatchPath(name: string): string {
  return `${ATTACKS}/patches/${name}.patch`;
}

/**
 * Whether a test failed on an assertion. A panic, an unexpected revert or a failing `setUp` means that something other
 * than the patched defense stopped the attack, or that the patch broke too much.
 */
export function isAssertion(reason: string): boolean {
  if (reason.startsWith("NotEqual(")) return true;
  // A custom error with parameters comes from the market. Assertion messages are sentences.
  return !/^(panic: |EvmError|[A-Z]\w*\(|custom error |(failed|setUp|revert|Failure)$)/.test(reason);
}

const contracts = new Map<string, solidity.Artifacts>();

/** The unpatched baseline, compiled the same way so that any failure is due to the patch alone. */
function getBaseline(target: string): solidity.Artifacts {
  const sound = contracts.get(target) ?? new Map([...solidity.loadArtifacts(), ...solidity.compile([target])]);
  contracts.set(target, sound);
  return sound;
}

async function runAttack({ name, theme }: Attack): Promise<Figures> {
  const target = TARGETS[theme] ?? solidity.JOB_MARKET;
  const run = async (artifacts: solidity.Artifacts): Promise<string | undefined> => {
    const isSuite = (suite: string): boolean => suite === `${ATTACKS}/${theme}.t.sol:${theme}Attacks`;
    const [outcome] = await solidity.runTests(artifacts, isSuite, `^test_attack_${name}\\(`);
    return outcome?.test === "setUp" ? "setUp" : outcome?.failure;
  };
  const sound = getBaseline(target);
  const weakened = solidity.compileWeakened(getPatchPath(name), target);
  const [lost, won] = [await run(sound), await run(new Map([...sound, ...weakened]))];
  const codes = [sound, weakened].map((artifacts) => artifacts.get(target)?.contract.bytecode);
  if (lost !== undefined) throw new Error(`the test of ${name} fails against the market as it is: ${lost}`);
  if (codes[0] === codes[1]) throw new Error(`the patch of ${name} changes nothing`);
  if (won === undefined) throw new Error(`the test of ${name} passes against the weakened market, too`);
  if (!isAssertion(won)) throw new Error(`${name} is stopped by something else than its test: ${won}`);
  return { tests: 1, failed: 0 };
}

await runPart(import.meta.url, {
  about: `Runs each attack of ${ATTACKS} against the market as it is, where its test has to pass, and against the market with the patch
patches/<attack>.patch applied, where its test has to fail. About ten seconds an attack. Needs a current build.`,
  least: { tests: 1 },
  pieces: () =>
    listAttacks().map((attack) => ({
      name: `${attack.theme}/${attack.name}`,
      sources: [`${ATTACKS}/${attack.theme}.t.sol`, getPatchPath(attack.name)],
      run: () => runAttack(attack),
    })),
});
