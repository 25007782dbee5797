import { type DatasetDefinition, datasetDefinitionSchema } from "@quorate/proofs";
import type { ReactNode } from "react";
import { Amount, type KnownDomain } from "../../../connection/index.ts";
import { formatDuration } from "../../../lib/format.ts";
import { routes } from "../../../routes.ts";
import { ButtonLink, Card, Facts } from "../../../ui/index.ts";

/** What a data provider can be asked, and for how much. */
export function DataProvider({ domain: { info, url } }: { readonly domain: KnownDomain }): ReactNode {
  return (info?.datasets ?? []).map(({ dataset, definition, offers }) => {
    const { data } = datasetDefinitionSchema.safeParse(definition);
    const [offer] = offers;
    return (
      <Card key={dataset} title={data?.name ?? "Records"}>
        <div className="stack">
          <Facts
            rows={[
              ["You can ask about", data === undefined ? "something this version can't read" : topicsOf(data)],
              ...(offer === undefined
                ? [["Price", "not for sale right now"] as const]
                : [
                    ["Price", <Amount key="p" value={offer.price} token={offer.token} />] as const,
                    ["Time to answer", formatDuration(offer.window)] as const,
                  ]),
              ["Address on the web", <code key="u">{url}</code>],
            ]}
          />
          <div className="row">
            <ButtonLink kind="primary" href={routes.ask}>
              Ask a question
            </ButtonLink>
          </div>
        </div>
      </Card>
    );
  });
}

function topicsOf({ attributes, scorecards }: DatasetDefinition): string {
  return [
    ...attributes.map(({ name }) => name),
    ...scorecards.map(({ name, fields }) => `${name} (${fields.map((field) => field.name).join(", ")})`),
  ].join(", ");
}
