import type { DomainInfo, ProfileRecord } from "@quorate/wire/internal";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { AddressName, Amount, useDomains, useSession } from "../../connection/index.ts";
import { count, formatInteger } from "../../lib/format.ts";
import { useMarket } from "../../market/index.ts";
import { ProviderRecord, useStanding } from "../../parts/provider-record.tsx";
import { listSeatedProviders } from "../../parts/seats.ts";
import { useProviders } from "../../parts/use-providers.ts";
import { routes } from "../../routes.ts";
import {
  Badge,
  ButtonLink,
  Card,
  type Column,
  Disclosure,
  Empty,
  ErrorNote,
  Page,
  Table,
  Wait,
} from "../../ui/index.ts";
import { AnswerRecord } from "./answer-record.tsx";
import { Languages, StartingPrices } from "./offering.tsx";
import { OnlineState } from "./online-state.tsx";
import { TrustBadge } from "./trust-buttons.tsx";

const columns: readonly Column<ProfileRecord>[] = [
  { title: "Provider", cell: ({ profile }) => <AddressName address={profile.provider} /> },
  { title: "Status", cell: (record) => <OnlineState profile={record} /> },
  { title: "Track record", cell: ({ profile }) => <Standing provider={profile.provider} /> },
  {
    title: "Runs",
    cell: ({ profile }) => (
      <span className="soft small">
        <Languages profile={profile} />
      </span>
    ),
  },
  { title: "Starting price", isNumber: true, cell: ({ profile }) => <StartingPrices profile={profile} /> },
];

const otherColumns: readonly Column<Address>[] = [
  { title: "Account", cell: (provider) => <AddressName address={provider} /> },
  { title: "Track record", cell: (provider) => <Standing provider={provider} /> },
];

const dataColumns: readonly Column<DomainInfo>[] = [
  { title: "Data provider", cell: ({ provider }) => <AddressName address={provider} /> },
  {
    title: "Track record",
    cell: ({ provider }) => (
      <span className="soft small">
        <AnswerRecord provider={provider} />
      </span>
    ),
  },
  {
    title: "Price per answer",
    isNumber: true,
    cell: ({ datasets }) => {
      const offers = datasets.flatMap((dataset) => dataset.offers);
      return [...new Map(offers.map((offer) => [`${offer.token}/${offer.price}`, offer]))].map(([key, offer]) => (
        <div key={key}>
          <Amount value={offer.price} token={offer.token} />
        </div>
      ));
    },
  },
];

/** The market's providers and data providers. */
export default function ProvidersPage(): ReactNode {
  const { model } = useMarket("model");
  const { providers, online, isLoaded, error } = useProviders();
  const listed = new Set(providers.map(({ profile }) => profile.provider.toLowerCase()));
  const others = isLoaded ? listSeatedProviders(model).filter((provider) => !listed.has(provider.toLowerCase())) : [];

  const renderProviders = (): ReactNode => {
    if (providers.length > 0)
      return <Table label="Providers" columns={columns} rows={providers} keyOf={({ profile }) => profile.provider} />;

    if (isLoaded) return <Empty>No provider has published a profile yet.</Empty>;

    return <Wait>Loading the providers</Wait>;
  };

  return (
    <Page
      title="Providers"
      lead="A provider is a company that runs your program. A data provider answers questions about its records."
      actions={<ButtonLink href={routes.trust}>Who you trust</ButtonLink>}
    >
      {error ? <ErrorNote error={error} /> : undefined}
      <Card
        title="For jobs"
        aside={
          isLoaded && (
            <span className="soft">
              {formatInteger(online.length)} of {formatInteger(providers.length)} online
            </span>
          )
        }
      >
        {renderProviders()}
        {others.length === 0 ? undefined : (
          <Disclosure title={`${count(others.length, "other account")} took part in jobs without a profile`}>
            <Table label="Accounts without a profile" columns={otherColumns} rows={others} keyOf={String} />
          </Disclosure>
        )}
      </Card>
      <DataProviders />
    </Page>
  );
}

function Standing({ provider }: { readonly provider: Address }): ReactNode {
  return (
    <div className="row">
      <ProviderRecord provider={provider} />
      {useStanding(provider).data?.onProbation ? <Badge tone="bad">On probation</Badge> : undefined}
      <TrustBadge provider={provider} isBlockedOnly />
    </div>
  );
}

function DataProviders(): ReactNode {
  const domains = useDomains();
  if (useSession().network.queryMarket === undefined) return;
  const rows = domains.flatMap(({ info }) => info ?? []);
  return (
    <Card title="For questions" aside={<a href={routes.ask}>Ask a question</a>}>
      {domains.length === 0 ? (
        <Empty>
          <p>
            No data provider is set up in this app. Add one in the <a href={routes.settings}>settings</a>.
          </p>
        </Empty>
      ) : (
        <Table label="Data providers" columns={dataColumns} rows={rows} keyOf={({ provider }) => provider} />
      )}
      {domains.map(({ url, info, error }) => {
        if (info !== undefined) return undefined;
        if (error)
          return (
            <ErrorNote key={url} error={error}>
              <span className="soft small">{url}</span>
            </ErrorNote>
          );

        return <Wait key={url}>Waiting for {url}</Wait>;
      })}
    </Card>
  );
}
