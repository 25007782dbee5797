import type { ReactNode } from "react";
import { useDomains } from "../../../connection/index.ts";
import { translateLabel } from "../../../parts/statements.ts";
import { Select } from "../../../ui/index.ts";
import type { AskDraft, DraftProps } from "../ask-draft.ts";

type Source = Pick<AskDraft, "providerUrl" | "dataset">;

/** Chooses among the network's data providers, and among the datasets of one that has several. */
export function ChooseProvider({ providerUrl, dataset, update }: Source & Pick<DraftProps, "update">): ReactNode {
  const domains = useDomains();
  const known = domains.find(({ url }) => url === providerUrl);
  const providers = domains.map(({ url, signedName, info }) => ({ id: url, label: signedName ?? info?.name ?? url }));
  if (known === undefined) providers.push({ id: providerUrl, label: providerUrl });

  const datasets = (known?.info?.datasets ?? []).map(({ dataset: id, definition }) => ({
    id,
    label: translateLabel(`${definition.name}`),
  }));
  const choose = (source: Source): void => update({ ...source, topic: "", clauses: [], cutoff: "" });

  return (
    <>
      {providerUrl !== "" && (
        <Select
          label="Data provider"
          value={providerUrl}
          onChange={(url) => choose({ providerUrl: url, dataset: undefined })}
          options={providers}
        />
      )}
      {dataset !== undefined && datasets.length > 1 && (
        <Select
          label="Kind of records"
          value={dataset}
          onChange={(id) => choose({ providerUrl, dataset: id })}
          options={datasets}
        />
      )}
    </>
  );
}
