// A data provider that its operator's commands set up, so that it has the shipped defaults.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import type { StateAccess } from "@quorate/domain/internal";
import { loadKeystore } from "@quorate/service/internal";
import { freePorts } from "@quorate/testkit";
import { keyFile } from "../../packages/cli/src/account/key-files.ts";
import { dataProviderDataFolder } from "../../packages/cli/src/data-provider/settings.ts";
import { startTestLogin } from "../../packages/devnet/src/queries/test-login.ts";
import { root } from "../../scripts/lib/workspace.ts";
import type { WebMarket } from "../../test/e2e/web/support/local-market.ts";
import type { Job } from "../../test/e2e/web/support/payroll.ts";

type Payroll = AsyncDisposable & {
  readonly url: string;
  readonly pid: number;
  /** From running `start` until it serves requests. */
  readonly startS: number;
  /** Imports a full export with the CLI. */
  import(jobs: readonly Job[], source?: { readonly name: string; readonly asOf: string }): Promise<void>;
  /** Runs another command, and returns its JSON. */
  run(line: string): Promise<unknown>;
  /** How often it has asked the lender to come back later, by reason. */
  countRefusals(): Record<string, number>;
};

const INCOME = { name: "annual income", unit: "USD", scale: 0, signed: false, description: "Gross pay in a year" };
const DEFINITION = { version: 1, name: "payroll", history: false, attributes: [INCOME], scorecards: [] };
const HEADER = "employee,name,birth date,document number,annual income";

/** The mapping of {@link writeExport}'s files. */
export const MAPPING: object = {
  version: 1,
  columns: {},
  subject: { column: "employee" },
  papers: {
    name: { column: "name" },
    birthDate: { column: "birth date" },
    documentNumber: { column: "document number" },
  },
  records: [
    {
      attribute: "annual income",
      value: { column: "annual income" },
      validFrom: "2026-01-01",
      validUntil: "9999-12-31",
      budget: 20,
    },
  ],
};

/** Starts it with these people, or with what a function imports. As with an HTTPS URL, it tells visitors apart by `X-Forwarded-For`. */
export async function startPayroll(
  market: WebMarket,
  jobs: readonly Job[] | ((access: StateAccess) => Promise<void>),
): Promise<Payroll> {
  const cwd = join(market.folder, "operator");
  mkdirSync(cwd);
  const options = {
    cwd,
    env: { ...process.env, QUORATE_HOME: join(cwd, "home"), QUORATE_PASSPHRASE: "benchmark only" },
  };
  const toArguments = (line: string): string[] => [join(root, "scripts/quorate.ts"), ...line.split(" "), "--json"];
  const run = async (line: string) =>
    JSON.parse((await promisify(execFile)(process.execPath, toArguments(line), options)).stdout);

  await run("network add market --file ../network.json");
  await market.fund((await run("account new operator")).address, 1_000);

  const port = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const [{ verifier }] = JSON.parse(readFileSync(join(market.folder, "payroll/domain.json"), "utf8")).offers;
  writeFileSync(join(cwd, "payroll.json"), JSON.stringify(DEFINITION));
  writeFileSync(join(cwd, "mapping.json"), JSON.stringify(MAPPING));
  const terms = `--name Payroll --port ${port} --verifier sealed-answer=${verifier}`;
  const { settings } = await run(`data-provider setup payroll.json ${terms} --yes`);

  const importJobs: Payroll["import"] = async (listed, source) => {
    const file = basename(writeExport(cwd, listed));
    const named = source === undefined ? "" : ` --source ${source.name}`;
    const asOf = source?.asOf ?? new Date().toISOString().slice(0, 10);
    await run(`data-provider import ${file}${named} --mapping mapping.json --as-of ${asOf} --yes`);
  };
  const stored = JSON.parse(readFileSync(settings, "utf8"));
  if (typeof jobs === "function") {
    const { QUORATE_HOME: home, QUORATE_PASSPHRASE: passphrase } = options.env;
    const account = await loadKeystore(keyFile(home, stored.agentKey), passphrase);
    await jobs({ dataDir: dataProviderDataFolder(home), account });
  } else await importJobs(jobs);

  const login = await startTestLogin([url]);
  writeFileSync(settings, JSON.stringify({ ...stored, login: login.getConfig(url), trustProxy: 1 }));

  const startMs = performance.now();
  const agent = spawn(process.execPath, toArguments("data-provider start"), options);
  const ended = once(agent, "close");
  let log = "";
  agent.stderr.on("data", (text: Buffer) => {
    log += text;
  });
  await Promise.race([once(agent.stdout, "data"), ended]);

  return {
    url,
    pid: agent.pid as number,
    startS: (performance.now() - startMs) / 1_000,
    import: importJobs,
    run,
    countRefusals() {
      const counts: Record<string, number> = {};
      for (const line of log.split("\n").filter((each) => each.includes('"question_refused"'))) {
        const { code } = JSON.parse(line);
        counts[code] = (counts[code] ?? 0) + 1;
      }
      return counts;
    },
    async [Symbol.asyncDispose]() {
      agent.kill("SIGINT");
      await Promise.all([ended, login.stop()]);
    },
  };
}

/** Writes a payroll export into a folder, and returns its path. */
export function writeExport(folder: string, jobs: readonly Job[]): string {
  const rows = jobs.map(({ reference, papers, income }) => [reference, ...Object.values(papers), income]);
  const path = join(folder, "payroll.csv");
  writeFileSync(path, [HEADER, ...rows].join("\n"));
  return path;
}
