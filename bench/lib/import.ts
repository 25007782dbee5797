/** Measures a large import. Used only by the benchmark. */
import { once } from "node:events";
import { createWriteStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { importRecords } from "../../packages/domain/src/internal/offline.ts";
import { World } from "../../packages/domain/src/testing/world.ts";

/** Rows between clock readings. */
const STEP = 100_000;

/** Duration and memory of an import. */
export type ImportSpeed = {
  readonly rows: number;
  readonly seconds: number;
  readonly peakMb: number;
  /** Per 100,000 rows, from file to record. */
  readonly secondsPer100k: readonly number[];
  /** The same in CPU time, which is less sensitive to other load. */
  readonly processorSecondsPer100k: readonly number[];
};

const mapping = {
  version: 1,
  subject: { column: "id" },
  papers: { name: { column: "name" }, birthDate: { column: "born" }, documentNumber: { column: "passport" } },
  records: [
    { attribute: "income", value: { column: "income" }, validFrom: "2026-01-01", validUntil: "9999-12-31", budget: 20 },
  ],
};

/** Imports `rows` people, each with an identity document and an income, into an empty state. */
export async function measureImport(rows: number): Promise<ImportSpeed> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-import-"));
  using world = new World();
  try {
    await world.init();
    const path = join(folder, "people.csv");
    await writePeople(path, rows);
    const seconds = Array.from({ length: Math.ceil(rows / STEP) }, () => 0);
    const started = performance.now();
    const processor = [...seconds];
    let last = started;
    let used = readCpuSeconds();
    const report = await importRecords({
      dataDir: world.dataDir,
      account: world.account,
      source: { format: "csv", path },
      mapping,
      onProgress: (_, done) => {
        const now = performance.now();
        const at = Math.min(seconds.length - 1, Math.max(0, Math.ceil(done / STEP) - 1));
        seconds[at] = (seconds[at] as number) + (now - last) / 1_000;
        last = now;
        const total = readCpuSeconds();
        processor[at] = (processor[at] as number) + total - used;
        used = total;
      },
    });
    if (report.added !== rows) throw new Error(`${report.added} of ${rows} records were added`);
    return {
      rows,
      seconds: round((performance.now() - started) / 1_000),
      peakMb: Math.round(process.resourceUsage().maxRSS / 1_024),
      secondsPer100k: seconds.map(round),
      processorSecondsPer100k: processor.map(round),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function writePeople(path: string, rows: number): Promise<void> {
  const file = createWriteStream(path);
  file.write("id,name,born,passport,income\n");
  for (let from = 1; from <= rows; from += 10_000) {
    let text = "";
    for (let n = from; n < from + 10_000 && n <= rows; n += 1) {
      const day = `${1950 + (n % 50)}-${String(1 + (n % 12)).padStart(2, "0")}-${String(1 + (n % 28)).padStart(2, "0")}`;
      text += `E${n},Jörg Bäcker ${n},${day},L${n},${20_000 + (n % 90_000)}.50\n`;
    }
    if (!file.write(text)) await once(file, "drain");
  }
  file.end();
  await once(file, "finish");
}

function readCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

const round = (value: number): number => Math.round(value * 10) / 10;
