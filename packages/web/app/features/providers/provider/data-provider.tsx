import { datasetDefinitionSchema, definitionHash } from "@quorate/proofs/internal";
import type { DomainDataset, DomainInfo } from "@quorate/wire/internal";
import type { ReactNode } from "react";
import { Amount } from "../../../connection/index.ts";
import { formatDuration } from "../../../lib/format.ts";
import { useIsHistoryPartial, useMarket } from "../../../market/index.ts";
import { translateLabel } from "../../../parts/statements.ts";
import { routes } from "../../../routes.ts";
import { Badge, ButtonLink, Card, Facts, Hash } from "../../../ui/index.ts";
import { AnswerRecord } from "../answer-record.tsx";

/** What a data provider can be asked, and for how much. */
export default function DataProvider({ info, url }: { readonly info: DomainInfo; readonly url: string }): ReactNode {
  return (
    <>
      <div className="row-apart">
        <p className="soft">
          <AnswerRecord provider={info.provider} /> · <code>{url}</code>
        </p>
        <ButtonLink kind="primary" href={routes.ask}>
          Ask a question
        </ButtonLink>
      </div>
      {info.datasets.map((dataset) => (
        <Dataset key={dataset.dataset} {...dataset} />
      ))}
    </>
  );
}

function Dataset({ dataset, definition, offers }: DomainDataset): ReactNode {
  const { model, isCurrent } = useMarket("model", "isCurrent");
  const isPartial = useIsHistoryPartial();
  const { data } = datasetDefinitionSchema.safeParse(definition);
  const registered = model.datasets.get(dataset)?.definition.toLowerCase();
  const topics = data ? [...data.attributes, ...data.scorecards] : [];
  const prices = offers.map(({ circuit, price, bond, token, window }) => (
    <p key={circuit}>
      <Amount value={price} token={token} /> per answer. It loses a bond of <Amount value={bond} token={token} /> if it
      doesn't answer within {formatDuration(window)}.
    </p>
  ));

  const renderRegistration = (): ReactNode => {
    // The registration may be in blocks that weren't read.
    if (registered === undefined && (isPartial || !isCurrent)) return undefined;
    if (data && registered === definitionHash(data)) return <Badge tone="good">Registered on chain</Badge>;

    return <Badge tone="warn">Not as registered on chain</Badge>;
  };

  return (
    <Card
      title={data ? translateLabel(data.name) : "Records that this version can't describe"}
      aside={renderRegistration()}
    >
      <Facts
        rows={[
          [
            "You can ask about",
            topics.map(({ name, description }) => (
              <p key={name}>
                {translateLabel(name)} <span className="soft">{description && `· ${translateLabel(description)}`}</span>
              </p>
            )),
          ],
          ["Price", offers.length === 0 ? "Not for sale right now" : prices],
          ["Dataset ID", <Hash key="id" value={dataset} label="dataset ID" />],
        ]}
      />
    </Card>
  );
}
