import { lazy, type ReactNode, Suspense, useMemo } from "react";
import { type Address, getAddress, isAddress, isAddressEqual } from "viem";
import { useParams } from "wouter";
import { AddressName, useDomains, useNames, useProfiles, useSession } from "../../connection/index.ts";
import { count, shortHex } from "../../lib/format.ts";
import { useMarket } from "../../market/index.ts";
import { emptyRecord, providersOf } from "../../parts/seats.ts";
import { routes } from "../../routes.ts";
import { Card, Empty, ErrorNote, Page, Wait } from "../../ui/index.ts";
import { OnlineState } from "./online-state.tsx";
import { Money } from "./provider/money.tsx";
import { ProfileFacts } from "./provider/profile-facts.tsx";
import { SeatHistory } from "./provider/seat-history.tsx";
import { Standing } from "./provider/standing.tsx";
import { TrustBadge, TrustButtons } from "./trust-buttons.tsx";
import { useStanding } from "./use-standings.ts";

// It reads definitions, whose code most pages of providers don't need.
const DataProvider = lazy(async () => ({ default: (await import("./provider/data-provider.tsx")).DataProvider }));

/** One provider: who it says it is, how it stands, what it did and earned. */
export default function ProviderPage(): ReactNode {
  const { address = "" } = useParams<{ address: string }>();
  if (!isAddress(address, { strict: false })) {
    return (
      <Page title="There's no such provider">
        <Empty>
          <p>
            This address isn't an account. <a href={routes.providers}>See all providers</a>.
          </p>
        </Empty>
      </Page>
    );
  }
  return <Provider key={address} provider={getAddress(address)} />;
}

function Provider({ provider }: { readonly provider: Address }): ReactNode {
  const { model, isCurrent } = useMarket("model", "isCurrent");
  const { account, network } = useSession();
  const { profiles, isLoaded } = useProfiles();
  const { name } = useNames()(provider);
  const { standing, error } = useStanding(provider);
  const profile = profiles.get(provider.toLowerCase());
  const isOwn = account?.address.toLowerCase() === provider.toLowerCase();
  const record = useMemo(
    () => providersOf(model).get(provider.toLowerCase()) ?? emptyRecord(provider),
    [model, provider],
  );
  const title = isOwn ? "Your work" : (profile?.profile.body.name ?? name ?? shortHex(provider));
  const seats = useMemo(() => [...record.seats].reverse(), [record]);
  const domain = useDomains().find(({ info }) => info !== undefined && isAddressEqual(info.provider, provider));
  if (domain !== undefined && profile === undefined && seats.length === 0) {
    return (
      <Page title={title} lead={<AddressName address={provider} isLinked={false} />}>
        <Suspense fallback={<Wait>Loading what you can ask</Wait>}>
          <DataProvider domain={domain} />
        </Suspense>
      </Page>
    );
  }
  return (
    <Page
      title={title}
      lead={<AddressName address={provider} isLinked={false} />}
      actions={
        <>
          <OnlineState profile={profile} />
          <TrustBadge provider={provider} />
        </>
      }
    >
      {isOwn ? undefined : <TrustButtons provider={provider} name={title} />}
      <div className="grid-2">
        <Card title="Who they say they are">
          {profile !== undefined ? (
            <ProfileFacts profile={profile.profile} />
          ) : isLoaded ? (
            <Empty>
              {isOwn
                ? "You have no profile yet. Your provider agent publishes one."
                : "They haven't published anything about themselves."}
            </Empty>
          ) : (
            <Wait>Asking who they are</Wait>
          )}
        </Card>
        <Card title="Track record">
          {error ? <ErrorNote error={error} /> : undefined}
          {standing === undefined ? (
            error ? undefined : (
              <Wait>Reading it from the chain</Wait>
            )
          ) : (
            <Standing provider={provider} standing={standing} />
          )}
        </Card>
      </div>
      <Money provider={provider} record={record} agents={profile?.profile.body.agents ?? []} standing={standing} />
      <Card
        title={isOwn ? "Your jobs" : "Jobs they computed"}
        aside={
          seats.length === 0 ? undefined : (
            <a href={`${routes.jobs}?provider=${provider}`}>
              All {count(new Set(seats.map(({ job }) => job)).size, "job")}
            </a>
          )
        }
      >
        {seats.length === 0 ? (
          <Empty>
            {isCurrent
              ? `They never computed a job on ${network.name}.`
              : "The history is still being read from the chain."}
          </Empty>
        ) : (
          <SeatHistory seats={seats} />
        )}
      </Card>
    </Page>
  );
}
