// Previews ready programs on large tables, and checks their results against independent ones.
import { hash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { currentPrograms } from "../../scripts/lib/programs.ts";
import { pickSize } from "./options.ts";
import { measureCommand, type Usage } from "./process-tree.ts";

/** This workspace also has OpenZeppelin's library. */
const SCRIPTS = join(import.meta.dirname, "..", "..", "scripts");
const QUORATE = join(SCRIPTS, "quorate.ts");
const MERKLE_TREE = join(import.meta.dirname, "..", "native", "merkle-tree.mjs");
const SEED = "5".repeat(64);

export type ReadyRun = Usage & {
  readonly program: string;
  readonly lines: number;
  readonly matches: boolean;
  /** OpenZeppelin's library on the same list. */
  readonly library?: Usage;
};

type Table = { readonly file: string; readonly lines: number; readonly folder: string };

type Case = {
  readonly sizes: readonly number[];
  readonly heading: string;
  readonly settings: readonly string[];
  /** For a table with columns that its program doesn't read. */
  readonly mapping?: object;
  getLine(index: number): string;
  check(output: Buffer, table: Table): Promise<Pick<ReadyRun, "matches" | "library">>;
};

const getCents = (index: number): number => (index * 7_919) % 100_003;

const CASES: Readonly<Record<string, Case>> = {
  draw: {
    sizes: [10_000, 100_000, 1_000_000],
    heading: "name",
    settings: [`seed=${SEED}`, "from=a benchmark"],
    getLine: (index) => `entry${index}@example.org`,
    async check(output, { file, lines }) {
      const key = hash("sha256", `${SEED} ${hash("sha256", readFileSync(file))}`);
      const index = BigInt(`0x${hash("sha256", `${key} 1`)}`) % BigInt(lines);
      return { matches: JSON.parse(String(output)).winners[0].name === this.getLine(Number(index)) };
    },
  },
  totals: {
    sizes: [10_000, 100_000, 1_000_000],
    heading: "id,day,group,item,amount",
    settings: [],
    mapping: { version: 1, columns: { group: "group", amount: "amount" }, ignore: ["id", "day", "item"] },
    getLine(index) {
      const day = `2026-03-${10 + (index % 19)}`;
      return [
        1_000_000 + index,
        day,
        `Shop ${index % 256}`,
        `Article ${index % 65_521}`,
        (getCents(index) / 100).toFixed(2),
      ].join();
    },
    async check(output, { lines }) {
      const cents = Array.from({ length: lines }, (_, index) => getCents(index)).reduce((sum, one) => sum + one);
      return { matches: Number(JSON.parse(String(output)).total) === cents / 100 };
    },
  },
  "reward-root": {
    sizes: [10_000, 100_000, 500_000],
    heading: "account,amount",
    settings: [],
    getLine: (index) => `0x${hash("sha1", String(index))},${getCents(index) + 1}00000000000000`,
    async check(output, { file }) {
      const { output: root, ...library } = await measureCommand([process.execPath, MERKLE_TREE, file], SCRIPTS);
      return { matches: String(root).trim() === `0x${output.toString("hex", 0, 32)}`, library };
    },
  },
};

/**
 * Measures the whole command `quorate job preview`, at three sizes for each program.
 *
 * @param only Default: all programs.
 */
export async function measureReadyPrograms(folder: string, only: readonly string[]): Promise<readonly ReadyRun[]> {
  const cases = Object.entries(CASES).filter(([name]) => only.length === 0 || only.includes(name));
  // Building the command's bundle mustn't count.
  await currentPrograms();

  const runs: ReadyRun[] = [];
  for (const [program, one] of cases) {
    for (const lines of pickSize(one.sizes, [100]))
      runs.push(await measure(program, one, { file: join(folder, "table.csv"), lines, folder }));
  }
  return runs;
}

async function measure(program: string, one: Case, table: Table): Promise<ReadyRun> {
  const { file, lines, folder } = table;
  const rows = Array.from({ length: lines }, (_, index) => one.getLine(index));
  writeFileSync(file, `${one.heading}\n${rows.join("\n")}\n`);

  const settings = one.settings.flatMap((setting) => ["--set", setting]);
  const options = ["--data", file, ...settings, "--wall-time", "10m", "--memory", "1G", "--home", join(folder, "home")];
  if (one.mapping !== undefined) {
    const mapping = join(folder, "mapping.json");
    writeFileSync(mapping, JSON.stringify(one.mapping));
    options.push("--mapping", mapping);
  }

  const { output, ...usage } = await measureCommand(
    [process.execPath, QUORATE, "job", "preview", program, ...options],
    folder,
  );
  return { program, lines, ...usage, ...(await one.check(output, table)) };
}
