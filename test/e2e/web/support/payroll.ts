// Acts as the operator of the local market's payroll provider.
import { randomInt, randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { importRecords, type StateAccess } from "@quorate/domain/internal";
import type { IdentityDocument } from "@quorate/proofs/internal";
import { loadKeystore } from "@quorate/service/internal";
import type { WebMarket } from "./local-market.ts";

/** A row of the payroll. The test login takes its reference as the employee number. */
export type Job = { readonly reference: string; readonly papers: IdentityDocument; readonly income: number };

const DAY_MS = 86_400_000;

/** The job of a new person. */
export function createJob(income: number, name = "Robin Example"): Job {
  const papers = { name, birthDate: "1988-04-12", documentNumber: `T${randomInt(1e13, 1e14)}` };
  return { reference: randomUUID(), papers, income };
}

export async function openPayroll({ folder }: WebMarket): Promise<StateAccess> {
  const home = join(folder, "payroll");
  const passphrase = readFileSync(join(home, "passphrase"), "utf8").trim();
  return { dataDir: join(home, "data"), account: await loadKeystore(join(home, "keys/agent.json"), passphrase) };
}

/** Adds jobs, or updates their incomes. */
export async function importJobs(access: StateAccess, jobs: readonly Job[], { addUp = false } = {}): Promise<void> {
  const path = join(access.dataDir, "..", `${randomUUID()}.json`);
  writeFileSync(path, JSON.stringify(jobs.map(({ papers, ...job }) => ({ ...job, ...papers }))));

  const column = (name: string) => ({ column: name });
  const day = (offset: number): string => new Date(Date.now() + offset * DAY_MS).toISOString().slice(0, 10);
  const mapping = {
    version: 1,
    lists: "changes",
    subject: column("reference"),
    papers: { name: column("name"), birthDate: column("birthDate"), documentNumber: column("documentNumber") },
    records: [
      {
        attribute: "annual income",
        unit: "USD",
        value: column("income"),
        validFrom: day(-30),
        validUntil: day(30),
        budget: 5,
      },
    ],
  };
  await importRecords({
    ...access,
    source: { format: "json", path },
    mapping,
    addUp,
    allowEnding: jobs.length,
  });
}
