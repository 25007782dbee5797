// Checks that every attack test has its patch, and lists both for the documentation site.
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { checkMain, compareNames } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";
import { ATTACKS, type Attack, getPatchPath, listAttacks } from "./verify/attacks.ts";

/** A patch: what the weakened market does, and a unified diff. */
type Patch = { readonly about: string; readonly diff: string };
type Patches = ReadonlyMap<string, Patch>;

/** Reads a patch: a sentence, then the diff. */
export function parsePatch(text: string): Patch {
  const start = Math.max(0, text.search(/^--- /m));
  return { about: text.slice(0, start).trim().replaceAll(/\s+/g, " "), diff: text.slice(start) };
}

/**
 * Finds duplicate names, tests without a patch, patches without a test or description, and patches shared by two
 * attacks.
 */
export function findGaps(attacks: readonly Attack[], patches: Patches): readonly string[] {
  const names = attacks.map(({ name }) => name);
  const twice = names.filter((name, index) => names.indexOf(name) !== index);
  const byDiff = new Map<string, string>();
  return [
    ...twice.map((name) => `two attacks are called ${name}`),
    ...compareNames("the suite", names.map(getPatchPath), [...patches.keys()].map(getPatchPath)),
    ...[...patches].flatMap(([name, { about, diff }]) => {
      const twin = byDiff.get(diff);
      byDiff.set(diff, name);
      return [
        ...(about === "" ? ["no sentence before the diff says what the weakened market does"] : []),
        ...(twin === undefined || about.includes(twin) ? [] : [`the same as that of ${twin}, and does not say so`]),
      ].map((finding) => `${getPatchPath(name)}: ${finding}`);
    }),
  ];
}

/** The page; `headings` say what each theme is about. */
export function renderPage(
  attacks: readonly Attack[],
  patches: Patches,
  headings: ReadonlyMap<string, string>,
): string {
  const cell = (text: string): string => text.replaceAll("|", "\\|");
  const themes = [...Map.groupBy(attacks, ({ theme }) => theme)].map(([theme, list]) => {
    const rows = list.map(({ name, attack, defence }) => {
      const about = patches.get(name)?.about.replace(/\.$/, "") ?? "";
      const weakened = cell(about.slice(0, 1).toLowerCase() + about.slice(1));
      return `| [${name}](../../${ATTACKS}/${theme}.t.sol) | ${cell(attack)} | ${cell(defence)} | [${weakened}](../../${getPatchPath(name)}) |\n`;
    });
    return `
## ${theme}

${headings.get(theme)}

| Test | Attack | Defense | Succeeds against a market that |
|---|---|---|---|
${rows.join("")}`;
  });
  return `# Attack tests

Each of these ${attacks.length} attacks on the smart contracts has a test, \`test_attack_<name>\`, and a small patch
that weakens the contract. \`npm test\` runs the tests. \`node scripts/verify/attacks.ts\` also applies each patch, and
requires the test to fail.

Off-chain attacks are tested in \`test/circuits\` (proofs), \`test/integration/queries\` (consents, records, receipts)
and \`test/integration/attacks\` (agents, relays).
${themes.join("")}`;
}

function read<T>(pattern: string, extension: string, take: (text: string) => T): ReadonlyMap<string, T> {
  return new Map(
    globSync(`${ATTACKS}/${pattern}${extension}`, { cwd: root })
      .sort()
      .map((file) => [basename(file, extension), take(readFileSync(join(root, file), "utf8"))]),
  );
}

const readPatches = (): Patches => read("patches/*", ".patch", parsePatch);

/** The site's index of the attack tests. */
export function renderAttackIndex(): string {
  // The `@notice` of its contract.
  const headings = read("*", ".t.sol", (source) => {
    const notice = /((?:^\/\/\/.*\n)+)contract \w+Attacks /m.exec(source)?.[1] ?? "";
    return notice
      .replaceAll(/^\/\/\/ ?(@notice )?/gm, "")
      .replaceAll(/\s+/g, " ")
      .trim();
  });
  return renderPage(listAttacks(), readPatches(), headings);
}

await checkMain(import.meta.url, "Checks that every attack has its test and its patch.", () =>
  findGaps(listAttacks(), readPatches()),
);
