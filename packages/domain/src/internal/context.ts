import { type Address, FatalError, type Hex, type MarketDomain } from "@quorate/core/internal";
import { type DatasetDefinition, parseDatasetDefinition } from "@quorate/proofs/internal";
import type { StateDatabase } from "@quorate/service/internal";

/** A dataset in the local state. */
export type Dataset = {
  /** Its row ID in the database. */
  readonly id: number;
  readonly dataset: Hex;
  readonly definition: DatasetDefinition;
};

/** The chain, market and provider that a state belongs to. */
export type Identity = MarketDomain & { readonly provider: Address };

/**
 * Binds a new state to its provider and market, or checks an existing binding.
 *
 * @throws FatalError `DOMAIN_MISMATCH`.
 */
export function bindIdentity(db: StateDatabase, { chainId, market, provider }: Identity): void {
  const text = `${chainId}/${market.toLowerCase()}/${provider.toLowerCase()}`;
  db.prepare("INSERT INTO meta (name, value) VALUES ('identity', ?) ON CONFLICT DO NOTHING").run(Buffer.from(text));
  const stored = Buffer.from(
    db.prepare("SELECT value FROM meta WHERE name = 'identity'").get()?.value as Uint8Array,
  ).toString();
  if (stored === text) return;
  throw new FatalError(
    "DOMAIN_MISMATCH",
    `The state belongs to ${stored} (chain, market, provider), not to ${text}. ` +
      "Use another folder, or correct the configuration.",
    { docsPath: "operate/data-provider.md" },
  );
}

/** Lists a state's datasets in creation order. */
export function readDatasets(db: StateDatabase): readonly Dataset[] {
  return db
    .prepare("SELECT id, dataset, definition FROM dataset ORDER BY id")
    .all()
    .map((row) => ({
      id: row.id as number,
      dataset: row.dataset as Hex,
      definition: parseDatasetDefinition(JSON.parse(row.definition as string)),
    }));
}

/**
 * Finds a dataset by ID or name. `wanted` may be omitted if there is only one.
 *
 * @throws FatalError `DATASET_UNKNOWN`.
 */
export function findDataset(datasets: readonly Dataset[], wanted?: string): Dataset {
  const found =
    wanted === undefined
      ? datasets
      : datasets.filter(({ dataset, definition }) => dataset === wanted.toLowerCase() || definition.name === wanted);
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  throw new FatalError(
    "DATASET_UNKNOWN",
    `${wanted === undefined ? "Choose a dataset" : `"${wanted}" names ${found.length} datasets`}: the state has ${
      datasets.map(({ definition }) => `"${definition.name}"`).join(", ") || "none"
    }.`,
    { docsPath: "operate/data-provider.md" },
  );
}
